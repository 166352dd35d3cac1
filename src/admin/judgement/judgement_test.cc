#include "admin/judgement/judgement.h"

#include <gtest/gtest.h>

#include "admin/judgement/planned_rows_test.h"
#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/tunnel.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

TEST(UndeliveredChange, degrades_running_sites_but_not_those_in_maintenance) {
    Situation situation{.is_known = true, .alive = 2, .balancers = 1};
    situation.own = {{.name = "blog"}, {.name = "shop"}};
    situation.own[0].state = service::Availability::Maintenance;
    situation.own[1].state = service::Availability::Healthy;
    situation.delivery = {{&problems::config_pinned, "vps", "vps is pinned."}};
    const Judgement judgement = judge(situation);
    EXPECT_EQ(word_of(judgement.sites.at(0)), "maintenance");
    EXPECT_EQ(word_of(judgement.sites.at(1)), "degraded");
    EXPECT_EQ(headline_of(judgement), "1 of 2 sites up, 1 of them degraded, 1 in maintenance");

    situation.own.pop_back();
    const Judgement without_running_sites = judge(situation);
    ASSERT_EQ(without_running_sites.problems.size(), 1U);
    EXPECT_EQ(without_running_sites.problems[0].problem, situation.delivery[0]);
}

TEST(UndeliveredChange, is_attributed_to_the_tunnel_if_that_does_not_reach_the_balancer) {
    const TunnelStatus tunnel{
        .peers = {{.name = "near", .endpoint = "203.0.113.5:51820"},
                  {.name = "far", .endpoint = "203.0.113.7:51820", .is_silent = true}}};
    Situation situation{.is_known = true, .alive = 3, .balancers = 2};
    situation.tunnel = &tunnel;
    situation.own = {{.name = "blog"}};
    situation.own[0].state = service::Availability::Healthy;
    situation.delivery = {{&problems::balancer_silent, "far", "far does not respond."}};
    const Judgement judgement = judge(situation);
    ASSERT_EQ(judgement.problems.size(), 1U);
    EXPECT_EQ(judgement.problems[0].problem.code(), "tunnel-silent");
    EXPECT_EQ(word_of(judgement.sites.at(0)), "degraded");

    situation.delivery = {{&problems::balancer_silent, "near", "near does not respond."}};
    EXPECT_EQ(judge(situation).problems.size(), 2U);
}

TEST(LostGuards, make_the_closed_sites_down_with_one_problem) {
    RoutesView view;
    for (const std::string name : {"blog", "shop"}) {
        RouteRow& route = view.routes.emplace_back();
        route.application = name;
        route.domains = {name + ".example"};
        route.upstreams = {{.member_name = "b1"}};
        route.has_lost_guards = name == "shop";
    }
    Situation situation{.is_known = true, .alive = 2, .routes = &view, .balancers = 1};
    situation.reported = {lost_guards_problem({"shop.example"}, false)};
    const Judgement judgement = judge_rows(situation);
    EXPECT_EQ(headline_of(judgement), "1 of 2 sites up");
    ASSERT_EQ(judgement.problems.size(), 1U);
    EXPECT_EQ(judgement.sites.at(1).problem, judgement.problems[0].problem);
}

TEST(GuardConflict, is_one_problem_however_the_site_is_spelled) {
    RoutesView view;
    RouteRow& route = view.routes.emplace_back();
    route.application = "shop";
    route.domains = {"shop.example"};
    route.upstreams = {{.member_name = "b1"}};
    route.has_guard_conflict = true;
    for (const char* site : {"shop.example/a", "http://shop.example", "tcp://shop.example:22"}) {
        Situation situation{.is_known = true, .alive = 2, .routes = &view, .balancers = 1};
        situation.reported = {{&problems::option_conflict, site, "It was changed twice."}};
        EXPECT_EQ(judge_rows(situation).sites.at(0).problem, situation.reported[0]) << site;
    }
}

TEST(TwoTargets, are_one_site_on_their_backend) {
    using enum service::Availability;
    const auto states_with = [](service::Availability first, service::Availability second) {
        Situation situation{.is_known = true, .alive = 2, .balancers = 1};
        situation.own = {{.name = "shop"}, {.name = "shop"}};
        situation.own[0].state = first;
        situation.own[1].state = second;
        const Judgement judgement = judge(situation);
        std::string words;
        for (const Site* const each : by_urgency(judgement.sites)) {
            words += word_of(*each);
            EXPECT_EQ(each->is_failed_target, each->state == SiteState::Degraded);
        }
        return words;
    };
    EXPECT_EQ(states_with(Healthy, Healthy), "up");
    EXPECT_EQ(states_with(Healthy, Unhealthy), "degraded");
    EXPECT_EQ(states_with(Draining, Healthy), "up");
    EXPECT_EQ(states_with(Draining, Unhealthy), "down");
    EXPECT_EQ(states_with(Unhealthy, Unhealthy), "down");
    EXPECT_EQ(states_with(Draining, Draining), "maintenance");
}

TEST(ManyOfflineMachines, are_one_problem) {
    Situation situation{.is_known = true, .alive = 2, .balancers = 1};
    for (std::size_t count = 1; count <= 41; ++count) {
        situation.offline.push_back({.name = "spot" + std::to_string(count)});
        EXPECT_EQ(judge(situation).problems.size(), count <= 3 ? count : 1);
    }
    EXPECT_EQ(judge(situation).problems.at(0).problem.cause,
              "41 machines are offline: spot1, spot2, spot3 and 38 more.");
}

}  // namespace
}  // namespace scrimp::admin
