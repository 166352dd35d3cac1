// Runs the visits of admin::VisitWatch on a balancer.
//
// Only a backend knows whether a site has `health-check false`, so it is asked before each visit.
// The same call tells it whether the target responds to GET, which its check after a drain needs.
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

class Backend;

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
        std::function<std::string()> own_address;  ///< Empty while it is unknown.
    };
    explicit VisitDriver(Parts parts);

    void handle_requests(const service::InstanceKey& instance,
                         const service::RequestOutcomes& outcomes);
    /// Call when the owner tests the application. See admin::VisitWatch::resume().
    void resume(const std::string& application);
    /// Call when a backend has asked for its report, which the Go program never does.
    void handle_asked(const std::string& member);
    [[nodiscard]] admin::VisitorEvidence evidence(const service::UpstreamStatus& status) const {
        return watch_.evidence(runtime::now(), status);
    }

  private:
    void run_due(Instant now);
    [[nodiscard]] bool understands_calls(const std::string& member);
    void ask_backend(const admin::DueVisit& due);
    [[nodiscard]] Json call_about(const service::InstanceKey& instance) const;
    void request(const admin::DueVisit& due, const admin::SiteVisit& visit);
    void finish(const admin::DueVisit& due, const admin::VisitResult& result);
    void arm_timer();

    Parts parts_;
    admin::VisitWatch watch_;
    std::map<service::InstanceKey, runtime::CheckRun> runs_;
    std::set<std::string> askers_;
    Instant armed_at_ = never;
    runtime::DeadlineTimer timer_;
};

/// Tells balancers which applications of this node they may visit. The references must outlive
/// `calls`.
void permit_visits(runtime::PeerCalls& calls, const LiveConfig& live, Backend& backend);

}  // namespace scrimp::app
