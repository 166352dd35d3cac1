// Everything that a balancer has found out about its upstreams, beyond what their backends
// announce.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "service/members/members.h"
#include "service/members/policy.h"
#include "service/upstreams/overload.h"
#include "service/upstreams/trusted_targets.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

enum class TargetHealth : std::uint8_t {
    Healthy,
    Unproven,  ///< It is starting, or it is too slow for its checks but still responds.
    Silent,    ///< It times out, or its node is stopping. Neither shows that it has restarted.
    Failing,
    TakenOut,
};

/// What the balancer's own visits show about a target of a cached site (admin/reach/visit_watch.h).
enum class VisitFinding : std::uint8_t { Slow, Hangs, Fails };
using VisitFindings = std::map<InstanceKey, VisitFinding>;

struct UpstreamHealth {
    UpstreamHistory history{RotationConfig{}};
    SlowUpstreams slow{};
    TrustedTargets targets{};
    VisitFindings visits{};
    /// A dry run asks who could reach which backend, so it routes to every announced application.
    bool is_assumed_healthy = false;

    /// Returns true if that is a change.
    bool set_visits(const VisitFindings& found) { return std::exchange(visits, found) != found; }
    /// Call before each plan. Forgets what no longer matters, and finds the slow upstreams.
    void update(Instant now, const Members& members, const MaintenanceList& maintenance);
    /// `announced` is the condition before the balancer's own findings.
    [[nodiscard]] TargetHealth of_target(const Application& application, const Endpoint& endpoint,
                                         const Condition& announced, const Observation& seen) const;
};

}  // namespace scrimp::service
