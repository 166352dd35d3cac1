// Runs a load balancer: its Registry, UpstreamMonitor and Rollout with their drivers.
//
// A restart never replaces a working proxy configuration with an empty one. A target file that has
// text holds the last good configuration. It stays until this node has met another member and a
// short time has passed, in which the other members become known. The first table then includes the
// members remembered from before the restart. Without text in the target, the first table is rolled
// out at once. If the target is this node's latest generation and has no backends, the wait ends
// after a grace period.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/balancer/connection_limit_watch.h"
#include "app/balancer/folder_watch.h"
#include "app/balancer/foreign_site_watch.h"
#include "app/balancer/generation_restorer.h"
#include "app/balancer/maintenance.h"
#include "app/balancer/opening_log.h"
#include "app/balancer/outlier_driver.h"
#include "app/balancer/proxy_watch.h"
#include "app/balancer/request_log.h"
#include "app/balancer/rollout_setup.h"
#include "app/balancer/upstream_feed.h"
#include "app/balancer/upstream_log.h"
#include "app/balancer/upstream_monitor_driver.h"
#include "app/certificates/watch.h"
#include "app/cluster/session.h"
#include "app/config/config.h"
#include "app/state/config_history.h"
#include "problems/problem.h"
#include "proxy/rollout/rollout.h"
#include "runtime/drivers/rollout_driver.h"
#include "runtime/host/directory_watch.h"
#include "runtime/host/log.h"
#include "runtime/host/socket_table.h"
#include "runtime/loop/timer.h"
#include "service/queries/decisions.h"
#include "service/queries/exchange.h"
#include "service/queries/served_tables.h"
#include "service/routing/registry.h"

namespace scrimp::app {

/// Time from the first contact with another member to the first table. One push/pull brings the
/// whole cluster; a refutation or a slow metadata update takes a few more gossip rounds.
inline constexpr Duration first_table_settle = std::chrono::seconds{2};
/// The same for a balancer that remembers the cluster. Its memory has every backend but may be
/// older than the target. One push/pull updates it, and the first contact may have been by gossip,
/// before any push/pull.
inline constexpr Duration remembered_table_settle = std::chrono::milliseconds{250};

/// The loop must not run on after the balancer is destroyed.
class Balancer {
  public:
    /// Fails if the target cannot be read. `remembered` is empty if no memory of the cluster
    /// exists. `budget` limits log lines that peers provoke; it must outlive the balancer, and so
    /// must `files`, which writes into the state directory. For the last two see
    /// Registry::restore().
    [[nodiscard]] static Result<std::unique_ptr<Balancer>> open(
        boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
        const std::optional<std::vector<service::SnapshotMember>>& remembered,
        runtime::LineBudget& budget, const service::RoutingMemory& routing = {},
        std::int64_t known_at = 0);

