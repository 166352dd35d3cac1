#include "admin/judgement/unready_containers.h"

#include <gtest/gtest.h>

#include "admin/judgement/judgement.h"
#include "admin/judgement/planned_rows_test.h"

namespace scrimp::admin {
namespace {

constexpr const char* fails_healthcheck = "Target.Container: shop fails its HEALTHCHECK";
constexpr const char* fails_both_checks = "Target.FailedHealthChecks: shop fails its HEALTHCHECK";

TEST(UnreadyContainer, is_still_served_if_it_or_another_backend_responds) {
    const service::Application shop{.name = service::Name::parse("shop").value(),
                                    .listen_port = 443,
                                    .application_port = 80,
                                    .domains = {}};
    std::vector<service::UpstreamStatus> statuses{
        {.application = &shop,
         .routed = &shop,
         .member_name = "b1",
         .condition = {service::Availability::Unhealthy, fails_healthcheck},
         .in_rotation = true}};
    const StillServed only_b1{{"b1", "shop"}};
    EXPECT_EQ(find_still_served(statuses), only_b1);
    statuses[0].in_rotation = false;
    EXPECT_TRUE(find_still_served(statuses).empty());
    statuses.push_back(
        {.application = &shop, .routed = &shop, .member_name = "b2", .in_rotation = true});
    EXPECT_EQ(find_still_served(statuses), only_b1);
    statuses[1].condition = {service::Availability::Unhealthy, fails_both_checks};
    EXPECT_TRUE(find_still_served(statuses).empty());
}

TEST(UnreadyContainer, degrades_the_site_on_a_backend_only_if_a_balancer_still_serves_it) {
    Situation situation{.is_known = true, .alive = 2, .balancers = 1};
    situation.own = {
        {.name = "shop", .state = service::Availability::Unhealthy, .reason = fails_healthcheck}};
    EXPECT_EQ(word_of(judge_rows(situation).sites.at(0)), "down");
    situation.still_served = {"shop"};
    EXPECT_EQ(headline_of(judge_rows(situation)), "1 of 1 site up, 1 of them degraded");
    situation.own[0].reason = service::reason::refused;
    EXPECT_EQ(word_of(judge_rows(situation).sites.at(0)), "down");
}

TEST(UnreadyContainer, degrades_the_site_on_a_balancer_while_it_responds) {
    const auto word_for = [](const char* reason, bool in_rotation) {
        RoutesView routes{.routes = {{.application = "shop"}}};
        routes.routes[0].upstreams = {{.member_name = "b1",
                                       .state = service::Availability::Unhealthy,
                                       .reason = reason,
                                       .in_rotation = in_rotation}};
        return word_of(judge_rows({.is_known = true, .alive = 2, .routes = &routes}).sites.at(0));
    };
    EXPECT_EQ(word_for(fails_healthcheck, true), "degraded");
    EXPECT_EQ(word_for(fails_healthcheck, false), "down");
    EXPECT_EQ(word_for(fails_both_checks, true), "down");
}

}  // namespace
}  // namespace scrimp::admin
