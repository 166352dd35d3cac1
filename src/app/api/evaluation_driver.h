// Has the balancers evaluate a planned change of this machine's applications: POST /v1/evaluate on
// any node, and the call "evaluate" on a balancer (plan/sites/evaluation.h).
//
// The response goes to the member's own address. It is about the sites that the member may
// announce, and about other routes to their backends.
#pragma once

#include <deque>
#include <string>

#include "app/api/router.h"
#include "app/api/views.h"
#include "plan/sites/evaluation.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class EvaluationDriver {
  public:
    /// Everything that the arguments refer to must outlive the driver.
    EvaluationDriver(HttpRouter& router, AdminSources sources,
                     const service::BalancerList& balancers, runtime::PeerCalls& calls);

  private:
    struct Question {
        std::string member;
        plan::Proposal proposal;
        runtime::PeerCalls::Reply reply;
    };

    void ask_balancers(plan::Proposal proposal, const std::shared_ptr<runtime::HttpReply>& reply);
    void resolve_hosts(plan::Proposal& proposal, plan::Evaluations& evaluations) const;
    [[nodiscard]] plan::Proposal as_announced(plan::Proposal proposal) const;
    void enqueue(const std::string& member, const Json& body, runtime::PeerCalls::Reply reply);
    void evaluate_next();

    AdminSources sources_;
    const service::BalancerList& balancers_;
    runtime::PeerCalls& calls_;
    std::deque<Question> questions_;
    Instant paused_until_{};
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
