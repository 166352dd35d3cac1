// The running node: makes its parts and passes events between them.
//
//   AdvertisedAddress ─► our address ─► ClusterSession ─► member events ─► memory file, balancer
//                                    ▲   └──► isolated? ─► seed::Keeper ─► join, publish
//   LiveConfig ─► what we serve, ────┘
//                 what we support ─► Balancer: Registry ─► RoutingTable ─► Rollout
//   the log ─► Events ─► clients that follow it
//
// One thread runs one event loop. The daemon decides only the order of steps: how to start, how to
// change the address (leave the cluster and rejoin), and how to stop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>

#include "app/api/acme_driver.h"
#include "app/api/notify_driver.h"
#include "app/api/offline_driver.h"
#include "app/api/records_driver.h"
#include "app/api/router.h"
#include "app/api/routes.h"
#include "app/api/streams.h"
#include "app/api/survey_driver.h"
#include "app/api/views.h"
#include "app/backend/backend.h"
#include "app/backend/balancer_reports.h"
#include "app/backend/deployment_driver.h"
#include "app/balancer/backend_reports.h"
#include "app/balancer/balancer.h"
#include "app/balancer/drain_responder_driver.h"
#include "app/cluster/advertised_address.h"
#include "app/cluster/seeding.h"
#include "app/cluster/session.h"
#include "app/config/config.h"
#include "app/config/reload.h"
#include "app/state/state_files.h"
#include "base/time.h"
#include "providers/providers.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/log.h"
#include "runtime/host/systemd.h"
#include "runtime/loop/timer.h"
#include "service/application/go_balancers.h"
#include "service/application/metadata.h"

namespace scrimp::app {

// Reports the node's state to systemd (sd_notify(3)): as one line for `systemctl status`, and to
// the watchdog. The line is sent when it may have changed, and every ten seconds, since it has ages
// in it. Without a supervisor nothing is sent.

/// Builds the line. `members` counts the living ones, ourselves included; it is empty while this
/// node is in no cluster. `published` is Publisher::status, or empty.
[[nodiscard]] std::string status_text(std::optional<std::size_t> members, std::size_t applications,
                                      const std::string& published);

class SystemdStatus {
  public:
    /// A burst of changes is sent as one line, since systemd rate-limits what it logs about a unit.
    static constexpr Duration pause = std::chrono::seconds{1};
    static constexpr Duration told_every = std::chrono::seconds{10};

    /// `text` is called on the loop when a line is due.
    SystemdStatus(boost::asio::io_context& loop, std::function<std::string()> text);

    /// The state may have changed.
    void touch();
    void stop();

  private:
    void notify_systemd();

    std::function<std::string()> text_;
    runtime::DeadlineTimer timer_;
    std::string told_;
    runtime::Watchdog watchdog_;  ///< Runs until the process ends, also after stop().
    bool supervised_;
    bool touched_ = false;
};

/// `config` must outlive the daemon.
class Daemon {
  public:
    explicit Daemon(const Config& config);

    /// Fails if the node cannot start. configuration_is_at_fault() then tells whether its
    /// configuration is the reason.
    [[nodiscard]] Result<void> prepare();
    void run() {
        loop_.run();
        router_.close();  // Removes the socket files: destructors do not run at exit.
        acme_->close();
    }
    [[nodiscard]] bool configuration_is_at_fault() const { return bad_configuration_; }
    /// Whether run() has ended because this node has made another name for itself, and begins anew.
    [[nodiscard]] bool is_renamed() const { return renamed_; }

  private:
    [[nodiscard]] Result<void> prepare_from_configuration();
    [[nodiscard]] Result<void> prepare_balancer();
    void prepare_backend();
    void prepare_records();
    void handle_address(const OwnAddress& own);
    void enter(std::vector<service::SnapshotMember> known);
    void begin_seeding(const std::vector<service::SnapshotMember>& known);
    [[nodiscard]] Listeners listeners();
    [[nodiscard]] std::string status() const;
    void open_router();