    void subscribe(MemberEvents& members);
    /// This node, or a member that asked it, got no answer from the member's agent. That is no
    /// suspicion yet.
    void handle_doubt(const std::string& member_name) { monitor_.handle_doubt(member_name); }
    /// Takes what this node serves itself: see Registry::handle_own(). `list_text` is empty if the
    /// metadata has all.
    void handle_own(const swim::Profile& own, const std::string& list_text);
    /// Takes an application list that is too long for metadata, and logs it.
    void handle_list(const service::ListLearned& learned);
    /// Sets the address that our node advertises.
    void set_address(const Endpoint& advertised);
    /// Our node is in the cluster. `ask` sends a question whether a member is at an address;
    /// handle_name_answered() takes the result.
    void set_asker(std::function<void(const service::AskName&)> ask);
    void handle_name_answered(const swim::NameAnswered& answer);
    /// Our node leaves the cluster and will rejoin under another address. The present routes stay
    /// until the cluster reports their members again.
    void handle_blackout();
    /// A member answered our join.
    void handle_met();
    /// Applies changed settings for supported applications, rotation and admission.
    void apply(const Config& config);
    /// Whether the registry has the member, even if the cluster considers it dead.
    [[nodiscard]] bool keeps(const std::string& member) const { return registry_.knows(member); }
    /// Whether a site without a backend was the member's.
    [[nodiscard]] bool remembers_sites_of(const std::string& member) const {
        return std::ranges::any_of(registry_.vacant_sites(), [&](const service::SiteRecord& site) {
            return std::ranges::count(site.members, member) > 0;
        });
    }
    /// See Registry::note_waiting.
    void note_waiting(std::vector<service::SnapshotMember>& members) const {
        registry_.note_waiting(members);
    }
    /// Number of applications in the routing table.
    [[nodiscard]] std::size_t applications() const { return registry_.table().routes.size(); }
    [[nodiscard]] const service::Registry& registry() const { return registry_; }
    [[nodiscard]] const OpeningLog& openings() const { return openings_; }
    [[nodiscard]] const proxy::Generator& generator() const { return generator_; }
    /// Returns a name such as "nginx", or an empty string if the proxy is unknown.
    [[nodiscard]] std::string proxy_name() const;
    /// Counts this machine's connections to an upstream.
    [[nodiscard]] Result<runtime::ConnectionCounts> connections_to(const Endpoint& upstream) const {
        using enum runtime::LongLived;
        return runtime::classify_connections(upstream,
                                             generator_.marks_long_lived ? HasKeepalive : IsSilent);
    }
    [[nodiscard]] proxy::RolloutView rollout() const;
    /// Unix time of the last successful rollout; 0 if there was none since the start.
    [[nodiscard]] std::int64_t rolled_out_at() const { return rolled_out_at_; }
    /// The certificates that the proxy may present.
    [[nodiscard]] const proxy::Certificates& certificates() const { return *keeper_.known(); }
    /// What is wrong with the certificate of the domain; equal to its entry in problems().
    [[nodiscard]] Problem certificate_fault(const service::Domain& domain) const {
        return keeper_.problem_for(domain);
    }
    [[nodiscard]] CertificateWatch& certificate_watch() { return keeper_; }
    [[nodiscard]] ForeignSiteWatch& foreign_sites() { return foreign_; }
    [[nodiscard]] RequestLog& request_log() { return request_log_; }
    /// `changed` is called whenever served_table() or certificates() may have changed.
    void set_sites_changed(std::function<void()> changed) { sites_changed_ = std::move(changed); }
    /// The latest generations that the proxy accepted, and which one is pinned.
    [[nodiscard]] const ConfigHistory& history() const { return history_; }
    using Pinned = GenerationRestorer::Pinned;
    /// Rolls back to a generation of history(), given by name or by a unique prefix of it. The
    /// generation stays pinned until unpin(), also across restarts. `pinned` is called once that is
    /// on disk and the rollout begins. It gets an error if the generation does not exist, or if it
    /// lacks guards of today and `drop_guards` is false. Whether the proxy accepts it shows in
    /// rollout().
    /// `reviewed` first receives the access changes. If it returns false, nothing is pinned, and
    /// `pinned` reports whether the rollback would begin.
    using Reviewed = std::function<bool(const std::vector<std::string>& access)>;
    void pin(std::string_view name, bool drop_guards, Pinned pinned, Reviewed reviewed = nullptr);
    /// `unpinned` gets an error if nothing is pinned.
    void unpin(ConfigHistory::Kept unpinned);
    /// Takes a backend, or one application on it, out of service on this balancer, or back into
    /// service. See BalancerMaintenance::set.
    void set_maintenance(bool on, const service::MaintenanceTarget& target,
                         const std::string& reason, bool is_known,
                         const BalancerMaintenance::Said& said);
    /// Takes a maintenance that another balancer has relayed.
    void take_maintenance(const service::Decision& decision);
    /// Forgets the sites and rules of an application or a domain whose backends are gone. Returns a
    /// sentence for the operator. With `is_repeated` it is not an error that they are already
    /// forgotten.
    [[nodiscard]] Result<std::string> release(const std::string& subject, bool is_repeated = false);
    /// See Registry::set_forgotten. The routes that are kept for these members are removed.
    void set_forgotten(const std::map<std::string, std::int64_t>& members);
    /// Calls `change` with the registry, and rolls out what has changed.
    void change_registry(const std::function<void(service::Registry*)>& change);
    /// Stores the registry's access rules, so that they survive a restart.
    struct RuleStore {
        /// Served once the current rules are on disk.
        std::function<service::Delivery()> delivery = [] { return service::Delivery(); };
        std::function<void()> retry = [] {};
        /// Stores the remembered sites too, and reports the outcome.
        std::function<service::DeliveryReader()> flush = [] {
            return [] { return service::Delivery(); };
        };
    };
    void set_rule_store(RuleStore store) { rule_store_ = std::move(store); }
    /// Whether all that the registry remembers at this moment is stored.
    [[nodiscard]] service::DeliveryReader watch_storage() const { return rule_store_.flush(); }
    /// Call when RuleStore::delivery has changed.
    void handle_rules_written() { handle_moved(); }
    /// Whether the proxy serves the table `first` or a later one (ServedTables::of_table()), and
    /// the current access rules are stored.
    [[nodiscard]] service::Delivery delivery(std::optional<std::uint64_t> first) const;
    /// For a command that begins now: whether the proxy serves all that is known at this moment.
    [[nodiscard]] service::DeliveryReader watch();
    /// The same for a generation that was just pinned.
    [[nodiscard]] service::DeliveryReader watch_pin(const std::string& generation) const;
    /// Calls `then` once watch() is no longer pending, perhaps before this returns. If many wait,
    /// the oldest is dropped.
    void when_settled(std::function<void(const service::Delivery&)> then);
    /// Repeats a failed rollout or write at once: the operator may have removed the cause.
    void retry();
    /// Checks the applications that are left out again. Deliveries are pending until that has
    /// ended.
    void recheck_left_out() { driver_.handle_recheck(); }
    /// The applications that the proxy did not accept in the latest successful rollout.
    [[nodiscard]] const std::vector<proxy::LeftOut>& left_out() const { return left_out_; }
    /// `refused` gets each member whose refusals or replaced guards have changed.
    void set_refused(std::function<void(const std::string&)> refused) {
        refused_ = std::move(refused);
    }
    /// proxy::handshake_samples_in() the configuration that was activated last.
    [[nodiscard]] const std::vector<std::string>& handshake_samples() const {
        return handshake_samples_;
    }
    /// The routes that the proxy has accepted; null if they are not known. Those of a generation
    /// from the history have no upstreams.
    [[nodiscard]] const service::RoutingTable* served_table() const { return served_table_.get(); }
    /// Whether the proxy has been given a configuration of ours, and does not answer.
    [[nodiscard]] bool is_proxy_silent() const {
        return ping_.is_silent() && (is_served() || target_has_text_);
    }
    /// The limit on connections that the proxy has just reached.
    [[nodiscard]] std::optional<Problem> reached_limit() const;
    /// Whether the proxy's configured limit on connections is much lower than recommended.
    [[nodiscard]] bool has_low_connection_limit() const {
        return connection_limit_.limits().low.has_value();
    }
    /// Whether the proxy has a configuration of ours, from this run or from the one before.
    [[nodiscard]] bool has_configuration() const { return is_served() || target_has_text_; }
    /// When another member was first met; `never` if none was.
    [[nodiscard]] Instant met_at() const { return met_at_; }
    [[nodiscard]] std::vector<Problem> certificate_faults() const { return keeper_.problems(); }
    /// Figures of the proxy's requests; null: there are none.
    [[nodiscard]] const proxy::TrafficCounts* traffic() const { return traffic_.figures(); }
    /// What set_maintenance() has taken out of service.
    [[nodiscard]] const service::MaintenanceList& maintenance() const {
        return maintenance_.said();
    }
    /// Renders the present routing table.
    [[nodiscard]] Result<std::string> render() const;
    /// Renders it without passwords and tokens, for bug reports. Fails if the operator has a
    /// template of his own, since that may contain any secret.
    [[nodiscard]] Result<std::string> render_without_secrets() const;
    using Shown = std::function<void(const Result<std::string>&)>;
    /// Shows the text of a generation of history(), or of render() if the name is empty. `shown` is
    /// called once.
    void show(std::string_view name, const Shown& shown);
    /// Shows the difference between two such texts; it is empty if they are equal.
    void show_difference(std::string_view from, const std::string& to, const Shown& shown);
    /// Returns the problems of the certificate files, the proxy and the backends as a whole.
    /// reached_limit() is not among them.
    [[nodiscard]] std::vector<Problem> problems() const;
    /// `listener` is called soon after the registry has changed or a rollout has ended.
    void set_upstreams_listener(UpstreamFeed::Listener listener) {
        upstreams_listener_ = std::move(listener);
    }
    /// `moved` is called whenever registry() or served() may have changed.
    void set_moved(std::function<void()> moved) { moved_ = std::move(moved); }
    /// The revision of the table that every new connection gets. Empty before the first rollout,
    /// and while a pinned generation is served, since that may route to any member.
    [[nodiscard]] std::optional<std::uint64_t> served() const;
    /// Whether the proxy has accepted a configuration since our start, pinned or not.
    [[nodiscard]] bool is_served() const { return rolled_out_at_ != 0; }
    /// Starts no new rollout, and calls `then` when the present one has ended.
    void stop(std::function<void()> then) {
        traffic_.close();
        driver_.stop(std::move(then));
    }

