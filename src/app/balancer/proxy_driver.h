// Runs a balancer's Rollout, and knows what the proxy serves. A table waits until the certificates
// and the operator's own sites have been read.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/balancer/cache_space_watch.h"
#include "app/balancer/foreign_site_watch.h"
#include "app/balancer/hint_relay.h"
#include "app/balancer/proxy_watch.h"
#include "app/balancer/rollout_log.h"
#include "app/balancer/rollout_setup.h"
#include "app/balancer/stopped_proxy_check.h"
#include "app/balancer/worker_watch.h"
#include "app/certificates/watch.h"
#include "app/state/config_history.h"
#include "proxy/rollout/rollout.h"
#include "runtime/drivers/rollout_driver.h"
#include "runtime/host/socket_table.h"
#include "service/table/guard_record.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class ProxyDriver {
  public:
    struct Hooks {
        std::function<void()> files_read;  ///< The certificates or the operator's sites were read.
        /// Returns null until the folders of the table have been read.
        std::function<const service::FolderAccessMap*()> folder_access;
        std::function<void()> rolling_out;  ///< The registry's table is about to go to the proxy.
        std::function<void(const proxy::RolloutEnded&, bool is_accepted)> ended;
        std::function<void()> sites_changed;  ///< served_table() or the certificates have changed.
        std::function<void()> silence_changed;
    };

    /// The references must outlive the driver. No hook is called before begin().
    ProxyDriver(boost::asio::io_context& loop, const Config& config,
                const proxy::RolloutConfig& rollout, const FoundConfigs& found,
                const FindReaders& readers, const service::Registry& registry,
                ConfigHistory& history, runtime::LineBudget& budget, Hooks hooks);

    /// `served` is the table that the proxy has from before the start. With `needs_record`, the
    /// history lacks its text or its guards.
    void begin(const service::RoutingTable& served, bool needs_record);
    void apply(const Config& config);
    /// See proxy::Rollout::set_traffic().
    void set_traffic(const proxy::TrafficCounts* traffic) { rollout_.set_traffic(traffic); }
    /// Hands the registry's table to the proxy.
    void roll_out();
    /// Call when the result of Hooks::folder_access has changed.
    void handle_folders();
    /// Call when a backend has sent status 103.
    void handle_early_hints(const Endpoint& backend);
    /// Whether visitors may still reach such a backend without the relay that the proxy needs.
    [[nodiscard]] bool awaits_relay() const { return runtime::now() < relay_served_at_; }
    void pin(const std::string& name, const std::string& text) { driver_.handle_pin(name, text); }
    void unpin() { driver_.handle_unpin(); }
    /// Checks the applications that are left out again.
    void recheck() { driver_.handle_recheck(); }
    /// Starts no new rollout, and calls `then` when the present one has ended.
    void stop(std::function<void()> then) { driver_.stop(std::move(then)); }

    [[nodiscard]] const proxy::Generator& generator() const { return generator_; }
    /// Returns a name such as "nginx", or an empty string if the proxy is unknown.
    [[nodiscard]] std::string name() const;
    [[nodiscard]] const proxy::RenderOptions& options() const { return rollout_.options(); }
    [[nodiscard]] proxy::RolloutView rollout() const;
    /// Returns the Unix time of the last successful rollout, or 0 if there was none.
    [[nodiscard]] std::int64_t rolled_out_at() const { return rolled_out_at_; }
    /// Whether the proxy has accepted a configuration since the start.
    [[nodiscard]] bool is_served() const { return rolled_out_at_ != 0; }
    /// The same, but a configuration from before the start counts too.
    [[nodiscard]] bool has_configuration() const { return is_served() || target_has_text_; }
    [[nodiscard]] bool is_silent() const { return ping_.is_silent() && has_configuration(); }
    /// Returns why a silent proxy cannot start, or an empty string if that is not known.
    [[nodiscard]] std::string start_error() const {
        return is_silent() ? stopped_check_.error() : "";
    }
    /// Returns null if it is unknown. The routes of a generation from the history have no
    /// upstreams.
    [[nodiscard]] const service::RoutingTable* served_table() const { return served_table_.get(); }
    [[nodiscard]] const auto& shared_served_table() const { return served_table_; }
    /// Returns the upstreams of a generation from the history.
    [[nodiscard]] const service::RecordedTargets& recalled_targets() const { return targets_; }
    /// Returns the applications that the proxy did not accept in the latest successful rollout.
    [[nodiscard]] const std::vector<proxy::LeftOut>& left_out() const { return left_out_; }
    /// Returns proxy::handshake_samples_in() the configuration that was activated last.
    [[nodiscard]] const std::vector<std::string>& handshake_samples() const {
        return handshake_samples_;
    }
    [[nodiscard]] Result<runtime::ConnectionCounts> connections_to(const Endpoint& upstream) const;
    /// Returns true if no rollout with the known certificates is pending, and the last succeeded.
    [[nodiscard]] bool has_loaded_certificates() const;
    [[nodiscard]] CertificateWatch& certificates() { return certificates_; }
    [[nodiscard]] const CertificateWatch& certificates() const { return certificates_; }
    /// Calls `done` with Engine::replaced_workers() for a rollout.
    void find_replaced_workers(Instant begun_at, Instant accepted_at,
                               std::function<void(const ReplacedWorkers&)> done);
    [[nodiscard]] ForeignSiteWatch& foreign_sites() { return foreign_; }
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void handle_certificates();
    void handle_foreign_sites(bool needs_rollout);
    void handle_handover(bool has_handover);
    void handle_ended(const proxy::RolloutEnded& end);
    void recall_served_table(const std::string& generation);
    void remember(const proxy::RolloutEnded& end);

    Hooks hooks_;
    const proxy::Generator& generator_;
    const Engine* engine_;  ///< Null if the proxy is unknown.
    const service::Registry& registry_;
    ConfigHistory& history_;
    runtime::LineBudget& budget_;
    std::string target_path_;
    bool target_has_text_;
    std::string own_name_;                          ///< As in Upstream::member_name.
    std::set<std::string> container_applications_;  ///< Their names, in lower case.
    std::vector<Endpoint> container_endpoints_;
    CertificateWatch certificates_;
    proxy::Rollout rollout_;
    RolloutLog log_;
    runtime::FileThread proxy_files_;
    runtime::RolloutDriver driver_;
    WorkerWatch workers_;
    HintRelay relay_;
    Instant relay_served_at_{};
    CacheSpaceWatch cache_space_;
    ForeignSiteWatch foreign_;
    StoppedProxyCheck stopped_check_;
    ProxyPing ping_;
    std::shared_ptr<const service::RoutingTable> served_table_;
    std::string recalled_;  ///< The generation that recall_served_table() has looked for.
    service::RecordedTargets targets_;
    std::vector<proxy::LeftOut> left_out_;
    std::vector<std::string> handshake_samples_;
    std::vector<Problem> weakened_;  ///< Options that the proxy does not apply in full.
    std::int64_t rolled_out_at_ = 0;
    bool needs_record_ = false;
    bool has_table_ = false;             ///< The rollout has received one.
    bool awaits_files_ = false;          ///< A table waits for certificates, sites or folders.
    bool has_new_certificates_ = false;  ///< The rollout lacks them.
};

}  // namespace scrimp::app
