// Passes the upstreams of the latest plan to a listener, at most five times a second.
#pragma once

#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "runtime/loop/timer.h"
#include "service/routing/registry.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class UpstreamFeed {
  public:
    using Listener = std::function<void(const std::vector<service::UpstreamStatus>&)>;

    /// `registry` must outlive this object.
    UpstreamFeed(boost::asio::io_context& loop, const service::Registry& registry,
                 Listener listener)
        : timer_(loop, [this, &registry, listener = std::move(listener)](Instant now) {
              earliest_ = now + pause;
              const auto plan = registry.shared_plan();  // A listener may change the registry.
              listener(plan->upstreams);
          }) {}

    /// The registry may have changed. The listener is called from the loop, as soon as allowed.
    void touch() { timer_.arm(earliest_); }

  private:
    static constexpr Duration pause = std::chrono::milliseconds{200};

    Instant earliest_ = runtime::now();
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
