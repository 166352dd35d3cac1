// Observes the running proxy: whether it runs, and its requests.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "app/config/config.h"
#include "proxy/generator/traffic.h"
#include "runtime/drivers/traffic_driver.h"
#include "runtime/http/client.h"
#include "runtime/loop/timer.h"
#include "service/table/routing_table.h"

namespace scrimp::app {

// Asks the proxy for its generation every second. No backend sees these requests.

/// The loop must not run on after it is destroyed.
class ProxyPing {
  public:
    /// `answered` gets the generation. Nothing is asked if the proxy does not serve one.
    /// `changed` is called when a question has changed is_silent().
    ProxyPing(boost::asio::io_context& loop, const proxy::Generator& generator,
              const proxy::RolloutConfig& rollout, std::function<void(const std::string&)> answered,
              std::function<void()> changed);

    [[nodiscard]] bool is_silent() const { return is_silent_; }
    /// The proxy has just confirmed a configuration.
    void handle_confirmed() { is_silent_ = false; }

  private:
    void ask();

    boost::asio::io_context& loop_;
    std::uint16_t port_;
    std::function<void(const std::string&)> answered_;
    std::function<void()> changed_;
    std::unique_ptr<runtime::HttpGet> question_;
    bool failed_once_ = false;
    bool is_silent_ = false;
    runtime::DeadlineTimer timer_;
};

// Counts the requests that this balancer's proxy serves, if `traffic-metrics` is on.

/// The loop must not run on after it is destroyed.
class ProxyTraffic {
  public:
    /// A socket that cannot be made is logged; then there are no figures.
    ProxyTraffic(boost::asio::io_context& loop, const Config& config,
                 const proxy::RenderOptions& options, proxy::TrafficCounts::Observer observer);

    /// Call this before the proxy gets the table.
    void handle_table(const service::RoutingTable& table);
    /// Null: there are none.
    [[nodiscard]] const proxy::TrafficCounts* figures() const { return counts_.get(); }
    /// Returns the source of the proxy's reports of writes, or null if there are none.
    [[nodiscard]] const runtime::TrafficDriver* write_reports() const {
        return source_ && source_->reports_writes ? driver_.get() : nullptr;
    }
    void close();

  private:
    std::optional<proxy::TrafficSource> source_;
    std::unique_ptr<proxy::TrafficCounts> counts_;
    std::unique_ptr<runtime::TrafficDriver> driver_;
};

}  // namespace scrimp::app
