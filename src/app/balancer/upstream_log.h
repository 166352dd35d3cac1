// Logs when a backend announces that one of its applications is unhealthy, or healthy again, and
// why. It also logs each switch to or from a standby. The rollout logs its effect. Upstreams that
// the balancer itself finds down are logged by UpstreamMonitorDriver.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "runtime/host/log.h"
#include "service/application/conditions.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::app {

class UpstreamLog {
  public:
    /// `budget` must outlive this object. The loop must not run on after it is destroyed.
    UpstreamLog(boost::asio::io_context& loop, runtime::LineBudget& budget);

    /// Logs what differs from the statuses of the last call.
    void log_changes(const std::vector<service::UpstreamStatus>& statuses);

  private:
    /// Hashes of each upstream and its condition, sorted. A collision would only cost a log line.
    using Conditions = std::vector<std::pair<std::size_t, std::size_t>>;

    void log_conditions(const Conditions& before,
                        const std::vector<service::UpstreamStatus>& statuses);
    void log_failovers(const std::vector<service::UpstreamStatus>& statuses);

    runtime::LineBudget& budget_;
    runtime::RepeatedLines repeated_;  ///< About upstreams that change again and again.
    Conditions unwell_;
    std::set<std::string> on_standby_;  ///< Names of applications.
};

}  // namespace scrimp::app
