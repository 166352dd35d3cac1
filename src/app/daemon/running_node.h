// The parts of a running node: makes them, and passes events between them.
//
//   AdvertisedAddress ─► our address ─► ClusterSession ─► member events ─► snapshot, balancer
//                                    ▲   └──► isolated? ─► seed::Keeper ─► join, publish
//   LiveConfig ─► what we serve, ────┘
//                 what we support ─► Balancer: Registry ─► RoutingTable ─► Rollout
//   the log ─► Events ─► clients that follow it
//
// The Lifecycle decides when the node joins, moves and stops. A new driver becomes a member of the
// group that it lives and dies with.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/api/ban_driver.h"
#include "app/api/evaluation_driver.h"
#include "app/api/exposure_driver.h"
#include "app/api/login_driver.h"
#include "app/api/notify_driver.h"
#include "app/api/offline_driver.h"
#include "app/api/options_driver.h"
#include "app/api/outage_driver.h"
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
#include "app/balancer/hold_gate_driver.h"
#include "app/cluster/advertised_address.h"
#include "app/cluster/seeding.h"
#include "app/cluster/session.h"
#include "app/cluster/used_names.h"
#include "app/config/config.h"
#include "app/config/reload.h"
#include "app/daemon/announcer.h"
#include "app/daemon/lifecycle.h"
#include "app/daemon/systemd_status.h"
#include "app/entrance/entrance_driver.h"
#include "app/https/acme_driver.h"
#include "app/https/site_certificates.h"
#include "app/monitor/history_driver.h"
#include "app/monitor/outside_prober.h"
#include "app/monitor/reach_driver.h"
#include "app/monitor/visit_driver.h"
#include "app/state/state_files.h"
#include "app/tunnel/tunnel_driver.h"
#include "providers/providers.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/log.h"

namespace scrimp::app {

class RunningNode {
  public:
    /// `config` and `lifecycle` must outlive the node. `run_actions` is called after each event
    /// that the node gives to `lifecycle`.
    RunningNode(boost::asio::io_context& loop, const Config& config, Lifecycle& lifecycle,
                std::function<void()> run_actions);

    /// The part of the start that fails only if the configuration is wrong.
    [[nodiscard]] Result<void> configure();
    /// Opens sockets and files, and begins to look for our address. Call after configure().
    [[nodiscard]] Result<void> start();
    void perform(LifecycleStep step);
    /// Makes a name for the next start, since the node at `holder` has ours.
    void rename(const Endpoint& holder);
    /// Removes the socket files: destructors do not run at exit.
    void close();

  private:
    using Members = std::vector<service::SnapshotMember>;

    /// Our membership in the cluster. A move replaces only the session.
    struct Cluster {
        std::unique_ptr<AdvertisedAddress> address;
        std::unique_ptr<providers::SeedStore> store;  ///< Null without providers.
        std::optional<Publisher> publisher;
        std::unique_ptr<runtime::GossipDriver> gossip;
        std::unique_ptr<TunnelDriver> tunnel;     ///< Null if this node has none.
        std::unique_ptr<ClusterSession> session;  ///< Null until the first join, like the next.
        std::unique_ptr<Seeding> seeding;
        PendingSyncs syncs;
        std::optional<Members> remembered;  ///< Until the next join.
    };
    /// What every node asks other members, and keeps about them.
    struct Peers {
        SurveyDriver survey;
        OfflineDriver offline;
        service::BalancerList balancers;
        runtime::PeerCalls calls;
        DecisionsFile decisions;
        std::unique_ptr<RecordsDriver> records{};
        std::unique_ptr<AcmeDriver> acme{};
        std::unique_ptr<OptionsDriver> options{};
        std::unique_ptr<BanDriver> bans{};
    };
    /// All null unless this node is a balancer.
    struct Balancing {
        std::unique_ptr<Balancer> balancer;
        std::unique_ptr<SiteCertificates> certificates;
        std::unique_ptr<BackendReports> reports;
        std::unique_ptr<DrainResponderDriver> drain_responder;
        std::unique_ptr<HoldGateDriver> hold_gate;
        std::unique_ptr<NotifyDriver> notifier;
        std::unique_ptr<EntranceDriver> entrance;  ///< Null if there is nothing to keep.
        std::unique_ptr<UsedNames> names;
        std::unique_ptr<ReachDriver> reach;
        std::unique_ptr<VisitDriver> visits;
        std::unique_ptr<HistoryDriver> history;
    };
    /// All null unless this node has applications.
    struct Serving {
        std::unique_ptr<Backend> backend;
        std::unique_ptr<BalancerReports> refusals;
        std::unique_ptr<DeploymentDriver> deployments;
        std::unique_ptr<OutageDriver> outages;  ///< Null on a balancer.
        std::unique_ptr<OutsideProber> prober;
    };
    struct Api {
        LeaveProgress leave_progress;
        FinishedRollout finished_rollout;
        HttpRouter router;
        std::unique_ptr<NotifySender> alerts{};
        std::unique_ptr<LoginDriver> logins{};
        std::unique_ptr<EvaluationDriver> evaluations{};
        std::unique_ptr<ExposureDriver> exposure{};
    };

