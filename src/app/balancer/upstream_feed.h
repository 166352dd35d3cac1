// Computes Registry::statuses() after a change, once for all that follow the upstreams.
//
// Cost: a millisecond for a thousand upstreams, at most five times a second.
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
    /// The statuses refer to the registry's table: they are valid until the registry is changed.
    using Listener = std::function<void(const std::vector<service::UpstreamStatus>&)>;

    /// `registry` must outlive this object.
    UpstreamFeed(boost::asio::io_context& loop, const service::Registry& registry,
                 Listener listener)
        : timer_(loop, [this, &registry, listener = std::move(listener)](Instant now) {
              earliest_ = now + pause;
              listener(registry.statuses());
          }) {}

    /// The registry may have changed. The listener is called from the loop, as soon as allowed.
    void touch() { timer_.arm(earliest_); }

  private:
    static constexpr Duration pause = std::chrono::milliseconds{200};

    Instant earliest_ = runtime::now();
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
