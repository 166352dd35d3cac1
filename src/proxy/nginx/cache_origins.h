// The origin servers of cached sites, which decide what the cache stores (proxy/nginx/cache.h).
#pragma once

#include <string_view>

#include "proxy/nginx/sites.h"

namespace scrimp::proxy {

/// Writes the response headers that instruct the cache. They must follow all other headers, and a
/// location does not inherit them. `set_cookie` is the variable of a sticky session, or empty.
void write_origin_headers(Text& text, std::string_view set_cookie);

/// Writes the origins and their maps to the http block.
void write_cache_origins(Text& text, const service::RoutingTable& table,
                         const RenderOptions& options, const NginxSites& sites);

}  // namespace scrimp::proxy
