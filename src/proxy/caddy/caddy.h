// The Caddy generator: a routing table as the complete JSON configuration of Caddy 2.6 or later.
//
// The file has these parts, from the top:
//   @id              the generation; Caddy itself does not use it
//   admin            the address where Caddy takes its next configuration
//   certificates     chains and keys, which each load reads again
//   plain server     on http_port: redirects to HTTPS, unless an application listens there itself;
//                    answers with the generation for clients on loopback
//   TLS servers      one on https_port and one on each other port of an application; a 503 page for
//                    unknown names
//   per application  routes: matchers for its names and paths, and the handlers of its requests
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Fails if Caddy's configuration cannot express a path, or if both ports are the same.
[[nodiscard]] Result<Rendered> render_caddy(const service::RoutingTable& table,
                                            const RenderOptions& options);

/// The generation that a rendered text names; empty if there is none.
[[nodiscard]] std::string generation_in_caddy(std::string_view text);

/// See Generator::hide_secrets.
void hide_caddy_secrets(std::string& line);

/// See Generator::socket_fault.
[[nodiscard]] std::string_view caddy_socket_fault(std::string_view socket);

}  // namespace scrimp::proxy
