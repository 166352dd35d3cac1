// Runs the checks of admin::ReachWatch on a balancer, in rounds: firewall, DNS, visits, redirect
// loops and probes.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/reach/reach_watch.h"
#include "app/api/router.h"
#include "app/balancer/proxy_driver.h"
#include "app/balancer/router_watch.h"
#include "app/https/acme_driver.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/host/command.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class ReachDriver {
  public:
    /// The references must outlive the driver.
    struct Parts {
        HttpRouter& router;
        const Config& config;
        runtime::FileThread& files;
        runtime::FileThread& helper_calls;  ///< Runs the calls of the root helper.
        const service::Registry& registry;
        const ProxyDriver& proxy;
        RouterWatch& router_watch;
        AcmeDriver& acme;
        runtime::PeerCalls& calls;
        std::function<bool()> has_other_balancers;  ///< Offline balancers count too.
    };
    explicit ReachDriver(const Parts& parts);

    /// Call after a rollout. New domains and ports are checked soon.
    void touch();
    [[nodiscard]] const std::vector<admin::Barrier>& barriers() const { return barriers_; }
    [[nodiscard]] admin::Baseline& baseline() { return baseline_; }
    /// Writes the baseline if Baseline::take_change() asks for it.
    void store_baseline();

  private:
    void handle_request(const std::shared_ptr<runtime::HttpReply>& reply);
    void respond();
    void begin_round(Instant now);
    void look_up();
    void visit_next();
    void visit(const std::string& domain);
    void check_next_loop();
    void check_loop(const std::string& domain);
    void confirm_loop(service::StepRequest step, const Endpoint& front);
    void end_loop_check(const std::string& domain, const admin::LoopCheck& check);
    void probe();
    void end_round();
    void publish();
    void fetch(std::string_view job, std::string request,
               std::function<void(const Result<std::string>&)> done);
    void run_step(const service::StepRequest& step,
                  std::function<void(const service::StepResult&)> done);

    Parts parts_;
    std::string path_;  ///< Empty if the baseline is not stored.
    admin::Baseline baseline_;
    admin::ReachWatch watch_;
    std::vector<admin::Barrier> barriers_;
    std::set<std::string> informed_;  ///< The backends that have been sent barriers.
    std::set<std::string> own_addresses_;
    std::vector<std::shared_ptr<runtime::HttpReply>> waiting_;
    std::optional<runtime::Command> command_;
    bool is_running_ = false;
    bool is_touched_ = false;
    int visits_ = 0;       ///< In this round.
    int loop_checks_ = 0;  ///< In this round.
    Instant began_at_ = Instant::min();
    Instant due_ = Instant::min();
    Instant firewall_due_ = Instant::min();
    runtime::DeadlineTimer timer_;
    runtime::DeadlineTimer response_timer_;
};

}  // namespace scrimp::app