  private:
    struct Awaiting {
        service::DeliveryReader read;
        std::function<void(const service::Delivery&)> then;
    };
    struct Handed {
        std::uint64_t revision;
        Instant at;
    };

    Balancer(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
             const proxy::RolloutConfig& rollout, const FoundConfigs& found,
             const FindReaders& readers, runtime::LineBudget& budget);

    void probe_host();
    void begin(const std::string& installed_path,
               const std::optional<std::vector<service::SnapshotMember>>& remembered,
               service::RoutingMemory routing, std::int64_t known_at);
    void run_actions();
    void tell_refused();
    void handle_moved();
    [[nodiscard]] service::ProxyCondition proxy_condition() const;
    void record_delivery(const proxy::RolloutEnded& end, bool is_accepted);
    void end_overlaps(Instant now);
    void recall_served_table(const std::string& generation);
    void stop_holding();
    void roll_out();
    void handle_certificates();
    void handle_foreign_sites(bool needs_rollout);
    void report(const service::Refusal& refusal);
    [[nodiscard]] std::string take_figures(const proxy::RolloutEnded& end);
    void report(const proxy::RolloutEnded& end);
    void remember(const proxy::RolloutEnded& end);
    void pin(const Generation& generation, const GenerationTexts& texts, bool drop_guards,
             const Pinned& pinned, const Reviewed& reviewed);

