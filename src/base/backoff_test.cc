#include "base/backoff.h"

#include <limits>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp {
namespace {

using std::chrono::seconds;

constexpr Backoff one_to_ten{seconds{1}, seconds{10}};

TEST(Backoff, doubles_from_the_shortest_pause_to_the_longest) {
    std::vector<Duration> pauses{one_to_ten.after(Duration::zero())};
    while (pauses.size() < 6) pauses.push_back(one_to_ten.after(pauses.back()));
    EXPECT_EQ(pauses, (std::vector<Duration>{seconds{1}, seconds{2}, seconds{4}, seconds{8},
                                             seconds{10}, seconds{10}}));
}

TEST(Backoff, gives_the_same_pauses_by_count) {
    Duration pause{};
    for (int times = 0; times < 8; ++times) {
        pause = one_to_ten.after(pause);
        EXPECT_EQ(one_to_ten.doubled(times), pause);
    }
}

TEST(Backoff, takes_any_count) {
    EXPECT_EQ(one_to_ten.doubled(-1), seconds{1});
    EXPECT_EQ(one_to_ten.doubled(std::numeric_limits<std::int64_t>::max()), seconds{10});
}

TEST(Backoff, never_exceeds_the_longest_pause_even_if_the_shortest_does) {
    constexpr Backoff crossed{seconds{10}, seconds{3}};
    EXPECT_EQ(crossed.after(Duration::zero()), seconds{3});
    EXPECT_EQ(crossed.doubled(0), seconds{3});
}

TEST(Backoff, jitter_takes_one_draw_and_less_than_half_of_the_pause) {
    Random random(7);
    Random twin(7);
    for (int i = 0; i < 100; ++i) {
        const Duration pause = with_jitter(seconds{8}, random);
        EXPECT_GT(pause, seconds{4});
        EXPECT_EQ(pause, seconds{8} - twin.below(Duration{seconds{4}}));
    }
}

}  // namespace
}  // namespace scrimp
