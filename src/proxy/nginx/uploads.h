// Fast HTTP/2 uploads with bounded memory.
//
// nginx passes a large upload on without saving it, and uses the size of its body buffer as the
// HTTP/2 flow control window. The default of 64 kB limits an upload to 1.6 MB/s at a round trip of
// 40 ms. A large buffer removes that limit, but one client could open thousands of uploads. So a
// fixed number of uploads get a large buffer, and the others continue in a second location with the
// default buffer. HTTP/1.1 has no such window, and always uses the second location.
//
// nginx evaluates `limit_conn` only once per request. An upload that was denied a large buffer thus
// escapes its site's limits (proxy/nginx/concurrency.h). It goes to the upstream for retries, whose
// servers have a limit on connections.
#pragma once

#include <cstdint>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The location for uploads that get no large buffer.
inline constexpr std::string_view nginx_other_uploads = "@scrimp_other_uploads";

/// False if the operator's http block has `limit_conn`. Our own would replace that limit.
[[nodiscard]] bool uses_large_upload_buffers(const RenderOptions& options);

/// Whether the route's uploads compete for the large buffers. `plain`: clients do not use TLS.
[[nodiscard]] bool shares_upload_buffers(const RenderOptions& options, const service::Route& route,
                                         bool plain);

/// Writes to the http block the zone that counts the large buffers in use.
void write_upload_zone(Text& text, const RenderOptions& options);

/// Writes to the open location for uploads. `fallback` names its nginx_other_uploads.
void write_large_upload_buffer(Text& text, const RenderOptions& options, std::string_view fallback);

/// Writes to the location for uploads of a site with `concurrency-limit`. That limit already bounds
/// the number of buffers, so the site's uploads divide a fixed amount of memory.
void write_divided_upload_buffer(Text& text, std::uint32_t concurrency_limit);

// PHP and `buffer-uploads` save a request's body to the disk first. Limits on the number of such
// uploads, by their size, keep one site from filling the disk.

/// A site with `concurrency-limit` is bounded by that option instead.
[[nodiscard]] bool limits_stored_uploads(const RenderOptions& options,
                                         const service::Options& site);
/// Writes to the http block.
void write_stored_upload_zones(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table);
/// Selects the counters for the open location. `site` is as in write_counted_site().
void write_storing_site(Text& text, std::string_view site);
/// Writes to a location, beside its other limits.
void write_stored_upload_limits(Text& text, const service::Options& site);

}  // namespace scrimp::proxy
