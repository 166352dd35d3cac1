// Finds the faults that a balancer reports to its backends: those that only the balancer can know
// of, and applications that listen on 127.0.0.1 only.
#pragma once

#include <optional>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/unready_containers.h"
#include "service/members/policy.h"
#include "service/routing/plan.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::admin {

/// `refused`: by the proxy. The result is sorted.
[[nodiscard]] std::vector<FaultRow> backend_faults(
    const std::vector<proxy::LeftOut>& refused,
    const std::vector<service::UpstreamStatus>& statuses, const std::optional<Network>& tunnel);

/// Returns the rows for service::BackendReport::withheld, sorted. `balancer` is this node's name.
[[nodiscard]] std::vector<FaultRow> withheld_applications(
    const service::RoutingPlan& plan, const service::MaintenanceList& maintenance,
    const std::string& balancer);

/// Adds the backends whose visits fail to `faults`, and those that serve pages to `still_served` if
/// they fail their checks or their visits.
void add_evidence(const std::vector<service::UpstreamStatus>& statuses,
                  const EvidenceSource& evidence, std::vector<FaultRow>& faults,
                  StillServed& still_served);

}  // namespace scrimp::admin
