// Stores the guards of one routing table, so that an operator who goes back to that table learns
// which guards would be lost.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "service/table/weaker_guards.h"

namespace scrimp::service {

/// The places and guards of the table as JSON: `{"routes":[…],"closed":[…]}`, with applications as
/// they are announced. Closed places take their guards from `guarded`, which has single sites.
[[nodiscard]] std::string render_guard_record(const RoutingTable& table,
                                              const std::vector<Application>& guarded = {});
/// The routes have no upstreams. Applications that cannot be read are left out.
[[nodiscard]] Result<RoutingTable> parse_guard_record(std::string_view text);

/// Returns the endpoint, folder or socket that receives the requests. It is empty if there is none.
[[nodiscard]] std::string target_address(const Application& application, const Endpoint& endpoint);
/// Pairs of an application's lower-case name and a target_address().
using RecordedTargets = std::set<std::pair<std::string, std::string>>;
/// Versions before 0.4 did not record them.
[[nodiscard]] std::optional<RecordedTargets> recorded_targets(std::string_view record);

/// Names each application that would have a place of `present` with a weaker guard if `earlier`
/// were served: "admin at shop.example/admin (allow, basic-auth)". `present.closed` has the guards
/// of closed applications too. A place that `earlier` answers with 503 or not at all is not lost.
/// After `most` places, the last text says that there may be others.
[[nodiscard]] std::vector<std::string> lost_guards(const RoutingTable& present,
                                                   const RoutingTable& earlier,
                                                   std::size_t most = compared_places_max);

}  // namespace scrimp::service
