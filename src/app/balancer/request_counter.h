// Counts the proxy's running requests to the targets that a backend drains. It keeps a RequestWatch
// for each target, for as long as the backend's command keeps asking.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "app/balancer/connection_sweep.h"
#include "app/balancer/request_watch.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class RequestCounter {
  public:
    using Swept = std::function<void(const Result<SweepResult>&)>;
    /// Runs a sweep in the background. Only root can read the marks of Unix sockets.
    using Sweep = std::function<void(const ConnectionSweep&, Swept)>;

    /// `has_marks` is Generator::marks_long_lived.
    RequestCounter(bool has_marks, Sweep sweep) : has_marks_(has_marks), sweep_(std::move(sweep)) {}

    /// Fills in the counts of `report`. `ticket` identifies the backend's command.
    void count(Instant now, std::int64_t ticket, service::RotationReport& report);

  private:
    using Key = std::pair<std::int64_t, std::string>;  ///< The ticket and the target's address.
    struct Watched {
        RequestWatch watch;
        Instant asked_at{};
        Instant read_marks_at{};
    };

    [[nodiscard]] Result<RequestCounts> count_target(Instant now, const Key& key,
                                                     const service::DrainedTarget& target,
                                                     const std::set<std::uint32_t>& own_sockets);
    void read_marks(const Key& key);

    bool has_marks_;
    Sweep sweep_;
    std::map<Key, Watched> watched_;
};

}  // namespace scrimp::app
