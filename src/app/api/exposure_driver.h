// Checks whether visitors can bypass a guard through a public port of this machine, reports such
// ports to the balancers, and serves GET /v1/ports.
//
// A check has three steps: list the public ports, ask the balancers about those without a known
// guard (a balancer's own rules are not gossiped), and examine the firewall for the guarded ones.
// A machine without public ports stops after the first step and sends nothing.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "admin/reach/findings.h"
#include "admin/reach/open_ports.h"
#include "app/api/public_ports.h"
#include "app/api/router.h"
#include "app/api/views.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class ExposureDriver {
  public:
    /// The references must outlive the driver.
    struct Parts {
        HttpRouter& router;
        AdminSources sources;
        const service::BalancerList& balancers;
        runtime::PeerCalls& calls;
        std::function<void()> changed;  ///< Called when problems() or alerts() may have changed.
    };

    /// `open_alerts` are those of the previous run.
    ExposureDriver(Parts parts, const admin::OpenAlerts& open_alerts);

    /// Call if the applications, their guards or the settings may have changed.
    void touch();
    /// Returns this machine's problems. A balancer adds those that the other machines report.
    [[nodiscard]] std::vector<Problem> problems() const;
    [[nodiscard]] std::vector<admin::Alert> alerts() const { return reports_.alerts(); }

  private:
    using Waiter = std::function<void()>;

    [[nodiscard]] const Config& config() const { return parts_.sources.live.config(); }
    void serve_calls();
    void check(Instant now);
    void find_ports();
    void ask_balancers(Instant now);
    void read_firewall();
    void finish();
    void add_blocked_balancers(admin::TransportPort port);
    void send_report(bool had_problems);

    Parts parts_;
    MachineReach machine_;
    std::vector<ExposedPort> exposed_;
    std::vector<std::string> asked_keys_;
    /// The keys of the applications that each balancer guards.
    std::map<std::string, std::vector<std::string>> balancer_guards_;
    std::vector<admin::PublicPort> firewall_;  ///< The most recent response.
    Instant guards_due_{};
    Instant firewall_due_{};
    Instant earliest_{};  ///< For the next check.
    bool is_checking_ = false;
    bool is_touched_ = false;      ///< The check in progress may have missed a change.
    std::vector<Waiter> queued_;   ///< Requests that wait for the next check.
    std::vector<Waiter> waiting_;  ///< Requests that wait for the check in progress.
    admin::PortFindings findings_;
    std::vector<Problem> blocked_balancers_;
    admin::OpenPortReports reports_;  ///< Includes this machine.
    runtime::FileThread thread_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
