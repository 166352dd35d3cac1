// Limits a site's concurrent requests in HAProxy (see proxy/generator/concurrency.h).
//
// A stick table counts the requests, and the excess receives 503 and is disconnected. With
// `concurrency-limit`, each server's `maxconn` queues requests, and the table limits that queue.
#pragma once

#include "proxy/generator/generator.h"
#include "proxy/haproxy/backend.h"

namespace scrimp::proxy {

/// Returns each server's part of the route's `concurrency-limit`. Returns 0 if requests cannot
/// wait: the limit is below the number of servers, or other routes share it.
[[nodiscard]] std::uint32_t haproxy_server_limit(const service::RoutingTable& table,
                                                 const service::Route& route);

/// Writes the section with the stick table.
void write_haproxy_request_table(Text& text);

/// Writes the rules of an HTTP or TCP backend. They must follow its guards.
void write_haproxy_concurrency(Text& text, const HaproxyBackend& backend);

}  // namespace scrimp::proxy
