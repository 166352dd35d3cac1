#include "app/containers/own_evaluation.h"

#include <gtest/gtest.h>

#include "app/containers/move_plan.h"

namespace scrimp::app {
namespace {

TEST(OwnEvaluation, replaces_only_the_missing_evaluation_of_a_single_balancer) {
    const plan::Evaluation checked;
    const plan::Evaluation unchecked{.unchecked = "it is starting"};
    EXPECT_TRUE(needs_own_evaluation(true, {}));
    EXPECT_TRUE(needs_own_evaluation(true, std::vector{unchecked}));
    EXPECT_FALSE(needs_own_evaluation(true, std::vector{checked}));
    EXPECT_FALSE(needs_own_evaluation(true, std::vector{unchecked, unchecked}));
    EXPECT_FALSE(needs_own_evaluation(false, {}));
    EXPECT_FALSE(needs_own_evaluation(false, std::vector{unchecked}));
}

TEST(OwnEvaluation, uses_the_installed_proxy_only_before_setup) {
    const std::vector<plan::Container> containers{
        {.id = "web",
         .name = "web",
         .status = "running",
         .labels = {{"scrimplb.domains", "a.org"}, {"scrimplb.rate-limit", "10/s"}},
         .exposed = {80},
         .network = {.addresses = {{"web", "172.20.0.2"}}}}};
    const plan::Proposal proposal = plan_move(containers, {}, {.is_balancer = true}).proposal;
    ASSERT_EQ(proposal.applications.size(), 1U);
    const proxy::Generator& caddy = *proxy::find_generator("caddy");

    const plan::Evaluation before_setup = evaluate_as_only_balancer(proposal, Config(), caddy);
    EXPECT_EQ(before_setup.balancer, "this machine (caddy)");
    EXPECT_EQ(before_setup.rejections.size(), 1U) << "Caddy has no rate limits";

    Config config;
    config.load_balancer = true;
    config.load_balancer_config.generator = "nginx";
    const plan::Evaluation after_setup = evaluate_as_only_balancer(proposal, config, caddy);
    EXPECT_EQ(after_setup.balancer, "this machine (nginx)");
    EXPECT_TRUE(after_setup.rejections.empty());
}

}  // namespace
}  // namespace scrimp::app
