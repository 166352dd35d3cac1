// Answers what backends ask about themselves (service/queries/rotation_report.h).
#pragma once

#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/facts.h"
#include "app/balancer/balancer.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {

/// The faults that only the balancer can know of, and applications that listen on 127.0.0.1 only.
/// The result is sorted.
[[nodiscard]] std::vector<admin::FaultRow> backend_faults(const Balancer& balancer);

/// The loop must not run on after this object is destroyed.
class BackendReports {
  public:
    /// The arguments must outlive this object.
    BackendReports(boost::asio::io_context& loop, Balancer& balancer, runtime::PeerCalls& calls);

    void handle_event(const swim::MemberEvent& event);
    /// The faults may have changed.
    void touch();

  private:
    [[nodiscard]] Json rotation_of(const std::string& member,
                                   const service::RotationRequest& request);
    [[nodiscard]] Json refusals_of(const std::string& member) const;
    void tell(const std::string& member);
    void tell_faults();

    const Balancer& balancer_;
    runtime::PeerCalls& calls_;
    service::Turns turns_;
    std::set<std::string> backends_;       ///< The other members that may serve applications.
    std::vector<admin::FaultRow> faults_;  ///< As backends were told.
    bool is_touched_ = false;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
