// Parses the durations and points in time that people type in a command.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"
#include "base/time.h"

namespace scrimp {

/// Fails for "6M", which means months to nginx and systemd, and minutes in our files.
[[nodiscard]] Result<void> check_time_unit(std::string_view typed);

/// Accepts a duration of up to 100 years: "10m", "7d", "1d12h" or "2 days". A negative span is an
/// error.
[[nodiscard]] Result<Duration> parse_time_span(std::string_view typed);

/// Returns the Unix second at which a period until `unix_now` begins. The text is a duration, a
/// date, a date with a time, or the Unix time of the access log. A time without an offset from UTC
/// is local time. A time in the future is an error.
[[nodiscard]] Result<std::int64_t> parse_since(std::string_view typed, std::int64_t unix_now);

}  // namespace scrimp
