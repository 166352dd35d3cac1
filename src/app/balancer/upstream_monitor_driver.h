// Drives an UpstreamMonitor, which stands between the cluster's member events and the Registry.
//
//   member events, doubts ─► UpstreamMonitor ─► ports to probe ─► PortProber ─► UpstreamMonitor
//                              └────► events and upstream states for the Registry
//
// Connections to a silent upstream are closed once the proxy serves a table without it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include <boost/asio/io_context.hpp>

#include "app/balancer/hung_upstreams.h"
#include "app/balancer/stale_connections.h"
#include "base/endpoint.h"
#include "runtime/drivers/port_prober.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/routing/registry.h"
#include "service/table/routing_table.h"
#include "service/upstreams/upstream_history.h"
#include "service/upstreams/upstream_monitor.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class UpstreamMonitorDriver {
  public:
    /// `registry` and `budget` must outlive the driver. `budget` limits log lines that peers
    /// provoke. `told` is called whenever the registry may have changed.
    UpstreamMonitorDriver(boost::asio::io_context& loop,
                          const service::UpstreamMonitorConfig& config, service::Registry& registry,
                          runtime::LineBudget& budget, std::function<void()> told,
                          StaleConnections::Disconnect disconnect);

    void handle_event(const swim::MemberEvent& event);
    /// This node, or a member that asked it, got no answer from the member's agent. That is no
    /// suspicion yet.
    void handle_doubt(const std::string& member_name);
    void handle_blackout();
    void set_config(const service::UpstreamMonitorConfig& config);
    /// Call after Registry::handle_forgotten.
    void handle_forgotten();
    /// See UpstreamMonitor::keeps_offline.
    [[nodiscard]] bool keeps_offline(const std::string& shown_name) const {
        return monitor_.keeps_offline(shown_name);
    }
    /// Takes RoutingPlan::upstreams.
    void set_upstreams(const std::vector<service::UpstreamStatus>& statuses);
    /// The proxy is about to get this table.
    void handle_table(const service::RoutingTable& table) {
        stale_connections_.handle_table(table);
    }
    /// The proxy serves this table now.
    void handle_served(std::uint64_t revision) { stale_connections_.handle_served(revision); }
    /// Number of unreachable upstreams that stay in rotation because too many would be removed at
    /// once.
    [[nodiscard]] std::size_t guarded() const { return monitor_.guarded(); }

  private:
    void run_actions();
    void perform(const service::UpstreamMonitorAction& action);
    void handle_forward(Instant now, const service::PassEvent& forward);
    void handle_missing(Instant now, const service::UpstreamDown& missing);
    void handle_back(Instant now, const service::UpstreamUp& back);
    void report(const service::UpstreamDown& missing);
    /// Returns "shop on b1". The endpoint may be a port in the tunnel, which users never typed.
    [[nodiscard]] std::string upstream_name(const std::string& member,
                                            const Endpoint& endpoint) const;

    service::Registry& registry_;
    runtime::LineBudget& budget_;
    std::function<void()> told_;
    service::UpstreamMonitor monitor_;
    runtime::PortProber prober_;
    StaleConnections stale_connections_;
    HungUpstreams hung_;
    std::map<Endpoint, Instant> suspects_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
