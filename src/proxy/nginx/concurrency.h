// Limits a site's concurrent requests with `limit_conn` (see proxy/generator/concurrency.h).
//
// nginx never decrements the counters of a worker that has crashed. The keys of the default limits
// therefore contain the worker's process ID, which also suits `worker_connections`, a limit per
// worker.
//
// `concurrency-limit` applies to all workers together. Its requests first wait at the daemon for a
// slot (proxy/generator/hold.h), because nginx evaluates `limit_conn` only once per request. The
// daemon's response has an epoch for the key, which changes after a crash. The key also contains
// the hour, in case the daemon misses one.
//
// A `limit_conn` in a block replaces those of the enclosing blocks. If the operator's http block
// has one, the default limit is written beside it, and not into our servers.
#pragma once

#include <cstdint>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The names of the zones for the default limits start with this prefix.
inline constexpr std::string_view nginx_share_zone = "scrimp_share";

/// Returns the options with the request capacity that applies to this table. It is never zero. The
/// other functions of this file take the returned options.
[[nodiscard]] RenderOptions with_nginx_capacity(RenderOptions options,
                                                const service::RoutingTable& table);

/// Records RenderOptions::request_capacity in a comment, which nginx_capacity_in() reads.
void write_capacity_comment(Text& text, std::uint32_t capacity);
[[nodiscard]] std::uint32_t nginx_capacity_in(std::string_view text);

/// Writes the zones and variables to the http block.
void write_concurrency_zones(Text& text, const RenderOptions& options,
                             const service::RoutingTable& table);

/// Selects the counter for the requests of the open block. `site` is an upstream's name or a
/// variable. If it is empty, the requests are not counted.
void write_counted_site(Text& text, std::string_view site);

/// Whether the application's requests wait for a slot. The operator's own `limit_conn` would be
/// evaluated before that, and disable ours.
[[nodiscard]] bool queues_requests(const RenderOptions& options,
                                   const service::Application& application);
/// Selects the counter of an application that has `concurrency-limit`, for requests that do not
/// wait for a slot. With `is_per_worker`, each worker counts by itself.
void write_counted_application(Text& text, const service::Application& application,
                               bool is_per_worker);
/// Writes to the location in which a request waits: names its slot, and then selects its counter.
void write_slot(Text& text, const service::Application& application);
/// Writes to the subrequest's location for requests without a slot: counts or rejects them.
void write_slot_trial(Text& text, const service::Application& application);
/// Writes to a server that has an application with a queue.
void write_server_slot_log(Text& text, const RenderOptions& options);

/// Writes the limit for SiteShare::total. `suffix` ends the name of its zone.
void write_total_limit(Text& text, const RenderOptions& options, std::string_view suffix = "");
/// Writes the default limits to a server or location. Long-lived requests, such as WebSockets,
/// count only towards SiteShare::total.
void write_site_share(Text& text, const RenderOptions& options, bool is_long_lived);

/// Writes an application's `concurrency-limit` to a location, in place of the default limits.
void write_concurrency_limit(Text& text, std::uint32_t limit, int status = 503);

/// Writes the zones for TCP and UDP sites to the stream block.
void write_stream_share_zones(Text& text);
/// Writes the default limit to the server of a TCP or UDP site.
void write_stream_share(Text& text, const RenderOptions& options, bool is_tls_passthrough);

}  // namespace scrimp::proxy
