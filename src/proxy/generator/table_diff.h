// Differences between two routing tables, for log lines and for the debouncing of rollouts.
// Cost: linear in both.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::proxy {

using Routes = std::vector<const service::Route*>;  ///< Sorted. The table must outlive them.

/// Whether `after` lacks an upstream of `before`.
[[nodiscard]] bool takes_out(const Routes& before, const Routes& after);

/// Whether `after` has a route that `before` lacks.
[[nodiscard]] bool adds_route(const Routes& before, const Routes& after);

/// Whether `after` differs at most by further routes and upstreams, and by holds that have ended.
[[nodiscard]] bool only_adds(const service::RoutingTable& before,
                             const service::RoutingTable& after);

/// Whether `after` gives an upstream of `before` to another application: until it is in force,
/// requests for the one reach the other.
[[nodiscard]] bool hands_over(const Routes& before, const Routes& after);

/// For example "web: +10.0.0.3:8080 (b3), -10.0.0.1:8080 (b1); api: new, 2 upstreams; old: gone".
/// After some hundred bytes the rest is only counted: "and 12 more applications".
[[nodiscard]] std::string describe_difference(const Routes& before, const Routes& after);

/// The members that the upstreams belong to: "b1", or "b1, b2 and 5 more".
[[nodiscard]] std::string nodes_of(std::span<const service::Upstream> upstreams);

[[nodiscard]] Routes routes_of(const service::RoutingTable& table);

}  // namespace scrimp::proxy
