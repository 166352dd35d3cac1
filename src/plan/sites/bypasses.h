// Finds routes that reach the backend or the folder of a guarded site without its guards.
//
// Two sites share a backend if they lead to the same port or socket, or to overlapping folders. The
// domain does not count, because most applications ignore it. Symbolic links are not followed.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "plan/sites/evaluation.h"
#include "service/members/backend_view.h"
#include "service/table/route_index.h"

namespace scrimp::plan {

/// A routing table, and the announcements from which it was built.
struct ClusterView {
    const service::RouteIndex& sites;
    std::span<const service::BackendView> backends;
};

/// The bypasses after the change in which one of the proposal's applications is the route or the
/// guarded site. Cost: the sites of those applications times the sites that share their backends.
/// Returns nothing if that exceeds comparisons_max.
[[nodiscard]] std::optional<std::vector<Bypass>> find_bypasses(const ClusterView& before,
                                                               const ClusterView& after,
                                                               const std::string& member,
                                                               const Proposal& proposal);

/// Returns the routes that seem to belong to a guarded site of the proposal, but have another
/// target and lack one of its guards. Examples are another machine's /api, and the same URL on
/// another port.
[[nodiscard]] std::vector<Bypass> find_neighbors(const ClusterView& view, const std::string& member,
                                                 const Proposal& proposal);

}  // namespace scrimp::plan
