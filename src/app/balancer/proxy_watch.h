// Observes the running proxy: its requests, and connections that outlive a reload.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "app/config/config.h"
#include "proxy/generator/traffic.h"
#include "runtime/drivers/traffic_driver.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"
#include "service/routing/routing_table.h"

namespace scrimp::app {

// Counts the requests that this balancer's proxy serves, if `traffic-metrics` is on.

/// The loop must not run on after it is destroyed.
class ProxyTraffic {
  public:
    /// A socket that cannot be made is logged; then there are no figures.
    ProxyTraffic(boost::asio::io_context& loop, const Config& config,
                 const proxy::RenderOptions& options);

    /// Call this before the proxy gets the table.
    void handle_table(const service::RoutingTable& table);
    /// Null: there are none.
    [[nodiscard]] const proxy::TrafficCounts* figures() const { return counts_.get(); }
    void close();

  private:
    std::optional<proxy::TrafficSource> source_;
    std::unique_ptr<proxy::TrafficCounts> counts_;
    std::unique_ptr<runtime::TrafficDriver> driver_;
};

// Looks at what a reload of the proxy does to connections that were open then, and warns before
// they are ended (app/proxy_check/nginx_workers.h).

/// The loop must not run on after this object is destroyed.
class ReloadWatch {
  public:
    /// Ordinary requests have ended by then. Also the interval of looks while some have not.
    static constexpr Duration look_after = std::chrono::seconds{5};
    /// The warning is not logged for each reload.
    static constexpr Duration told_again_after = std::chrono::hours{1};

    /// `look` returns the warning, or an empty string; it runs in the thread of `files`. Null: no
    /// reload is looked at.
    ReloadWatch(boost::asio::io_context& loop, runtime::FileThread& files,
                std::function<std::string()> look);

    void handle_reload();
    /// The present warning; empty if there is none.
    [[nodiscard]] const std::string& warning() const { return warning_; }

  private:
    void check_connections();
    void take(std::string warning);

    runtime::FileThread& files_;
    std::function<std::string()> look_;
    std::string warning_;
    Instant told_until_{};
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
