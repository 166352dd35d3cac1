// Answers what backends ask about themselves (service/queries/rotation_report.h).
#pragma once

#include <string>

#include "app/balancer/balancer.h"
#include "runtime/drivers/peer_calls.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {

class BackendReports {
  public:
    /// The arguments must outlive this object.
    BackendReports(Balancer& balancer, runtime::PeerCalls& calls);

  private:
    [[nodiscard]] Json rotation_of(const std::string& member,
                                   const service::RotationRequest& request);
    [[nodiscard]] Json refusals_of(const std::string& member) const;

    const Balancer& balancer_;
    service::Turns turns_;
};

}  // namespace scrimp::app
