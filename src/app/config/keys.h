// Lists the keys of the configuration with name, type, default and help, in the order of their
// rows (app/config/rows.h, service/application/option_rows.h).
#pragma once

#include <string_view>
#include <vector>

#include "service/files/health_checks.h"
#include "text/key_spec.h"

namespace scrimp::app {

/// The top level of the main file. The type of a section lists the keys within it.
[[nodiscard]] std::vector<KeySpec> node_keys();
[[nodiscard]] std::vector<KeySpec> balancer_keys();
[[nodiscard]] std::vector<KeySpec> backend_keys();
/// An application's object: its own keys, then its options.
[[nodiscard]] std::vector<KeySpec> application_keys();
using service::health_check_keys;

/// The keys of one seed provider, resolver or DNS provider, in `provider-config` or
/// `resolver-config`.
struct PluginKeys {
    std::string_view kind;  ///< "provider", "resolver" or "dns".
    std::string_view name;
    std::vector<KeySpec> keys;
};
[[nodiscard]] std::vector<PluginKeys> plugin_keys();

/// The keys of all sections at any depth, and those of all providers and resolvers. A name
/// may occur several times.
[[nodiscard]] std::vector<KeySpec> all_keys();

}  // namespace scrimp::app
