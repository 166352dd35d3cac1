// Caddy's logs of requests: one for the operator, one for the daemon.
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"
#include "proxy/generator/table_diff.h"
#include "service/table/routing_table.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

// The access log that names the application and the backend of each request.
//
// Both take the same entries. Caddy 2.6 lets no handler add a member to them, so application and
// backend stand in that of the user's name, which the access log shows as `upstream`. Caddy hides
// only the secrets of four headers, so the log has no headers at all. Caddy keeps its files small
// itself.

/// Where Caddy logs why requests have failed: NAME-errors.log beside an access log
/// NAME-requests.log. Empty for an access log of another name.
[[nodiscard]] std::string caddy_error_log(std::string_view access_log);

/// Writes to the configuration's top level; nothing if no log is on.
void write_caddy_logs(JsonWriter& json, const RenderOptions& options);

// The access log by which Caddy tells the daemon of each request (proxy/generator/traffic.h).
//
// Caddy sends its lines to a UDP port: a log at a Unix socket would keep Caddy 2.6 from starting
// without the daemon. Caddy 2.6 logs no backend. So the application, the backend and the latency
// take the place of the user's name. An application with basic-auth logs that name, and its logger
// names the application: its requests have neither backend nor latency.

/// The logger of the entries about requests, as a JSON list.
inline constexpr std::string_view caddy_access_logger = R"(["http.log.access.scrimp_traffic"])";
/// Whether a log takes them.
[[nodiscard]] bool has_caddy_entries(const RenderOptions& options);

/// Writes to the list of logs. Writes nothing without a RenderOptions::traffic_socket.
void write_caddy_traffic_log(JsonWriter& json, const RenderOptions& options);
/// Writes to a server, which has these routes; nothing if no log takes its entries, like the next
/// one.
void write_caddy_traffic(JsonWriter& json, const RenderOptions& options, const Routes& routes);
/// Writes to the list of a route's handlers.
void write_caddy_site(JsonWriter& json, const RenderOptions& options, const service::Route& route);

[[nodiscard]] TrafficSource caddy_traffic();

}  // namespace scrimp::proxy
