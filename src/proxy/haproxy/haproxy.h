// The HAProxy generator: a routing table as one file that HAProxy 2.6 or later loads by a further
// `-f`, beside the operator's own.
//
// The file has these parts, from the top:
//   map              from a domain to its backend, and the generation: lines ` #KEY VALUE`
//   defaults         named, to keep them apart from the operator's defaults
//   plain frontend   on http_port: redirects to HTTPS, unless an application listens there itself;
//                    answers with the generation for clients on loopback
//   TLS frontends    one on https_port and one on each other port of an application; a 503 page for
//                    unknown names
//   per application  a backend: its servers, and spare ones that are disabled
//
// The operator's `global` section has the stats socket, the user and hard-stop-after, which limits
// how long old workers run after a reload. Ours, written only if needed, has room for long headers.
#pragma once

#include <string>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/generator/table_diff.h"

namespace scrimp::proxy {

/// Fails if HAProxy's syntax cannot express a path, if HAProxy would not find the key, or if both
/// ports are the same.
[[nodiscard]] Result<Rendered> render_haproxy(const service::RoutingTable& table,
                                              const RenderOptions& options);

/// The names of the backends in a rendered table, one for each route. Equal applications have equal
/// names.
[[nodiscard]] std::vector<std::string> haproxy_backend_names(const Routes& routes);

/// The generation's key in the map.
inline constexpr std::string_view haproxy_generation_key = "#generation";

/// See Generator::hide_secrets.
void hide_haproxy_secrets(std::string& line);

/// See Generator::socket_fault.
[[nodiscard]] std::string_view haproxy_socket_fault(std::string_view socket);

}  // namespace scrimp::proxy
