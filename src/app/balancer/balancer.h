// Creates the parts of a load balancer, and passes events between them.
//
//   cluster ─► RegistryDriver ─► table ─► ProxyDriver ─► proxy
//                                          │       ▲
//                        commands ◄─ Deliveries   Generations ◄─ rollbacks
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/balancer/ban_keeper.h"
#include "app/balancer/connection_limit_watch.h"
#include "app/balancer/deliveries.h"
#include "app/balancer/folder_access_watch.h"
#include "app/balancer/folder_watch.h"
#include "app/balancer/generations.h"
#include "app/balancer/lockout_driver.h"
#include "app/balancer/log_relay.h"
#include "app/balancer/opening_log.h"
#include "app/balancer/php_watch.h"
#include "app/balancer/proxy_driver.h"
#include "app/balancer/registry_driver.h"
#include "app/balancer/request_log.h"
#include "app/balancer/router_watch.h"
#include "app/balancer/running_requests.h"
#include "app/cluster/session.h"

namespace scrimp::app {

using service::first_table_settle;
using service::remembered_table_settle;

/// The loop must not run on after the balancer is destroyed.
class Balancer {
  public:
    struct Listeners {
        /// The registry or a delivery may have changed.
        std::function<void()> moved = [] {};
        /// The served table or the certificates may have changed.
        std::function<void()> sites_changed = [] {};
        proxy::TrafficCounts::Observer requests = [](const auto&, const auto&) {};
    };

    /// Fails if the target cannot be read. `files` writes into the state directory, and must
    /// outlive the balancer, as must `budget`. See Registry::restore() for the other arguments.
    [[nodiscard]] static Result<std::unique_ptr<Balancer>> open(
        boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
        const std::optional<std::vector<service::SnapshotMember>>& remembered,
        runtime::LineBudget& budget, const service::RoutingMemory& routing = {},
        std::int64_t known_at = 0);

    [[nodiscard]] Listeners& listeners() { return listeners_; }
    /// Call before the loop runs. The baseline remembers facts about the served folders.
    void use_baseline(admin::Baseline& baseline, const std::function<void()>& changed);
    /// Applies the settings that can change while the node runs.
    void apply(const Config& config);
    /// Call when a delivery may have changed for a reason outside the balancer.
    void handle_moved();
    /// Starts no new rollout, and calls `then` when the present one has ended.
    void stop(std::function<void()> then);

    [[nodiscard]] const service::Registry& registry() const { return routes_.registry(); }
    [[nodiscard]] RegistryDriver& routes() { return routes_; }
    [[nodiscard]] BanKeeper& bans() { return bans_; }
    [[nodiscard]] ProxyDriver& proxy() { return proxy_; }
    [[nodiscard]] Deliveries& deliveries() { return deliveries_; }
    [[nodiscard]] LockoutDriver& lockouts() { return lockouts_; }
    [[nodiscard]] Generations& generations() { return generations_; }
    [[nodiscard]] RequestLog& request_log() { return request_log_; }
    [[nodiscard]] RouterWatch& router_watch() { return router_watch_; }
    [[nodiscard]] const LogRelay& log_relay() const { return log_relay_; }
    [[nodiscard]] const OpeningLog& openings() const { return openings_; }
    [[nodiscard]] const ConnectionLimitWatch& connection_limit() const { return connection_limit_; }
    /// Returns null if the proxy's requests are not counted.
    [[nodiscard]] const proxy::TrafficCounts* traffic() const { return traffic_.figures(); }
    /// Returns the problems of all parts, except for ConnectionLimitWatch::reached_by_proxy().
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    Balancer(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
             runtime::LineBudget& budget, const proxy::RolloutConfig& rollout,
             const FoundConfigs& found, const FindReaders& readers,
             std::unique_ptr<ConfigHistory> history, service::BalancerStart start);

    [[nodiscard]] RegistryDriver::Hooks registry_hooks();
    [[nodiscard]] ProxyDriver::Hooks proxy_hooks();

    Listeners listeners_;
    std::unique_ptr<ConfigHistory> history_;
    OpeningLog openings_;
    RequestLog request_log_;
    LogRelay log_relay_;
    LockoutDriver lockouts_;
    RegistryDriver routes_;
    BanKeeper bans_;
    ProxyDriver proxy_;
    Deliveries deliveries_;
    Generations generations_;
    ConnectionLimitWatch connection_limit_;
    FolderWatch folders_;
    FolderAccessWatch folder_access_;
    PhpWatch php_;
    ProxyTraffic traffic_;
    RunningRequests running_requests_;
    RouterWatch router_watch_{registry(), request_log_};
};

}  // namespace scrimp::app
