// Runs a balancer's Registry and BalancerStart, with the monitors that feed them. It turns what the
// cluster announces into the table that the proxy should serve.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/balancer/maintenance.h"
#include "app/balancer/outlier_driver.h"
#include "app/balancer/target_trust_driver.h"
#include "app/balancer/upstream_feed.h"
#include "app/balancer/upstream_log.h"
#include "app/balancer/upstream_monitor_driver.h"
#include "app/config/config.h"
#include "runtime/host/directory_watch.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/queries/decisions.h"
#include "service/queries/exchange.h"
#include "service/routing/balancer_start.h"
#include "service/routing/registry.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class RegistryDriver {
  public:
    struct Hooks {
        std::function<void()> table_changed;
        std::function<void()> roll_out;
        std::function<void()> moved;  ///< The registry may have changed.
    };

    /// `files` writes into the state directory, and `helper_calls` runs the calls of the root
    /// helper. The references must outlive the driver.
    RegistryDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                   runtime::FileThread& helper_calls, const Config& config,
                   runtime::LineBudget& budget, service::BalancerStart start, Hooks hooks);

    /// Restores the registry. `known_at` is when the members were stored, in Unix seconds.
    void restore(const std::vector<service::SnapshotMember>& members, std::int64_t known_at);
    /// Call after restore(). The first table may be rolled out before this returns.
    void begin();
    void apply(const Config& config);

    void handle_event(const swim::MemberEvent& event);
    /// A member has answered our join.
    void handle_met();
    /// A member has not answered a probe, but is not suspected yet.
    void handle_doubt(const std::string& member) { monitor_.handle_doubt(member); }
    /// Takes what this node serves itself. `list_text` is empty if the metadata has all of it.
    void handle_own(const swim::Profile& own, const std::string& list_text);
    /// Takes an application list that is too long for metadata.
    void handle_list(const service::ListLearned& learned);
    void set_address(const Endpoint& advertised);
    /// `ask` asks whether a member is at an address, and handle_name_answered() takes the result.
    void set_asker(std::function<void(const service::AskName&)> ask);
    void handle_name_answered(const swim::NameAnswered& answer);
    /// This node rejoins under another address. The routes stay until their members are reported.
    void handle_blackout();

    /// Calls `change` with the registry, and acts on the result.
    void change(const std::function<void(service::Registry*)>& change);
    void set_foreign_sites(std::vector<service::ForeignSite> sites);
    /// Sets both lists of RoutingSettings. The table is rebuilt from the loop.
    void set_bans(std::vector<Network> usual, std::vector<Network> with_streams);
    /// See BalancerMaintenance::set().
    void set_maintenance(bool on, const service::MaintenanceTarget& target,
                         const std::string& reason, bool is_known,
                         const BalancerMaintenance::Said& said);
    /// Takes a maintenance that another balancer has relayed.
    void take_maintenance(const service::Decision& decision);
    /// Forgets the sites and rules of an application or a domain whose backends are gone, and
    /// returns a sentence for the operator. With `is_repeated`, they may be forgotten already.
    [[nodiscard]] Result<std::string> release(const std::string& subject, bool is_repeated);
    /// See Registry::handle_forgotten().
    void set_forgotten(const std::map<std::string, std::int64_t>& members);
    void accept_lost_guards();

    /// `refused` gets each member whose refusals or replaced guards have changed.
    void set_refused(std::function<void(const std::string&)> refused) {
        refused_ = std::move(refused);
    }
    void add_upstreams_listener(UpstreamFeed::Listener listener) {
        upstreams_listeners_.push_back(std::move(listener));
    }
    /// Calls those listeners soon.
    void touch_upstreams() { upstreams_.touch(); }
    /// The monitors change the registry themselves, so a rebuild may be due without a timer.
    void arm_timer();

    [[nodiscard]] const service::Registry& registry() const { return registry_; }
    [[nodiscard]] const service::BalancerStart& start() const { return start_; }
    [[nodiscard]] const service::MaintenanceList& maintenance() const {
        return maintenance_.said();
    }
    [[nodiscard]] UpstreamMonitorDriver& monitor() { return monitor_; }
    [[nodiscard]] OutlierDriver& outliers() { return outliers_; }
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void probe_host();
    void run_actions();
    void roll_out_if_due();
    void tell_refused();

    Hooks hooks_;
    runtime::LineBudget& budget_;
    service::BalancerStart start_;
    service::Registry registry_;
    service::ListText own_list_;  ///< Kept, so that the registry need not parse it again.
    bool advertises_loopback_;
    runtime::AddressWatch addresses_;
    std::function<void(const service::AskName&)> ask_;
    std::vector<service::AskName> unasked_;  ///< Questions from before set_asker().
    BalancerMaintenance maintenance_;
    UpstreamMonitorDriver monitor_;
    OutlierDriver outliers_;
    TargetTrustDriver trust_;
    Instant rollout_latest_ = never;  ///< The end of the wait, while a rollout is postponed.
    bool awaits_certificates_ = false;
    UpstreamLog upstream_log_;
    UpstreamFeed upstreams_;
    std::vector<UpstreamFeed::Listener> upstreams_listeners_;
    std::function<void(const std::string&)> refused_ = [](const std::string&) {};
    std::vector<service::Refusal> told_refusals_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
