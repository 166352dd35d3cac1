// Retries in nginx.
//
// nginx's own `proxy_next_upstream error` cannot tell a refused connection from a worker that the
// request killed, and does not count tries on kept connections. One request could kill a worker for
// each of them. So nginx itself retries only connections that time out. After another error a map
// decides, by the bytes that each try has sent, whether the request goes on in a named location.
//
// Status 500 is the exception, because only nginx's own retry can pass the last response on. It is
// retried once, for GET and HEAD, and only if it came quickly: an overloaded application fails
// slowly.
//
// A retry uses a second upstream with the same servers. It keeps no connections, since those to a
// backend that has just died would look like further deliveries. It skips a server after one
// failure, since a new location does not know which servers the request has tried.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Ends the name of the upstream for retries. No application's name has a plus sign.
inline constexpr std::string_view nginx_retry_suffix = "+retry";

/// The target of proxy_pass for retries. `to`: that of the first try, or a variable with it.
[[nodiscard]] std::string nginx_retry_target(std::string_view to);

/// Writes to the http block. `name`: of the route's own upstream.
void write_retry_upstream(Text& text, const RenderOptions& options, std::string_view name,
                          const service::Route& route);
void write_retry_upstream(Text& text, const RenderOptions& options, std::string_view name,
                          const std::function<void()>& write_its_servers);

/// The limit on a worker's connections through the upstream for retries. It is needed because that
/// upstream also receives the uploads that no other limit counts (proxy/nginx/uploads.h).
[[nodiscard]] std::size_t retry_connections_max(const RenderOptions& options, std::size_t backends);

/// Writes to a location whose failed requests go on in the named location `next`. It must come
/// before write_if_unavailable().
void write_retry_in(Text& text, std::string_view next);

/// Whether status 500 is retried. A retry would move a session, or hide a canary's errors.
[[nodiscard]] bool retries_server_errors(const service::Options& options);
/// Like write_retry_in(), but also retries status 500. It includes the timeouts for connecting.
void write_error_retry(Text& text, std::string_view next, const service::Options& options);

/// The head of the map that lists the upstreams for retries that have more than one backend.
inline constexpr std::string_view nginx_replicas_map = "map $proxy_host $scrimp_has_replicas";
/// Replaces that map if it would be empty, because each map slows down a reload.
inline constexpr std::string_view nginx_no_replicas =
    "split_clients '' $scrimp_has_replicas { * ''; }";

/// Writes to the http block the maps that decide whether a failed request is retried. `names` has
/// the upstream of each route.
void write_retry_maps(Text& text, const service::RoutingTable& table,
                      const std::vector<std::string>& names);

/// Writes to the first location of a place. `give_up_in` is the location after the last try.
/// `detours` counts the changes of location that its requests need in addition to the usual ones.
void write_retry_exceptions(Text& text, std::string_view give_up_in, std::size_t detours);

/// WebSockets have an upstream of their own, so that `least_conn` does not count them as running
/// requests, and so that they never take over a pooled connection.
inline constexpr std::string_view nginx_long_lived_suffix = "+long";
/// Each upstream costs nginx about 10 kB, so a large table does without these.
[[nodiscard]] inline bool separates_long_lived(const service::RoutingTable& table) {
    return table.routes.size() <= marked_routes_max;
}
[[nodiscard]] std::string nginx_long_lived_target(std::string_view to);
void write_long_lived_upstream(Text& text, const RenderOptions& options, std::string_view name,
                               const std::function<void()>& write_its_servers);

/// Returns the name of the upstream for first tries.
[[nodiscard]] std::string_view without_upstream_suffix(std::string_view name);

}  // namespace scrimp::proxy
