// Tells an overloaded backend from a hung one when its health checks time out.
//
// Removing an overloaded backend would overload the others in turn, so a backend stays in rotation
// while it completes requests. If most backends of a site time out, the balancer also sends
// requests of its own, because a backend that is out of rotation could not prove that otherwise.
#pragma once

#include <map>
#include <set>
#include <span>
#include <vector>

#include "service/upstreams/outliers.h"

namespace scrimp::service {

/// While no backend of a site passes its checks, one that has just timed out keeps its traffic for
/// this long, so that it can complete a request.
inline constexpr Duration slow_proof_time = std::chrono::seconds{5};

/// A backend that fails only a probe may have a single worker, which is busy with a long request.
/// That request gets this much more time before the backend's connections are closed.
inline constexpr Duration outlier_release_delay = std::chrono::seconds{90};

[[nodiscard]] bool has_timed_out(const Condition& announced);

class SlowUpstreams {
  public:
    /// `is_sparse` means that the next response may not be reported for several seconds. Returns
    /// true if an upstream that counted as hung needs a new table.
    bool handle_response(Instant now, const InstanceKey& instance, bool is_sparse);
    /// Call before each table.
    void begin_table(Instant now);
    /// Call then for each upstream that has_timed_out(). Returns keeps().
    bool note_timeout(const InstanceKey& instance) {
        return timed_out_[instance] = responsive_until_.contains(instance);
    }
    /// Returns true if the upstream stays in rotation although its checks time out.
    [[nodiscard]] bool keeps(const InstanceKey& instance) const {
        return timed_out_.contains(instance) && timed_out_.at(instance);
    }
    /// Requires keeps().
    [[nodiscard]] Instant kept_until(const InstanceKey& instance) const {
        return responsive_until_.at(instance);
    }

  private:
    std::map<InstanceKey, Instant> responsive_until_;
    std::map<InstanceKey, bool> timed_out_;  ///< True if the latest table has kept the upstream.
};

/// Returns the probes for the routes on which more than half of the backends have timed out.
[[nodiscard]] std::vector<ProbeUpstream> overload_probes(std::span<const UpstreamStatus> statuses);

/// Returns the HTTP upstreams that were removed because they do not respond, and whose requests
/// another upstream of the same group can take over. Each has the time from which its connections
/// may be closed.
[[nodiscard]] std::map<Endpoint, Instant> hung_upstreams(std::span<const UpstreamStatus> statuses);

}  // namespace scrimp::service
