#include "admin/judgement/balancer_watch.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

using namespace std::chrono_literals;

const OfflineRow absent_lb2{.name = "lb2", .peers_before = 1};

TEST(BalancerWatch, reports_a_balancer_that_stays_away_for_the_whole_delay) {
    BalancerWatch watch;
    const Instant start = Instant{} + 1h;
    EXPECT_TRUE(watch.update(start, 5min, {}, {absent_lb2}).empty());
    EXPECT_FALSE(watch.update(start + 2min, 5min, {"lb2"}, {}).at(0).is_bad);
    EXPECT_TRUE(watch.update(start + 3min, 5min, {}, {absent_lb2}).empty());
    EXPECT_TRUE(watch.update(start + 7min, 5min, {}, {absent_lb2}).empty());
    const Alert down = watch.update(start + 8min, 5min, {}, {absent_lb2}).at(0);
    const Alert up = watch.update(start + 9min, 5min, {"lb2"}, {}).at(0);
    EXPECT_TRUE(down.is_bad);
    EXPECT_EQ(down.code, "machine-offline");
    EXPECT_EQ(up.key, down.key);
    EXPECT_FALSE(up.is_bad);
}

TEST(BalancerWatch, does_not_report_a_balancer_that_was_replaced) {
    BalancerWatch watch;
    EXPECT_TRUE(watch.update(Instant{}, 5min, {}, {absent_lb2}).empty());
    const std::vector<Alert> alerts = watch.update(Instant{} + 1h, 5min, {"lb3"}, {absent_lb2});
    ASSERT_EQ(alerts.size(), 1U);
    EXPECT_FALSE(alerts[0].is_bad);
}

}  // namespace
}  // namespace scrimp::admin
