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

// What the operator's http block of nginx sets for all servers.
//
// `scrimplb check-nginx` reads the operator's files, which the generator cannot. If the checked
// text was rendered for other settings, the check says so in a sentence, and the rollout renders
// again. The text has the same sentence as a comment.

[[nodiscard]] std::string nginx_http_sentence(const NginxHttp& http);

/// Writes the comment, if anything is set.
void write_nginx_http(Text& text, const NginxHttp& http);

/// What a rendered text says; without a comment, nothing is set.
[[nodiscard]] NginxHttp nginx_http_in(std::string_view text);

/// Takes the settings from what a check said. Returns whether `options` changed.
[[nodiscard]] bool learn_nginx_http(std::string_view said, RenderOptions& options);

/// See Generator::hide_secrets.
void hide_nginx_secrets(std::string& line);

}  // namespace scrimp::proxy
