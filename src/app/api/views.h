// Builds the views of admin/views/ from the present state of the node's parts.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "admin/judgement/judgement.h"
#include "admin/judgement/notifier.h"
#include "admin/views/applications.h"
#include "admin/views/event_log.h"
#include "admin/views/site_rows.h"
#include "admin/views/status.h"
#include "app/api/records_driver.h"
#include "app/backend/backend.h"
#include "app/backend/balancer_reports.h"
#include "app/balancer/balancer.h"
#include "app/cluster/seeding.h"
#include "app/cluster/session.h"
#include "app/config/reload.h"
#include "app/entrance/entrance_driver.h"
#include "app/https/site_certificates.h"
#include "service/application/metadata.h"

namespace scrimp::app {

class TunnelDriver;

/// The applications that the latest finished rollout left out. While a retry is under way the
/// rollout itself does not know them, and they would seem to be served.
class FinishedRollout {
  public:
    /// Call after each change of the rollout.
    void handle_moved(const proxy::RolloutView& rollout);
    /// `rollout`, with the applications that are left out.
    [[nodiscard]] proxy::RolloutView applied_to(proxy::RolloutView rollout) const;

  private:
    std::vector<proxy::LeftOut> left_out_;
    std::uint64_t ended_ = 0;  ///< Finished rollouts.
};

/// The functions are called each time a view is made.
struct AdminSources {
    /// Returns null while this node is in no cluster.
    std::function<const ClusterSession*()> session;
    Balancer* balancer;              ///< Null on a backend.
    SiteCertificates* certificates;  ///< Null on a backend.
    const Backend* backend;          ///< Null on a balancer.
    const LiveConfig& live;
    std::function<std::string()> address;  ///< The advertised address; empty if not known yet.
    const Publisher* publisher;            ///< Null if this node publishes no seeds.
    std::function<bool()> stopping;
    std::function<Problem()> address_problem;  ///< See AdvertisedAddress::problem().
    std::function<Problem()> disk_problem;     ///< Of the state directory's disk.
    std::function<std::vector<admin::OfflineRow>()> offline;
    /// Why the latest search for the cluster failed; may be empty.
    std::function<std::string()> search_fault;
    std::function<std::vector<std::string>()> skipped_seeds;  ///< See SeedStore::skipped.
    const BalancerReports* refusals;  ///< Null if this node has no applications.
    const admin::EventLog& events;
    std::function<std::vector<service::OpenLogin>()> open_logins;  ///< See LoginDriver::open().
    const FinishedRollout& settled;
    const EntranceDriver* entrance = nullptr;  ///< Null if this node keeps none.
    std::vector<std::string> damaged_files{};  ///< As find_damaged_files() found them at the start.
    const TunnelDriver* tunnel = nullptr;      ///< Null if this node has none.
    const RecordsDriver* records = nullptr;
    std::function<std::vector<admin::Barrier>()> barriers = [] {
        return std::vector<admin::Barrier>();
    };
    admin::EvidenceSource evidence = [](const auto&) { return admin::VisitorEvidence(); };
    /// Call with an application's name when its owner tests it. See VisitDriver::resume().
    std::function<void(const std::string&)> resume_visits = [](const auto&) {};
    std::function<Problem()> alert_problem = [] { return Problem(); };
    /// See VersionWatch::problems().
    std::function<std::vector<Problem>()> outdated_nodes = [] { return std::vector<Problem>(); };
    /// See ExposureDriver::problems().
    std::function<std::vector<Problem>()> open_ports = [] { return std::vector<Problem>(); };
    std::function<std::vector<admin::Alert>()> open_port_alerts = [] {
        return std::vector<admin::Alert>();
    };
};

/// For how long a peer is told whose packets cannot be read. A node that wants to join tries every
/// few seconds. After this time without a packet, it has given up or its configuration has been
/// corrected.
inline constexpr Duration unreadable_keep = std::chrono::minutes{1};

using admin::route_row;
using admin::served_rows;

/// Caches what each member announces for as long as the announcement stays the same. Decoding takes
/// 20 microseconds a member. With thousands of members, doing that for every view would delay
/// gossip.
class MemberReadings {
  public:
    struct Reading {
        service::Role role = service::Role::Unknown;
        std::size_t applications = 0;
    };
    /// In the order of `members`. Readings of other members are dropped.
    [[nodiscard]] std::vector<Reading> of(std::span<const swim::Member> members);

  private:
    std::map<std::shared_ptr<const swim::Profile>, Reading> known_;
};

/// Makes the views of one node. What the sources refer to must outlive them.
class NodeViews {
  public:
    explicit NodeViews(AdminSources sources);

    [[nodiscard]] admin::MembersView members();
    /// Empty on a backend.
    [[nodiscard]] admin::RoutesView routes() const;
    [[nodiscard]] admin::UpstreamRow upstream_row(const service::UpstreamStatus& status) const;
    [[nodiscard]] admin::StatusView status() const { return status(routes()); }
    /// The same, for callers that have the routes already: with thousands of routes they cost the
    /// most.
    [[nodiscard]] admin::StatusView status(const admin::RoutesView& routes) const;
    [[nodiscard]] admin::ApplicationsView applications() const;
    /// Its cost does not depend on the number of routes, since anybody may ask for it.
    [[nodiscard]] admin::ReadinessView readiness() const;
    [[nodiscard]] bool routes_anything() const { return sources_.balancer != nullptr; }
    /// Null on a backend.
    [[nodiscard]] const service::RoutingTable* routing_table() const;
    /// The applications of a backend. Empty on a balancer, whose routes have them.
    [[nodiscard]] std::vector<admin::OwnApplication> own_applications() const;

  private:
    /// The rows list the guards in `served`, or the announced guards if it is null.
    [[nodiscard]] admin::RoutesView route_rows(const service::RoutingTable* served) const;
    [[nodiscard]] admin::Judgement judged(const admin::RoutesView& routes,
                                          const admin::StatusView& status) const;
    [[nodiscard]] Problem unreadable_packets() const;

    AdminSources sources_;
    std::int64_t started_;
    MemberReadings readings_;
};

/// See admin::closed_rows().
[[nodiscard]] std::vector<admin::ClosedRow> closed_rows(const Balancer& balancer,
                                                        const std::vector<proxy::LeftOut>& left_out,
                                                        const std::vector<admin::RouteRow>& routes,
                                                        std::uint16_t http_port);

}  // namespace scrimp::app
