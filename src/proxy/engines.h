// The table of engines: all kinds of proxy that a balancer can configure.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Ignores case; null if there is no generator with this name.
[[nodiscard]] const Generator* find_generator(std::string_view name);
[[nodiscard]] std::span<const Generator> generators();

/// The generator of the packaged layout, unless another is named.
extern const std::string_view usual_proxy;

/// The generators for which `has` holds, for a message: "nginx, haproxy and caddy".
[[nodiscard]] std::string generator_names(bool (*has)(const Generator&));

/// A rendered text, or a diff of two, without passwords and values of headers. The rules of all
/// generators apply, since a stored generation may be of another one. Values that the proxy
/// computes, such as "$host", stay.
[[nodiscard]] std::string without_secrets(std::string_view text);

/// Returns true if a text of this generator enforces any guard. It is for a balancer that has lost
/// its records, and is always false for a custom template.
[[nodiscard]] bool shows_guards(std::string_view generator, std::string_view text);

/// The input note for a text that an earlier version stored without one; empty if the text has one,
/// or does not tell its input. It is in no generator's row, so the activation helper does not link
/// it.
[[nodiscard]] std::string missing_input_note(std::string_view text);

/// Returns the values of service::RouteCache::epoch in a text of any generator and version.
[[nodiscard]] std::set<std::uint64_t> cache_epochs_in(std::string_view text);

// The generator `dummy` writes no configuration, to try out a cluster without a proxy. It is the
// default, so that a configuration without `generator` affects no other program.
inline constexpr std::string_view default_generator = "dummy";

/// Returns the same text for every table, and never an error.
[[nodiscard]] Result<Rendered> render_dummy(const service::RoutingTable& table,
                                            const RenderOptions& options);

}  // namespace scrimp::proxy
