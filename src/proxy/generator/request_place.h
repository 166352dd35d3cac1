// Finds the place to which the generated configuration sends a request. It must agree with the
// patterns in place_pattern.h and folder_rules.h, and with the order in which the proxies try them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "service/routing/routing_table.h"

namespace scrimp::proxy {

/// Returns the path of a URL as the proxies match it: percent-decoded, and without repeated slashes
/// or dot segments.
[[nodiscard]] std::string normalized_request_path(std::string_view raw_path);

/// Returns the path of the route or closed place that receives the normalized `url`, or nullopt if
/// there is none. `domain` is spelled as in the table, so it may be a wildcard. The result points
/// into the table.
[[nodiscard]] std::optional<std::string_view> receiving_path(const service::RoutingTable& table,
                                                             std::uint16_t port,
                                                             std::string_view domain,
                                                             std::string_view url);

}  // namespace scrimp::proxy
