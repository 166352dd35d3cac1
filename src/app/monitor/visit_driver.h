// Runs the visits of admin::VisitWatch on a balancer.
//
// Only a backend knows whether a site has `health-check false`, so it is asked before each visit.
// A backend that runs the Go program does not respond, and is therefore not visited.
#pragma once

#include <functional>
#include <map>
#include <set>

#include <boost/asio/io_context.hpp>

#include "admin/reach/visit_watch.h"
#include "app/balancer/registry_driver.h"
#include "app/config/reload.h"
#include "runtime/drivers/health_driver.h"
#include "runtime/drivers/peer_calls.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class VisitDriver {
  public:
    /// The references must outlive the driver.
    struct Parts {
        boost::asio::io_context& loop;
        const proxy::RenderOptions& web;
        RegistryDriver& routes;
        runtime::PeerCalls& calls;
        admin::Baseline& baseline;
        const admin::OpenAlerts& alerted;
        std::function<void()> baseline_changed;
        std::function<void()> evidence_changed;
        std::function<void(const Endpoint&)> sent_early_hints;
    };
    explicit VisitDriver(Parts parts);

    void handle_requests(const service::InstanceKey& instance,
                         const service::RequestOutcomes& outcomes);
    /// Call when a backend has asked for its report, which the Go program never does.
    void handle_asked(const std::string& member);
    [[nodiscard]] admin::VisitorEvidence evidence(const service::UpstreamStatus& status) const {
        return watch_.evidence(runtime::now(), status);
    }

  private:
    void run_due(Instant now);
    [[nodiscard]] bool understands_calls(const std::string& member);
    void ask_backend(const admin::DueVisit& due);
    void request(const service::InstanceKey& instance, const admin::SiteVisit& visit);
    void finish(const service::InstanceKey& instance, const admin::VisitResult& result);
    void arm_timer();

    Parts parts_;
    admin::VisitWatch watch_;
    std::map<service::InstanceKey, runtime::CheckRun> runs_;
    std::set<std::string> askers_;
    Instant armed_at_ = never;
    runtime::DeadlineTimer timer_;
};

/// Tells balancers which applications of this node they may visit. `live` must outlive `calls`.
void permit_visits(runtime::PeerCalls& calls, const LiveConfig& live);

}  // namespace scrimp::app
