// Learns from the balancers which of this backend's announcements are not in force, and which
// applications fail for them. It asks a balancer that joins, one that says that something has
// changed, and again while there is a refusal or a fault.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/facts.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class BalancerReports {
  public:
    /// The arguments must outlive this object.
    BalancerReports(boost::asio::io_context& loop, const service::BalancerList& balancers,
                    runtime::PeerCalls& calls);

    /// Asks all balancers once an announcement has had time to arrive, then calls `done`.
    void ask_soon(std::function<void()> done = nullptr);
    /// Of the living balancers. `member_name` is the balancer's.
    [[nodiscard]] std::vector<admin::RefusalRow> refusals() const;
    /// Of the living balancers.
    [[nodiscard]] std::vector<admin::FaultRow> faults() const;
    [[nodiscard]] std::size_t balancers() const { return balancers_.all().size(); }
    /// A sentence for each balancer whose own rules replace our access rules.
    [[nodiscard]] std::vector<std::string> replaced_guards() const;

  private:
    struct Report {
        std::vector<admin::RefusalRow> refusals{};
        std::vector<admin::FaultRow> faults{};
        std::vector<std::string> replaced{};
    };

    void ask();
    void take(const std::string& balancer, const Json& body);
    void arm(Duration pause);

    const service::BalancerList& balancers_;
    runtime::PeerCalls& calls_;
    std::map<std::string, Report> reports_;
    std::vector<std::function<void()>> waiting_;
    Instant ask_at_ = never;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
