// Drives service::Outliers: gives it the upstreams and their requests, runs its probes as health
// checks, and hands its findings to the Registry.
//
// A probe omits its GET if the target never responds to one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "runtime/drivers/health_driver.h"
#include "runtime/loop/timer.h"
#include "service/upstreams/outliers.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class OutlierDriver {
  public:
    /// `registry` must outlive the driver. `changed` is called after it got findings.
    OutlierDriver(boost::asio::io_context& loop, service::Registry& registry, std::string ca_file,
                  std::function<void()> changed);

    /// May change the registry, and so invalidate `statuses`.
    void set_upstreams(const std::vector<service::UpstreamStatus>& statuses);
    void set_ejection(bool is_on);
    /// See admin::VisitWatch::ignores_get().
    void set_ignores_get(std::function<bool(const service::InstanceKey&)> ignores_get) {
        ignores_get_ = std::move(ignores_get);
    }
    void handle_requests(const service::InstanceKey& instance,
                         const service::RequestOutcomes& outcomes);

  private:
    void run_step(std::uint64_t id, const service::ProbeUpstream& probe, service::ProbeStep step);
    [[nodiscard]] bool accepts_request(const service::InstanceKey& instance) const;
    void probe_overloaded();
    void run_actions();

    boost::asio::io_context& loop_;
    service::Registry& registry_;
    std::string ca_file_;
    std::function<void()> changed_;
    std::function<bool(const service::InstanceKey&)> ignores_get_;
    service::Outliers outliers_;
    service::OutlierFindings handed_;
    std::map<std::uint64_t, std::unique_ptr<runtime::CheckRun>> runs_;
    std::uint64_t last_id_ = 0;
    std::vector<service::ProbeUpstream> overloaded_;
    std::map<service::InstanceKey, runtime::CheckRun> overload_runs_;
    runtime::DeadlineTimer overload_timer_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
