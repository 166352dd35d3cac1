// Keeps requests with unknown headers away from the cache, because any header may identify a user.
//
// nginx cannot list a request's headers. A subrequest therefore removes the known ones, and a
// server on the loopback address compares the size of the remainder with that of an empty request.
#pragma once

#include <functional>

#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// Writes to the loopback server that receives the subrequests.
void write_cache_probe_server(Text& text);

/// Writes to a location of the cache. A request with an unknown header ends with status 403 there,
/// and a failed subrequest with status 500.
void write_cache_probe(Text& text, const NginxPlace& place);

/// Writes the location of the place's subrequest. It needs the limits of the cache's locations,
/// because nginx checks limits once per request, and an inherited limit would take their place.
void write_cache_probe_location(Text& text, const NginxPlace& place,
                                const std::function<void()>& write_limits);

}  // namespace scrimp::proxy
