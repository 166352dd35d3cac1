#include "app/daemon/trim_schedule.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

using std::chrono::seconds;

constexpr Instant start{seconds{1000}};

TEST(TrimSchedule, wakes_an_idle_loop_only_after_a_large_job) {
    const TrimSchedule schedule(start, 9000);
    EXPECT_FALSE(schedule.awaits_pause(9000 + (1 << 20) - 1));
    EXPECT_TRUE(schedule.awaits_pause(9000 + (1 << 20)));
    EXPECT_TRUE(schedule.is_due(start + TrimSchedule::pause, /*has_paused=*/true));
}

TEST(TrimSchedule, interrupts_a_busy_loop_only_every_five_seconds) {
    const TrimSchedule schedule(start, 0);
    EXPECT_FALSE(schedule.is_due(start + seconds{4}, /*has_paused=*/false));
    EXPECT_TRUE(schedule.is_due(start + seconds{5}, /*has_paused=*/false));
}

}  // namespace
}  // namespace scrimp::app
