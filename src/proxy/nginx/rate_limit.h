// Rate limits of applications in nginx: each has a zone for the rates of its clients.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/text.h"
#include "service/routing/routing_table.h"

namespace scrimp::proxy {

/// The zone of an application, by the name of its upstream.
[[nodiscard]] std::string nginx_limit_zone(std::string_view upstream);

/// Writes to the http block the variable that identifies a client: its IPv4 address, or its IPv6
/// /64. Writes nothing if no route has a rate limit or passwords.
void write_limit_key(Text& text, const service::RoutingTable& table);

/// Writes to the http block.
void write_limit_zone(Text& text, std::string_view zone, const service::RateLimit& limit);

/// Writes to an open location that passes requests on. `refusal`: a location written by the
/// function below.
void write_limit(Text& text, std::string_view zone, const service::RateLimit& limit,
                 std::string_view refusal);

/// Writes the location that answers 429.
void write_limit_refusal(Text& text, std::string_view location, const service::RateLimit& limit);

}  // namespace scrimp::proxy
