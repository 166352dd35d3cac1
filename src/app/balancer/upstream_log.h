// Logs when a backend announces that one of its applications is unhealthy, or healthy again, and
// why. The rollout logs its effect. Upstreams that the balancer itself finds down are logged by
// UpstreamMonitorDriver.
//
// Cost: one pass over the registry's upstreams, a millisecond for a thousand of them. It runs at
// most once per upstream_news_pause, and only after a change.
#pragma once

#include <map>
#include <string>
#include <tuple>

#include <boost/asio/io_context.hpp>

#include "base/time.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/application/conditions.h"
#include "service/routing/registry.h"

namespace scrimp::app {

/// The shortest time between two passes.
inline constexpr Duration upstream_news_pause = std::chrono::seconds{1};

class UpstreamLog {
  public:
    /// `registry` and `budget` must outlive this object. The loop must not run on after it is
    /// destroyed.
    UpstreamLog(boost::asio::io_context& loop, const service::Registry& registry,
                runtime::LineBudget& budget);

    /// The registry may have changed.
    void touch();

  private:
    /// Application, member, endpoint.
    using Key = std::tuple<std::string, std::string, Endpoint>;
    using Conditions = std::map<Key, service::Condition>;

    void log_changes();
    void log_conditions(const Conditions& before,
                        const std::vector<service::UpstreamStatus>& statuses);

    const service::Registry& registry_;
    runtime::LineBudget& budget_;
    runtime::RepeatedLines repeated_;  ///< About upstreams that change again and again.
    Conditions unwell_;
    Instant looked_at_ = Instant::min();
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
