// Learns from the balancers whether they serve this node's announcement, which parts of it are not
// in force, and which applications fail for them. service::Deliveries decides when to ask.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/facts.h"
#include "problems/problem.h"
#include "runtime/drivers/health_driver.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/loop/timer.h"
#include "service/queries/backend_report.h"
#include "service/queries/balancer_list.h"
#include "service/queries/deliveries.h"

namespace scrimp::app {

/// How long a command waits for the balancers, unless it names another time.
inline constexpr Duration balancers_awaited_longest = std::chrono::seconds{30};

/// The loop must not run on after this object is destroyed.
class BalancerReports {
  public:
    struct Callbacks {
        /// Whether an operator has given the machine up.
        std::function<bool(const std::string& member)> is_forgotten;
        /// Where this machine reaches the proxy of the balancer that announces this address.
        std::function<Endpoint(const Endpoint&)> entrance = [](const Endpoint& at) { return at; };
    };

    /// The arguments must outlive this object.
    BalancerReports(boost::asio::io_context& loop, const service::BalancerList& balancers,
                    runtime::PeerCalls& calls, Callbacks callbacks);

    /// Takes the balancers from before the start. Each counts as offline until it is met.
    void remember(const std::vector<admin::OfflineRow>& balancers);
    void handle_event(const swim::MemberEvent& event);
    /// The configuration has changed, and handle_announced() will follow.
    void expect_announcement() { deliveries_.expect_announcement(); }
    void handle_announced(const Bytes& metadata,
                          const std::vector<service::Application>& applications);

    /// For a command that begins now: whether all balancers serve this node's announcement.
    /// With `is_dry_run`, they must also be able to confirm the next one.
    [[nodiscard]] service::DeliveryReader watch(service::DeliveryScope scope,
                                                bool is_dry_run = false);
    [[nodiscard]] bool knows_balancer() const { return deliveries_.knows_balancer(); }
    /// Returns one problem for each balancer that does not serve the announcement.
    [[nodiscard]] std::vector<Problem> delivery_problems() const { return deliveries_.problems(); }
    /// Of the other living balancers. `member_name` is the balancer's.
    [[nodiscard]] std::vector<service::Refusal> refusals() const;
    /// Of the other living balancers.
    [[nodiscard]] std::vector<admin::FaultRow> faults() const;
    [[nodiscard]] std::vector<admin::FaultRow> withheld() const;
    /// The union of service::BackendReport::still_served of the other living balancers.
    [[nodiscard]] std::set<std::string> still_served() const;
    /// A sentence for each balancer whose own rules replace our access rules.
    [[nodiscard]] std::vector<Problem> replaced_guards() const;

  private:
    struct Report {
        std::vector<service::Refusal> refusals{};
        std::vector<admin::FaultRow> faults{};
        std::vector<std::string> replaced{};
        std::vector<std::string> still_served{};
        std::vector<admin::FaultRow> withheld{};
    };
    struct Probe {
        std::list<runtime::CheckRun> connections;
        std::size_t failed = 0;
    };

    void run_actions();
    void call(const service::AskDelivery& ask);
    void probe(const service::AskDelivery& ask);
    void take(const std::string& balancer, const service::BackendReport& answer);
    void keep(const std::string& balancer, Report report);

    boost::asio::io_context& loop_;
    const service::BalancerList& balancers_;
    runtime::PeerCalls& calls_;
    Callbacks callbacks_;
    service::Deliveries deliveries_;
    std::map<std::string, Report> reports_;
    std::vector<std::uint16_t> listen_ports_;  ///< Of our applications, also of removed ones.
    std::map<std::string, Probe> probes_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
