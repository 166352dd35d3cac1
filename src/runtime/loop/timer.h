// Time on the event loop: the clock, a machine's timer, and a guard for callbacks that come late.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/time.h"

namespace scrimp::runtime {

// The only place that reads the clock. All other code gets the time as a parameter.

/// The kernel's monotonic clock as an Instant.
[[nodiscard]] inline Instant now() {
    return Instant(std::chrono::steady_clock::now().time_since_epoch());
}

/// The same moment as a time point for the event loop's timers.
[[nodiscard]] inline std::chrono::steady_clock::time_point steady(Instant instant) {
    return std::chrono::steady_clock::time_point(instant.time_since_epoch());
}

/// The wall clock, time since 1970, for what other hosts read. It may jump.
[[nodiscard]] inline std::chrono::microseconds unix_time() {
    return std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::system_clock::now().time_since_epoch());
}
[[nodiscard]] inline std::int64_t unix_seconds() {
    return std::chrono::duration_cast<std::chrono::seconds>(unix_time()).count();
}

/// The wall-clock time of `moment`. It is the same at each call unless the clock was set: the
/// offset between the clocks is kept, since measuring it each time would shift the result by a
/// second now and then.
[[nodiscard]] inline std::int64_t unix_seconds(Instant moment) {
    const auto measure = [] {
        return std::chrono::duration_cast<Duration>(
                   std::chrono::system_clock::now().time_since_epoch()) -
               now().time_since_epoch();
    };
    static Duration ahead = measure();  // The wall clock's offset from Instant's clock.
    const Duration measured = measure();
    if (std::chrono::abs(measured - ahead) > std::chrono::seconds{1}) ahead = measured;
    return std::chrono::floor<std::chrono::seconds>(moment.time_since_epoch() + ahead).count();
}

// The timer of a machine, armed with next_deadline() after every call of the machine.

/// After it is disarmed or destroyed it does not call, even if the deadline has passed. It must not
/// be destroyed from within `due`.
class DeadlineTimer {
  public:
    /// `due` is called on the loop, once for each armed deadline, at or after it.
    DeadlineTimer(boost::asio::io_context& loop, std::function<void(Instant)> due);

    /// Replaces the deadline; `never` disarms. An unchanged deadline costs nothing.
    void arm(Instant deadline);

  private:
    boost::asio::steady_timer timer_;
    std::function<void(Instant)> due_;
    Instant armed_ = never;
    /// Asio still runs the handler of a timer that has expired before it was cancelled. The handler
    /// checks this token and the armed deadline first.
    std::shared_ptr<char> alive_ = std::make_shared<char>();
};

// Guards callbacks that the event loop may run after their owner is destroyed: a wait that has
// completed calls back even if its socket or timer was closed since.

/// Declared as a member of the owner, which must be neither copied nor moved.
class Lifetime {
  public:
    Lifetime() = default;
    Lifetime(const Lifetime&) = delete;
    Lifetime& operator=(const Lifetime&) = delete;

    /// Wraps `call` so that it does nothing once the owner is destroyed.
    template <class Call>
    [[nodiscard]] auto guard(Call call) const {
        return [alive = std::weak_ptr(token_), call = std::move(call)](auto&&... arguments) {
            if (!alive.expired()) call(std::forward<decltype(arguments)>(arguments)...);
        };
    }

  private:
    std::shared_ptr<char> token_ = std::make_shared<char>();
};

}  // namespace scrimp::runtime
