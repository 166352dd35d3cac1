// The nginx generator: a routing table as one file for the http block of nginx 1.18 or later.
//
// The file has these parts, from the top:
//   map, geo         our own variables, all named scrimp_*, to avoid clashes; among them a map from
//                    domains to upstreams for each port with many domains
//   plain server     on http_port: redirects to HTTPS, unless an application listens there itself;
//                    answers with the generation for clients on loopback
//   TLS servers      one on https_port and one on each other port of an application; a 503 page for
//                    unknown names
//   own servers      for domains whose applications need more than the shared location
//                    (proxy/nginx/servers.h), and for long domains
//   per application  an upstream, after a note of its options (proxy/nginx/quoting.h)
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/http_block.h"
#include "service/application/application.h"

namespace scrimp::proxy {

/// Fails if nginx's syntax cannot express a TLS path, or if both ports are the same.
[[nodiscard]] Result<Rendered> render_nginx(const service::RoutingTable& table,
                                            const RenderOptions& options);

// Options that nginx, as render_nginx() configures it, does not support.

/// The reason as text that begins with the option's key; nothing if nginx supports all options.
[[nodiscard]] std::optional<std::string> lacks_nginx(const service::Application& application);
/// The same if nginx has a stream block for us (proxy/nginx/stream.h).
[[nodiscard]] std::optional<std::string> lacks_nginx_with_streams(
    const service::Application& application);

/// See Generator::passthrough_fault.
[[nodiscard]] std::string_view nginx_passthrough_fault(const RenderOptions& options);

/// See Generator::hide_secrets.
void hide_nginx_secrets(std::string& line);

}  // namespace scrimp::proxy