    [[nodiscard]] ClusterSession* session() const { return cluster_.session.get(); }
    [[nodiscard]] Balancer* balancer() const { return balancing_.balancer.get(); }
    [[nodiscard]] RegistryDriver* routes() const {
        return balancer() == nullptr ? nullptr : &balancer()->routes();
    }
    [[nodiscard]] Deliveries* deliveries() const {
        return balancer() == nullptr ? nullptr : &balancer()->deliveries();
    }
    [[nodiscard]] Backend* backend() const { return serving_.backend.get(); }
    [[nodiscard]] TunnelDriver* tunnel() const { return cluster_.tunnel.get(); }
    [[nodiscard]] Publisher* publisher() {
        return cluster_.publisher ? &*cluster_.publisher : nullptr;
    }
    [[nodiscard]] const Endpoint& endpoint() const { return lifecycle_.address().endpoint; }
    [[nodiscard]] std::function<void(const std::string&, ByteView)> sender();

    // running_node.cc: the start, and the events between the parts.
    [[nodiscard]] Result<void> start_tunnel();
    [[nodiscard]] Result<void> start_balancer(const service::RoutingMemory& routing);
    void answer_invitations();
    [[nodiscard]] swim::MemberEvent as_routed(swim::MemberEvent event) const;
    void start_backend();
    void start_records();
    void record_files();
    void start_options(const service::RoutingMemory& routing);
    [[nodiscard]] service::RoutingMemory routing_to_remember() const;
    [[nodiscard]] Members members_to_remember();
    [[nodiscard]] std::string status() const;
    [[nodiscard]] Listeners listeners();
    void handle_drain(const service::DrainMessage& message);
    void handle_joined(const swim::JoinFinished& join);
    void handle_left();
    void apply(const Config& config);
    void announce();

    // node_steps.cc: the steps of the Lifecycle.
    void check_at_address();
    void join();
    void log_joining() const;
    void reload(const std::function<void()>& done);
    void hand_over();
    void drain();
    void finish();

    // node_api.cc: the HTTP routes.
    void open_api();
    /// Returns the balancers that have failed or left, except those that `force-leave` has removed.
    [[nodiscard]] std::vector<admin::OfflineRow> absent_balancers() const;
    void start_notifications(const AdminSources& sources);
    void start_monitoring(const AdminSources& sources);
    void start_visits();
    [[nodiscard]] AdminSources admin_sources();
    [[nodiscard]] NodeActions node_actions();
    void reload_and_report(const NodeActions::Told& report);

    boost::asio::io_context& loop_;
    const Config& config_;  ///< As it was at the start; live_ has the reloaded settings.
    Lifecycle& lifecycle_;
    std::function<void()> run_actions_;
    Events events_{loop_};  ///< Records the log from its first line on.
    runtime::LineBudget budget_;
    runtime::FileThread files_;  ///< Of the state directory.
    SnapshotFile snapshot_;
    SystemdStatus status_;
    MemberEvents members_;
    LiveConfig live_;
    Announcer announcer_{config_};
    Cluster cluster_;
    Peers peers_;
    Balancing balancing_;
    Serving serving_;
    Api api_{LeaveProgress(loop_), {}, HttpRouter(loop_)};
};

}  // namespace scrimp::app
