#include "service/health/restarts.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

class RestartsTest : public testing::Test {
  protected:
    void SetUp() override { restarts.begin("shop", std::chrono::seconds{30}); }
    bool is_marked(Availability state, const char* name = "shop") {
        const Conditions conditions{{Name::parse(name).value(), {state, ""}}};
        restarts.handle_conditions(conditions);
        return is_deploying(restarts.marked(conditions).front().condition);
    }

    Restarts restarts;
};

TEST_F(RestartsTest, marks_the_application_from_the_drain_through_failed_checks) {
    EXPECT_TRUE(is_marked(Availability::Draining));
    EXPECT_TRUE(is_marked(Availability::Initial));
    EXPECT_TRUE(is_marked(Availability::Unhealthy));
    EXPECT_FALSE(is_marked(Availability::Maintenance));
    EXPECT_FALSE(is_marked(Availability::Draining, "blog"));
}

TEST_F(RestartsTest, keeps_the_mark_after_the_deployment_only_until_the_check_has_a_result) {
    restarts.end("shop");
    EXPECT_TRUE(is_marked(Availability::Initial));
    EXPECT_FALSE(is_marked(Availability::Unhealthy));
    EXPECT_FALSE(is_marked(Availability::Initial));
}

}  // namespace
}  // namespace scrimp::service