    void handle_drain(const service::DrainMessage& message);
    void handle_joined(const swim::JoinFinished& join);
    void handle_left();

    void reload(const std::function<void()>& done = [] {});
    void reload_and_tell(const NodeActions::Told& told);
    void apply(const Config& config);
    void announce();
    [[nodiscard]] std::vector<service::Name> hide_from_go_balancers();
    void serve_ourselves();
    [[nodiscard]] service::SnapshotMember remember_ourselves() const;
    [[nodiscard]] std::function<void(const std::string&, ByteView)> sender();

    void wait_for_signal();
    void handle_signal(int signal);
    void stop(const std::string& signal);
    void leave(const std::string& why);
    void take_other_name(const Endpoint& holder);
    void end();

    const Config& config_;  ///< As it was at the start; live_ has the reloaded settings.
    boost::asio::io_context loop_{1};
    Events events_{loop_};  ///< Records the log from its first line on.
    boost::asio::signal_set signals_;
    runtime::DeadlineTimer patience_;  ///< Limits the time between leave() and the exit.
    runtime::LineBudget budget_;
    runtime::FileThread files_;  ///< Of the state directory.
    SnapshotFile memory_;
    SystemdStatus status_;
    MemberEvents members_;
    PendingSyncs syncs_;
    LeaveProgress progress_{loop_};
    LiveConfig live_;
    service::GoBalancers go_balancers_;
    std::vector<service::GoBalancers::Hidden> hidden_;  ///< As it was logged.
    OwnAnnouncement own_;
    OwnAddress address_;
    std::unique_ptr<AdvertisedAddress> advertised_address_;
    std::unique_ptr<providers::SeedStore> store_;
    std::optional<Publisher> publisher_;
    std::unique_ptr<runtime::GossipDriver> gossip_;
    std::unique_ptr<ClusterSession> session_;
    std::unique_ptr<Seeding> seeds_;
    std::unique_ptr<Balancer> balancer_;
    std::unique_ptr<DrainResponderDriver> drain_responder_;  ///< On a balancer.
    std::unique_ptr<Backend> backend_;                       ///< If it has_applications.
    std::unique_ptr<AcmeDriver> acme_;
    SurveyDriver surveyor_;
    OfflineDriver offline_;
    service::BalancerList balancers_;
    runtime::PeerCalls calls_;
    DecisionsFile decisions_;
    std::unique_ptr<RecordsDriver> records_;
    std::unique_ptr<BackendReports> reports_;  ///< On a balancer, like the next.
    std::unique_ptr<NotifyDriver> notifier_;
    std::unique_ptr<DeploymentDriver> deployments_;  ///< If it has_applications, like the next.
    std::unique_ptr<BalancerReports> refusals_;
    FinishedRollout settled_;
    std::optional<std::vector<service::SnapshotMember>> remembered_;
    HttpRouter router_{loop_};
    bool moving_ = false;  ///< Leaving the cluster, to rejoin under a new address.
    bool stopping_ = false;
    bool leaving_ = false;  ///< Leaving the cluster for good.
    bool bad_configuration_ = false;
    bool renamed_ = false;
};

// Stops a backend. Its applications drain first; the supervisor and the clients of POST /v1/leave
// get reports of the progress.

/// Drains every application of `backend` and calls `then` once, perhaps before this returns.
/// `afterwards` is the time that the steps after the drain may take; the supervisor is asked to
/// wait for both. `progress` must outlive the drain.
void drain_before_leaving(Backend& backend, Duration afterwards, LeaveProgress& progress,
                          std::function<void()> then);

// The process of the node: its signals, first log line and exit status.

/// Runs until SIGTERM or SIGINT, announces that this node leaves the cluster, and exits with status
/// 0. Returns 1 if the node could not start, and 2 if its configuration is the reason. Standard
/// error then has the reason in one sentence.
[[nodiscard]] int run_daemon(Config config);

}  // namespace scrimp::app
