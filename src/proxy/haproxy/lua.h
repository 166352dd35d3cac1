// Decides in which of HAProxy's Lua states a request runs our scripts.
//
// Each thread has its own state, which needs no lock. Only the password script needs the state that
// all threads share. Before HAProxy 3.0, a request cannot use both states, and a filter is not safe
// in the shared one. So the actions are loaded into both, and sites with basic auth use the shared
// copies.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

[[nodiscard]] inline bool uses_shared_lua(const service::Options& options) {
    return !options.basic_auth.empty();
}
[[nodiscard]] bool uses_shared_lua(const service::RoutingTable& table);

/// Writes a script as an extra file, and returns its path. The script must call `register_action`
/// in place of `core.register_action`.
[[nodiscard]] std::string write_haproxy_actions(Text& text, const RenderOptions& options,
                                                std::string_view script);

/// Writes to a `global` section. `path` is the result of write_haproxy_actions().
void write_haproxy_lua_load(Text& text, const service::RoutingTable& table, std::string_view path);

/// Returns the beginning of a rule that runs the action `name` for a site with these options.
[[nodiscard]] std::string haproxy_lua_action(const service::Options& options,
                                             std::string_view name);

}  // namespace scrimp::proxy
