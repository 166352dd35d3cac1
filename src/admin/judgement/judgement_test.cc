#include "admin/judgement/judgement.h"

#include <gtest/gtest.h>

#include "problems/proxy_kinds.h"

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

}  // namespace
}  // namespace scrimp::admin
