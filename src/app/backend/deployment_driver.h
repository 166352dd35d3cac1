// Runs the service::Deployment of each `deploy`, `drain --wait` and `undrain --wait`.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/backend/backend.h"
#include "app/backend/balancer_reports.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/balancer_list.h"
#include "service/queries/deployment.h"
#include "service/queries/missed_purges.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class DeploymentDriver {
  public:
    /// The operator's command that waits.
    struct Client {
        Backend::Progress progress;
        std::function<void(const service::DeploymentEnded&)> done;
        std::function<bool()> is_gone;
        /// Has the client run its command, and then call handle_command() with the ticket.
        std::function<void(std::int64_t ticket)> run = nullptr;
    };

    using AbsentBalancers = std::function<std::vector<admin::OfflineRow>()>;

    /// The references must outlive the driver.
    DeploymentDriver(boost::asio::io_context& loop, Backend& backend, BalancerReports& reports,
                     const service::BalancerList& balancers, runtime::PeerCalls& calls,
                     AbsentBalancers absent_balancers = nullptr);

    /// `application` may be one entry of service::instance_names(), which `target` has selected.
    /// Without a timeout, each step has `drain-timeout`. With `is_forced`, running requests do not
    /// fail the command.
    void begin(service::Deployment::Goal goal, const std::optional<std::string>& application,
               const std::string& target, std::optional<Duration> timeout, bool is_forced,
               Client client);
    /// `failure` is empty after a success. Returns whether the deployment is still under way.
    bool handle_command(std::int64_t ticket, const std::string& failure);
    /// An operator has ended the drain of the application, or of all.
    void handle_undrained(const std::optional<std::string>& application);
    /// A member has joined. The timer fires after the list of balancers has learned of it.
    void handle_joined() { purge_timer_.arm(runtime::now()); }

  private:
    struct Run {
        service::Deployment::Goal goal;
        std::optional<std::string> application;
        service::Deployment deployment;
        Client client;
        service::DeliveryReader delivery;
        /// The application's Unix sockets on which a listener was found before the deployment.
        std::vector<std::string> sockets;
        std::set<std::string> instances;   ///< As instances_of() returned them at the start.
        std::set<std::string> companions;  ///< The other applications that the command restarts.
    };

    /// Returns the applications in service that share a target with this one, and reports them.
    [[nodiscard]] std::set<std::string> companions_of(service::Deployment::Goal goal,
                                                      const std::string& application,
                                                      const std::string& target,
                                                      const Client& client) const;
    void begin_drain(std::int64_t ticket, const Run& run);
    void hold_requests(const Run& run, Duration hold);
    void end_drain(const Run& run);
    void send_missed_purges();
    void end_deployment(const Run& run, const service::DeploymentEnded& end);
    [[nodiscard]] Result<void> may_deploy(const std::string& application) const;
    [[nodiscard]] std::string why_unhealthy(const std::optional<std::string>& application) const;
    /// The application's instances that have an address, named by that address.
    [[nodiscard]] std::set<std::string> instances_of(
        const std::optional<std::string>& application) const;
    void call(std::int64_t ticket, const std::function<void(service::Deployment&)>& what);
    void ask(std::int64_t ticket, const Run& run, const service::AskBalancers& ask);
    void perform(std::int64_t ticket, Run& run, const service::DeploymentAction& action);
    void run_actions();

    Backend& backend_;
    BalancerReports& reports_;
    const service::BalancerList& balancers_;
    runtime::PeerCalls& calls_;
    AbsentBalancers absent_balancers_;
    std::map<std::int64_t, Run> runs_;  ///< By ticket.
    service::MissedPurges missed_purges_;
    runtime::DeadlineTimer timer_;
    runtime::DeadlineTimer purge_timer_;
};

}  // namespace scrimp::app
