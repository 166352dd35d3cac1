// Makes requests wait for a deployment in HAProxy (proxy/generator/hold.h), with a script in Lua.
// HAProxy's own queue rejects all requests while no server is available.
//
// After a reload the old process serves one more request on each idle connection. Its configuration
// may be older than a deployment, so a process that is stopping asks the gate about every request.
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"
#include "proxy/haproxy/backend.h"

namespace scrimp::proxy {

/// Writes a `global` section, unless requests cannot be held.
void write_haproxy_hold_script(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table);

/// Makes requests wait for the authentication service of the route. `exempt`: conditions for
/// requests that do not need that service, each after " || ".
void write_haproxy_login_hold(Text& text, const HaproxyBackend& backend, std::string_view exempt);

/// Makes requests wait for the route's application.
void write_haproxy_hold(Text& text, const HaproxyBackend& backend);

}  // namespace scrimp::proxy
