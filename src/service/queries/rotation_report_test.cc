#include "service/queries/rotation_report.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

class TurnOfDeployment : public testing::Test {
  protected:
    void add_backend(Availability state) {
        const std::string number = std::to_string(statuses.size() + 1);
        const Endpoint endpoint = parse_ip("10.0.0." + number, 8080).value();
        statuses.push_back(
            {&route.application, &route.application, "b" + number, endpoint, {state, ""}});
        if (state == Availability::Healthy) route.upstreams.push_back({"b" + number, endpoint});
    }
    Turn ask(const std::string& member) {
        return turns
            .report(now, {statuses, {&route, 1}, is_proxy_silent, Instant{}}, member,
                    {"shop", TurnWish::Take, 1})
            .turn;
    }

    Route route{{.name = Name::parse("shop").value(),
                 .listen_port = 443,
                 .application_port = 8080,
                 .domains = {Domain::parse("shop.example").value()}},
                {}};
    std::vector<UpstreamStatus> statuses;
    Instant now = Instant{} + 1h;
    bool is_proxy_silent = false;
    Turns turns;
};

TEST_F(TurnOfDeployment, goes_to_one_backend_at_a_time) {
    add_backend(Availability::Healthy);
    add_backend(Availability::Healthy);
    EXPECT_TRUE(ask("b1").is_granted);
    EXPECT_FALSE(ask("b2").is_granted);
    EXPECT_EQ(ask("b2").holder, "b1");
    now += turn_lease;
    EXPECT_TRUE(ask("b2").is_granted);
}

TEST_F(TurnOfDeployment, is_denied_to_the_last_of_several_backends_that_serves) {
    add_backend(Availability::Healthy);
    add_backend(Availability::Unhealthy);
    EXPECT_FALSE(ask("b1").is_granted);
    is_proxy_silent = true;
    EXPECT_TRUE(ask("b1").is_granted) << "this balancer has no visitors to lose";
}

TEST_F(TurnOfDeployment, does_not_wait_for_the_local_application_of_another_balancer) {
    add_backend(Availability::Healthy);
    add_backend(Availability::Unhealthy);
    statuses.back().since = now;
    const auto report = [this] {
        return report_applications(now, statuses, {&route, 1}, "b1", "shop").front();
    };
    EXPECT_EQ(report().starting, "b2");
    statuses.back().condition.reason = reason::local;
    EXPECT_EQ(report().starting, "");
    EXPECT_TRUE(report().other_machines.contains("b2"));
    EXPECT_TRUE(ask("b1").is_granted);
}

TEST_F(TurnOfDeployment, counts_the_connections_to_a_backend_whose_requests_are_held) {
    add_backend(Availability::Healthy);
    route.is_held = true;
    const ApplicationReport report =
        turns
            .report(now, {statuses, {&route, 1}, false, Instant{}, true}, "b1",
                    {"shop", TurnWish::Keep, 1})
            .applications.front();
    EXPECT_TRUE(report.can_hold);
    EXPECT_FALSE(report.gets_traffic);
    ASSERT_EQ(report.targets.size(), 1U);
    EXPECT_EQ(report.targets.front().address, "10.0.0.1:8080");
    EXPECT_FALSE(report.targets.front().is_shared);
}

TEST_F(TurnOfDeployment, knows_that_another_site_still_uses_a_drained_target) {
    add_backend(Availability::Draining);
    Route other{route.application, {{"b2", statuses.front().endpoint}}};
    other.application.name = Name::parse("blog").value();
    const auto reports = report_applications(now, statuses, {&other, 1}, "b1", "");
    ASSERT_EQ(reports.front().targets.size(), 1U);
    EXPECT_TRUE(reports.front().targets.front().is_shared);
}

TEST_F(TurnOfDeployment, is_denied_right_after_the_balancer_has_joined) {
    add_backend(Availability::Healthy);
    now = Instant{} + 1s;
    EXPECT_FALSE(ask("b1").is_granted);
    now += 1s;
    EXPECT_TRUE(ask("b1").is_granted);
}

}  // namespace
}  // namespace scrimp::service
