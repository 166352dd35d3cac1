// The option `cache` in nginx (docs/cache.md).
//
//   site's location ─► cache ─► judge ─► origin ─► application      anonymous requests
//          │             └────► uncached ─► origin                  those that the judge rejects
//          └─► direct ─► application, or else the guests' copy      all other requests
//
// The cache sends only a fixed list of headers (cache_requests.h), so no copy can belong to a user.
// nginx decides on storing a response before it evaluates any of our variables. A server on a
// loopback address, the judge, therefore translates each response into instructions for the cache
// (cache_judge.h). The origin, another such server, forwards like an uncached site
// (cache_origins.h).
#pragma once

#include <functional>
#include <string>

#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// How many of a request's ten changes of location the route's cache can use.
[[nodiscard]] inline std::size_t nginx_cache_location_changes(const service::Route& route) {
    return route.cache.is_failing ? 3 : 2;
}

[[nodiscard]] CacheFiles nginx_cache_files(const RenderOptions& options);

/// Writes the zones, upstreams and maps to the http block.
void write_cache_settings(Text& text, const RenderOptions& options,
                          const service::RoutingTable& table);

/// Returns the named location for the requests of a cached place that do not use the cache.
[[nodiscard]] std::string nginx_direct_location(const NginxPlace& place);
/// Returns the named location that serves the guests' copy to an identified browser.
[[nodiscard]] std::string nginx_copy_location(const NginxPlace& place);

/// Ends the place's own location, and writes those that use the cache. `write_shared` writes what
/// applies to cached responses as to all others.
void write_cache_locations(Text& text, const NginxPlace& place,
                           const std::function<void()>& write_shared);

/// Opens the location for identified browsers while the site is failing. It must forward them with
/// impatient_options().
void open_impatient_location(Text& text, const NginxPlace& place);

/// Writes the cache's response headers to a location for direct requests.
void write_bypass_headers(Text& text);

}  // namespace scrimp::proxy
