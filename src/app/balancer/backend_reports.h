// Answers what backends ask about themselves (service/queries/rotation_report.h).
#pragma once

#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "app/balancer/balancer.h"
#include "runtime/drivers/peer_calls.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {

/// The faults that only the balancer can know of, and applications that listen on 127.0.0.1 only.
/// The result is sorted.
[[nodiscard]] std::vector<admin::FaultRow> backend_faults(
    const Balancer& balancer, const std::vector<service::UpstreamStatus>& statuses);

class BackendReports {
  public:
    /// The arguments must outlive this object.
    BackendReports(Balancer& balancer, runtime::PeerCalls& calls);

  private:
    [[nodiscard]] Json rotation_of(const std::string& member,
                                   const service::RotationRequest& request);
    [[nodiscard]] Json refusals_of(const std::string& member) const;
    void update_faults(const std::vector<service::UpstreamStatus>& statuses);

    const Balancer& balancer_;
    runtime::PeerCalls& calls_;
    service::Turns turns_;
    std::vector<admin::FaultRow> faults_;  ///< As backends were told.
};

}  // namespace scrimp::app
