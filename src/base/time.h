// The type of all times. Its clock has no now(): the time is a parameter, from the runtime or the
// simulator, and code that asks the clock does not compile.
#pragma once

#include <chrono>
#include <cstdint>

namespace scrimp {

struct Clock {
    using duration = std::chrono::nanoseconds;
    using rep = duration::rep;
    using period = duration::period;
    using time_point = std::chrono::time_point<Clock, duration>;
    static constexpr bool is_steady = true;
    static time_point now() = delete;
};
using Instant = Clock::time_point;
using Duration = Clock::duration;

/// The deadline of a machine that waits only for events.
inline constexpr Instant never = Instant::max();

/// For times by the calendar, which are Unix seconds.
inline constexpr std::int64_t day_seconds = std::int64_t{24} * 3600;

}  // namespace scrimp
