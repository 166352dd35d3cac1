// The nginx directives that keep a site's cache lifetime off its errors (generator/caching.h), and
// guarded responses out of shared caches (generator/private_responses.h).
#pragma once

#include <string_view>

#include "proxy/generator/text.h"
#include "proxy/nginx/site_values.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Writes to the http block what write_response_headers() needs for the table's sites.
void write_caching_maps(Text& text, const service::RoutingTable& table);

/// Writes the site's `response-headers` to a location. `module` is "proxy" or "grpc". A location
/// that `is_fallback` serves a file in place of a missing one, and sends no lifetime.
void write_response_headers(Text& text, std::string_view module, const service::Options& options,
                            NginxSiteValues& values, bool is_fallback);

}  // namespace scrimp::proxy
