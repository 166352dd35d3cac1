// Finds the sites that allow more clients in one routing table than in another.
//
// Cost: O(n log n) of the sites, and for each domain that one table lacks, the paths of a wildcard
// around it.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "service/table/route_index.h"

namespace scrimp::service {

/// Enough for 5,000 new domains beside a wildcard with 100 paths.
inline constexpr std::size_t compared_places_max = 600'000;

/// Requests that one application had go to one with a weaker guard. Points into the tables.
struct WeakerGuard {
    SiteKey site;  ///< The first at which that is so.
    const Application* before;
    const Route* after;
    std::vector<std::string_view> keys;  ///< As weaker_rules() returns them.
};

struct WeakerGuards {
    std::vector<WeakerGuard> found{};
    bool is_complete = true;  ///< False: there were more than `most` sites to compare.
};

/// `before.closed` has the guards of closed applications too. A site that `after` answers with 503
/// or not at all is not weaker.
[[nodiscard]] WeakerGuards weaker_guards(const RoutingTable& before, const RoutingTable& after,
                                         std::size_t most = compared_places_max);
[[nodiscard]] WeakerGuards weaker_guards(const RouteIndex& before, const RouteIndex& after,
                                         std::size_t most = compared_places_max);

}  // namespace scrimp::service
