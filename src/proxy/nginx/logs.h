// nginx's logs of requests: one for the operator, one for the daemon.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

// The access log that names the application and the backend of each request: a line of JSON, with
// the members of Caddy's own log, which GoAccess and lnav know.
//
// A worker writes a line within 0.1 s of the end of each request.
// Nothing of a request's headers is in it but the host, the User-Agent, the Referer, and whether
// there is an Authorization header.

/// The head of the map that names the application of a request. Its entries have the names that
/// differ from those of the upstreams.
inline constexpr std::string_view nginx_application_map = "map $scrimp_site $scrimp_application";

/// Writes to the http block. `upstream_names`: one for each route. Writes nothing without a
/// RenderOptions::access_log_path, like the other one.
void write_nginx_access_log(Text& text, const RenderOptions& options,
                            const service::RoutingTable& table,
                            const std::vector<std::string>& upstream_names, bool expects_keys);

/// Writes to a server block, which then does not inherit the operator's access logs. Without
/// RenderOptions::access_log_path, no log records the server's requests.
void write_nginx_access(Text& text, const RenderOptions& options);

/// Writes only the error log of a server block. write_nginx_access() includes it.
void write_nginx_error_log(Text& text, const RenderOptions& options);

// Once the check has created them, servers write to symbolic links instead of the log files, so
// that the node can keep nginx away from the disk (app/engines/nginx/log_links.h).

inline constexpr std::string_view nginx_request_link = "requests";
inline constexpr std::string_view nginx_error_link = "errors";

/// The path of one of these links. `target` is the absolute path of the generated file.
[[nodiscard]] std::string nginx_log_link(std::string_view target, std::string_view kind);

/// The path of the access log in a rendered text; empty if there is none.
[[nodiscard]] std::string nginx_access_log_in(std::string_view text);

// The access log by which nginx tells the daemon of each request (proxy/generator/traffic.h).
//
// A worker sends a datagram to the daemon's socket, and never waits: if the socket's queue is full,
// the line is lost. Once a second it looks at the daemon's link, which says what is to be told
// (proxy/generator/traffic.h).

/// Writes to the http block. Writes nothing without a RenderOptions::traffic_socket, like the
/// others. With caches, the site's server reports a request, and its origin reports the attempts.
void write_nginx_traffic_log(Text& text, const RenderOptions& options, bool has_caches = false,
                             bool blocks_requests = false);

/// Writes to a server block. `site`: the upstream that all of its requests have, or a variable;
/// empty: write_nginx_site() names it.
void write_nginx_traffic(Text& text, const RenderOptions& options, std::string_view site,
                         std::string_view application = {});

/// Writes to a location, before anything that ends a request. The access log needs it too.
/// `application` is the site's name, if it is fixed. It saves the log a regular expression.
void write_nginx_site(Text& text, const RenderOptions& options, std::string_view site,
                      std::string_view application = {});

}  // namespace scrimp::proxy
