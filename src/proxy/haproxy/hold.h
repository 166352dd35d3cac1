// Makes requests wait for a deployment in HAProxy (proxy/generator/hold.h), with a script in Lua.
// HAProxy's own queue rejects all requests while no server is available.
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"
#include "proxy/haproxy/backend.h"

namespace scrimp::proxy {

/// Writes a `global` section if a route of the table is held.
void write_haproxy_hold_script(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table);

/// Writes to the backend of a held route. `exempt`: conditions for requests that do not wait, each
/// after " || ".
void write_haproxy_hold(Text& text, const HaproxyBackend& backend, std::string_view exempt);

}  // namespace scrimp::proxy