    const proxy::Generator& generator_;
    CertificateWatch keeper_;
    std::string target_path_;
    std::string own_name_;                          ///< As in Upstream::member_name.
    std::set<std::string> container_applications_;  ///< Their names, in lower case.
    std::vector<Endpoint> container_endpoints_;
    ConfigHistory history_;
    bool target_has_text_;
    runtime::LineBudget& budget_;
    OpeningLog openings_{budget_};
    service::Registry registry_;
    std::vector<std::string> handshake_samples_;
    service::ListText own_list_;  ///< Kept, so that the registry need not parse it again.
    bool advertises_loopback_;
    runtime::AddressWatch addresses_;
    std::function<void(const service::AskName&)> ask_;
    std::vector<service::AskName> unasked_;  ///< Questions from before set_asker().
    BalancerMaintenance maintenance_;
    UpstreamMonitorDriver monitor_;
    OutlierDriver outliers_;
    UpstreamLog news_;
    UpstreamFeed upstreams_;
    UpstreamFeed::Listener upstreams_listener_ = [](const auto&) {};
    proxy::Rollout rollout_;
    runtime::FileThread proxy_files_;
    runtime::RolloutDriver driver_;
    GenerationRestorer restorer_;
    ReloadWatch reloads_;
    ForeignSiteWatch foreign_;
    RequestLog request_log_;
    ConnectionLimitWatch connection_limit_;
    FolderWatch folders_;
    std::vector<Problem> weakened_;  ///< Options that the proxy does not apply in full.
    std::uint64_t reloads_seen_ = 0;
    ProxyTraffic traffic_;
    ProxyPing ping_;
    std::shared_ptr<const service::RoutingTable> served_table_;
    std::string recalled_;  ///< The generation that recall_served_table() has looked for.
    service::ServedTables served_tables_{generator_.reload_overlap};
    runtime::DeadlineTimer overlap_timer_;
    std::vector<proxy::LeftOut> left_out_;
    std::deque<Awaiting> awaiting_;
    RuleStore rule_store_;
    std::function<void(const std::string&)> refused_ = [](const std::string&) {};
    std::vector<service::Refusal> told_refusals_;
    Instant met_at_ = never;
    runtime::DeadlineTimer timer_;        ///< For the registry's deadlines.
    runtime::DeadlineTimer first_table_;  ///< Ends `holding_`.
    std::function<void()> moved_ = [] {};
    std::function<void()> sites_changed_ = [] {};
    bool awaits_files_ = false;          ///< A table waits for `keeper_` or `foreign_`.
    bool has_new_certificates_ = false;  ///< The rollout lacks them.
    std::int64_t rolled_out_at_ = 0;
    bool holding_ = false;  ///< The target has the last good text, which stays for now.
    bool remembers_ = false;
    bool stops_holding_ = false;
    /// Remembered backends were not heard of. What their ports show ends `holding_`, too.
    bool probes_remembered_ = false;
    /// The first and the latest table whose rollout has not ended yet.
    std::optional<Handed> oldest_;
    std::optional<Handed> newest_;
};

}  // namespace scrimp::app
