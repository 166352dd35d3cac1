// The option `cache` in nginx (docs/cache.md).
//
// nginx decides on storing a response before it evaluates any of our variables, and its own rules
// are unsafe and cannot be extended. So a cached site has two hops. The site's own server has the
// cache, and forwards what it lacks to an origin server on a loopback address. That one forwards
// like an uncached site, and adds headers that tell the cache exactly what to do.
//
// An origin's name contains the epoch. A worker from before a reload therefore never reaches
// another site, and a local program cannot guess the name to bypass the guards of the site's other
// paths. Requests that the cache cannot handle, and those for which it fails, go directly to the
// backend.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// How many of a request's ten changes of location the cache can use.
inline constexpr std::size_t nginx_cache_location_changes = 2;

[[nodiscard]] CacheFiles nginx_cache_files(const RenderOptions& options);

/// Returns the address of the origin servers.
[[nodiscard]] std::string nginx_origin_address(const RenderOptions& options);
/// Returns the name of a place's origin, without its last digit. That is 1 for requests that have
/// an expired copy to fall back on, and otherwise 0.
[[nodiscard]] std::string nginx_origin_name(const service::Route& route, std::string_view path);

/// Returns the visitor's host if `host` is that of a request for an origin, and otherwise `host`.
[[nodiscard]] std::string_view without_origin_name(std::string_view host);

/// Writes to a default server's location: sends a request for an unknown origin back to its site's
/// direct location. During a reload, the cache and the origin may have different configurations.
void write_unknown_origin(Text& text);

/// Writes the cache's zone, upstream and maps to the http block.
void write_cache_settings(Text& text, const RenderOptions& options);

/// Returns the named location for the requests of a cached place that do not use the cache.
[[nodiscard]] std::string nginx_direct_location(const NginxPlace& place);

/// Ends the place's own location, and writes those that use the cache. `write_shared` writes what
/// applies to cached responses as to all others.
void write_cache_locations(Text& text, const NginxPlace& place,
                           const std::function<void()>& write_shared);

}  // namespace scrimp::proxy
