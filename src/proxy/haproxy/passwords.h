// Basic auth in HAProxy, which computes a hash in a thread that also serves other sites.
//
// A Lua script remembers each result in the process's memory, and decides when the next hash may be
// computed. A change of users reloads HAProxy, so no result outlives its password. A request is
// allowed only after a positive result, so a failure of the script rejects the request.
//
// A result applies only to the client that sent the password. Otherwise a guesser could try
// passwords against the remembered ones at full speed, and simply ignore each 429.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/generator.h"
#include "proxy/haproxy/backend.h"

namespace scrimp::proxy {

/// Writes a `global` section if any route has basic auth.
void write_haproxy_password_script(Text& text, const RenderOptions& options,
                                   const service::RoutingTable& table);

/// Writes the userlist `name`, which the rules below refer to; nothing without basic-auth.
void write_haproxy_users(Text& text, std::string_view name, const service::Options& options);

/// Writes to the backend of an application with basic auth. `exempt`: conditions for requests that
/// need no password, each after " || ".
void write_haproxy_password_check(Text& text, const HaproxyBackend& backend,
                                  std::string_view exempt);

}  // namespace scrimp::proxy
