// The origins of cached sites: servers on a loopback address that forward the cache's requests as
// an uncached site would (proxy/nginx/cache.h). Sites share an origin if their locations are equal.
//
// An origin's name contains the epoch. A worker from before a reload therefore never reaches
// another site, and a local program cannot guess the name to bypass the guards of the site's other
// paths.
#pragma once

#include <string>
#include <string_view>

#include "proxy/nginx/sites.h"

namespace scrimp::proxy {

/// Returns the first label of the origin's host names. The rest is the site's domain, for the error
/// log. While the site is failing, the name with an `x` at its end has impatient_options().
[[nodiscard]] std::string nginx_origin_name(const service::Route& route, std::string_view path);

/// Returns the visitor's host if `host` is that of the judge or an origin, and otherwise `host`.
[[nodiscard]] std::string_view without_origin_name(std::string_view host);

/// Returns the options for requests that have a copy to fall back on, while the site is failing.
[[nodiscard]] service::Options impatient_options(service::Options options);

/// Writes the response headers for the judge and the cache. A location does not inherit them.
/// `set_cookie` is the variable of a sticky session, or empty.
void write_origin_headers(Text& text, std::string_view set_cookie);

/// Writes the origins and their maps to the http block.
void write_cache_origins(Text& text, const service::RoutingTable& table,
                         const RenderOptions& options, const NginxSites& sites);

/// Writes to an origin: leaves an application's instructions for nginx to the site's own server.
/// `module` is proxy or fastcgi.
void write_origin_passing(Text& text, std::string_view module);

}  // namespace scrimp::proxy
