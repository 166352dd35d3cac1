// Arranges the route index as Caddy needs it: as one ordered list for each port, in which the exact
// names of an application share a route.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "service/table/route_index.h"

namespace scrimp::proxy {

/// One rule of the index, and the hosts that have it.
struct CaddyRoute {
    const service::RouteMatcher* rule;
    std::string_view suffix;           ///< The ending of a wildcard, such as ".example".
    std::vector<std::string> hosts{};  ///< The exact names, if `suffix` is empty.
};

/// Returns the routes of each port, in the order in which Caddy must try them.
[[nodiscard]] std::map<std::uint16_t, std::vector<CaddyRoute>> caddy_route_lists(
    const service::RouteIndex& index);

}  // namespace scrimp::proxy
