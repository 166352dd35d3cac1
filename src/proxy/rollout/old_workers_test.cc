#include "proxy/rollout/old_workers.h"

#include <gtest/gtest.h>

namespace scrimp::proxy::rollout {
namespace {

/// A machine with 1,000 MB, on which a generation needs 5 MB.
OldWorkers overdue_workers(std::uint32_t count, std::uint64_t used_mb, std::uint64_t free_mb) {
    return {.generations = 1,
            .workers = 2,
            .overdue_workers = count,
            .used_bytes = used_mb << 20,
            .machine_bytes = 1000 << 20,
            .generation_bytes = 5 << 20,
            .free_bytes = free_mb << 20};
}

TEST(OverdueWorkers, stay_below_a_tenth_of_the_memory_unless_a_reload_needs_it) {
    EXPECT_FALSE(must_end_overdue(overdue_workers(20, 99, 500)));
    EXPECT_TRUE(must_end_overdue(overdue_workers(20, 100, 500)));
    EXPECT_TRUE(must_end_overdue(overdue_workers(20, 99, 20)));
    EXPECT_FALSE(must_end_overdue(overdue_workers(0, 300, 20)));
}

TEST(OverdueWorkers, of_a_whole_week_delay_no_change) {
    EXPECT_FALSE(must_wait_for(overdue_workers(140, 99, 500), {}, {}, {}));
}

}  // namespace
}  // namespace scrimp::proxy::rollout
