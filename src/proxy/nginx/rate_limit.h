// Rate limits of applications in nginx. Sites with the same rate share a zone, so that they can
// share a server block. The key contains the site, so each counts its clients separately.
#pragma once

#include <string_view>

#include "proxy/generator/text.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Writes to the http block the zones, and the variable that identifies a client: its IPv4 address,
/// or its IPv6 /64. Writes nothing if no route has a rate limit or passwords.
void write_limit_zones(Text& text, const service::RoutingTable& table);

/// Writes to an open location that passes requests on. `site` identifies the route, and may be a
/// variable. `refusal`: a location written by the function below.
void write_limit(Text& text, std::string_view site, const service::RateLimit& limit,
                 std::string_view refusal);

/// Writes the location that answers 429.
void write_limit_refusal(Text& text, std::string_view location, const service::RateLimit& limit);

}  // namespace scrimp::proxy
