#include "text/time_span.h"

#include <cstdlib>

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(TimeSpan, accepts_days) {
    for (const char* typed :
         {"36h", "1.5d", "1d12h", "1D 12H", "1 day 720m", "1.5 days", "36 hours", "36\u00a0h"})
        EXPECT_EQ(parse_time_span(typed).value(), std::chrono::hours{36}) << typed;
    for (const char* typed : {"", "d", "-1d", "-2h", "7", "99999999d", "1dx"})
        EXPECT_FALSE(parse_time_span(typed)) << typed;
}

TEST(TimeSpan, does_not_guess_between_minutes_and_months) {
    for (const char* typed : {"6M", "6 M", "1.5M"})
        EXPECT_NE(parse_time_span(typed).error().message.find("ambiguous"), std::string::npos);
    for (const char* typed : {"6m", "6 MIN", "PT6M", "0H6M"})
        EXPECT_EQ(parse_time_span(typed).value(), std::chrono::minutes{6}) << typed;
    for (const char* typed : {"6mo", "6 months"})
        EXPECT_EQ(parse_time_span(typed).value(), std::chrono::days{180}) << typed;
    EXPECT_EQ(parse_time_span("1 year").value(), std::chrono::days{365});
}

TEST(Since, accepts_the_timestamps_of_logs) {
    constexpr std::int64_t then = 1'700'000'000;
    constexpr std::int64_t now = then + 86'400;
    for (const char* typed :
         {"1d", "24 hours ago", "2023-11-14T22:13:20Z", "2023-11-14T22:13:20.123Z",
          "1700000000.512", "1700000000", "2023-11-14T23:13:20+01:00", "2023-11-14 22:13:20 UTC"})
        EXPECT_EQ(parse_since(typed, now).value_or(0), then) << typed;
    // These are in local time.
    const std::int64_t midnight = parse_since("2023-11-14", now).value();
    EXPECT_LE(std::abs(midnight - 1'699'920'000), 14 * 3600);
    for (const char* typed : {"2023-11-14 08:30", "2023-11-14T08:30:00", "2023/11/14 08:30:00"})
        EXPECT_EQ(parse_since(typed, now).value_or(0), midnight + 30'600) << typed;
    for (const char* typed : {"", "7", "6M", "2023-02-30", "14.11.2023", "01/02/2023", "23-11-14",
                              "2023-11-14 25:00", "2023-11-14x", "2024-01-01", "1700000000512"})
        EXPECT_FALSE(parse_since(typed, now)) << typed;
}

}  // namespace
}  // namespace scrimp
