#include "app/https/recheck_schedule.h"

#include <map>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(RecheckSchedule, checks_up_to_100_certificates_every_ten_minutes) {
    for (const bool is_first : {true, false}) {
        EXPECT_EQ(recheck_delay(0, 1, is_first), std::chrono::minutes{10});
        EXPECT_EQ(recheck_delay(99, 100, is_first), std::chrono::minutes{10});
    }
}

TEST(RecheckSchedule, checks_more_certificates_in_turns_without_skipping_any) {
    constexpr Duration period = std::chrono::minutes{600};
    for (const auto& [count, checks_each] : {std::pair{101U, 30}, {250U, 20}, {1000U, 6}}) {
        std::map<Duration, std::size_t> handshakes;
        for (std::size_t position = 0; position < count; ++position) {
            int checks = 0;
            for (Duration at = recheck_delay(position, count, true); at <= period;
                 at += recheck_delay(position, count, false)) {
                ++handshakes[at];
                ++checks;
            }
            EXPECT_EQ(checks, checks_each) << position << " of " << count;
        }
        for (const auto& [at, at_once] : handshakes) EXPECT_LE(at_once, 100U) << count;
    }
}

}  // namespace
}  // namespace scrimp::app
