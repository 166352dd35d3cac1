// The option `body-limit` in HAProxy, whose rules see only the Content-Length of a request.
//
// A Lua filter counts the bodies of unknown length while they are forwarded. It adds about 5 µs to
// each request of such a site. Where the filter cannot run, those bodies receive 411 instead:
// without Lua, and beside basic auth before HAProxy 3.0 (proxy/haproxy/lua.h).
#pragma once

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Writes a `global` section if any route has a limit.
void write_haproxy_body_script(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table);

/// Writes to an application's backend.
void write_haproxy_body_limit(Text& text, const service::Options& options);

}  // namespace scrimp::proxy
