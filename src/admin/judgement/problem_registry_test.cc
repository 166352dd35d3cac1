#include "admin/judgement/problem_registry.h"

#include <gtest/gtest.h>

#include "admin/judgement/cluster_problems.h"
#include "problems/cluster_kinds.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"

namespace scrimp::admin {
namespace {

std::vector<std::string> codes_and_subjects(ProblemRegistry registry) {
    std::vector<std::string> all;
    for (const ReportedProblem& each : std::move(registry).take()) {
        all.push_back(std::string(each.problem.code()).append(" ").append(each.problem.subject));
    }
    return all;
}

TEST(ProblemRegistry, merges_the_sites_of_one_machine_and_takes_their_severity) {
    ProblemRegistry registry;
    registry.report({&problems::config_warning, "scrimp.json", "A note."});
    registry.report(machine_offline_problem("home"), 7);
    for (const SiteState state : {SiteState::Down, SiteState::Down, SiteState::Degraded}) {
        registry.report_site(
            {.name = "a", .state = state, .problem = machine_offline_problem("home")});
    }
    const std::vector<ReportedProblem> all = std::move(registry).take();
    ASSERT_EQ(all.size(), 2U);
    EXPECT_EQ(all[0].severity, ProblemSeverity::Error);
    EXPECT_EQ(all[0].since, 7);
    EXPECT_EQ(all[0].impact(), "2 sites are down: a, a. a is degraded.");
    EXPECT_FALSE(all[1].degrades());
}

TEST(ProblemRegistry, counts_a_site_and_its_guarded_paths_once) {
    ProblemRegistry registry;
    for (const auto& [application, name] :
         {std::pair("shop", "a/admin"), {"shop", "a"}, {"api", "a/api"}, {"api", "a/api/keys"}}) {
        registry.report_site({.application = application,
                              .name = name,
                              .state = SiteState::Down,
                              .problem = machine_offline_problem("home")});
    }
    EXPECT_EQ(std::move(registry).take().at(0).impact(), "2 sites are down: a, a/api.");
}

TEST(ProblemRegistry, hides_a_consequence_only_for_the_machine_that_causes_it) {
    ProblemRegistry registry;
    registry.report({&problems::tunnel_silent, "vps1", "Silent."});
    registry.report({&problems::tunnel_silent, "vps2", "Silent."});
    registry.report(machine_offline_problem("vps1"));
    EXPECT_EQ(codes_and_subjects(registry),
              (std::vector<std::string>{"tunnel-silent vps2", "machine-offline vps1"}));
    registry.report({&problems::no_balancer, "home", "No balancer."});
    EXPECT_EQ(codes_and_subjects(registry), std::vector<std::string>{"no-balancer home"});
}

TEST(ProblemRegistry, finds_the_root_cause_of_a_silent_balancer) {
    const Problem silent{&problems::balancer_silent, "vps", "Silent."};
    ProblemRegistry registry;
    EXPECT_EQ(registry.root_cause(silent), silent);
    registry.report({&problems::tunnel_silent, "vps", "Silent."});
    EXPECT_EQ(registry.root_cause(silent).code(), "tunnel-silent");
    registry.report(machine_offline_problem("vps"));
    EXPECT_EQ(registry.root_cause(silent), silent) << "only its fix mentions the running proxy";
    registry.report({&problems::tunnel_down, "home", "Down."});
    EXPECT_EQ(registry.root_cause(silent).code(), "tunnel-down");
}

TEST(ProblemRegistry, ignores_planned_outages) {
    ProblemRegistry registry;
    registry.report({});
    registry.report_site(
        {.state = SiteState::Down, .is_planned = true, .problem = machine_offline_problem("home")});
    EXPECT_TRUE(std::move(registry).take().empty());
}

TEST(ProblemRegistry, suspects_the_own_network_only_if_several_machines_are_offline) {
    const auto count_with = [](const std::vector<std::string>& machines) {
        ProblemRegistry registry;
        registry.report({&problems::backends_unreachable, "", "No backend responds."});
        for (const std::string& name : machines) {
            registry.report({&problems::machine_offline, name, "It is offline."});
        }
        return std::move(registry).take().size();
    };
    EXPECT_EQ(count_with({"b1", "b2"}), 2U);
    EXPECT_EQ(count_with({"b1", "b2", "b3"}), 4U);
}

}  // namespace
}  // namespace scrimp::admin
