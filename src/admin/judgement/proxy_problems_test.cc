#include "admin/judgement/proxy_problems.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

using CauseKind = proxy::FailureCause::Kind;

RolloutStatus rollout_failing_with(CauseKind kind, const std::string& output = "why") {
    return {.failure = output, .cause = {kind}, .balancer = "vps"};
}

TEST(ProxyProblems, name_the_port_its_holder_and_the_balancer) {
    const Problem problem = left_out_problem(
        left_out_row(
            {"vpn", 51820, "home", "", {CauseKind::SitePort, {51820, true, "WireGuard"}}, "vps"}),
        "nginx");
    EXPECT_EQ(problem.code(), "port-in-use");
    EXPECT_EQ(problem.subject, "vpn");
    EXPECT_EQ(problem.text(),
              "UDP port 51820 is already in use on vps (by WireGuard). Choose another port.");
    EXPECT_EQ(left_out_problem({"shop", 443, "home", "why"}, "").code(), "proxy-rejects-site");
}

TEST(ProxyProblems, give_an_unserved_site_the_same_problem_as_the_failed_rollout) {
    const std::vector<std::pair<CauseKind, std::string_view>> codes{
        {CauseKind::Check, "proxy-check-failed"},
        {CauseKind::SitePort, "port-in-use"},
        {CauseKind::WebPort, "port-in-use"},
        {CauseKind::Write, "proxy-config-not-written"},
        {CauseKind::ReloadCommand, "proxy-reload-failed"},
        {CauseKind::NotLoaded, "proxy-reload-failed"},
        {CauseKind::Stopped, "proxy-not-running"},
        {CauseKind::Silent, "proxy-not-running"}};
    for (const auto& [kind, code] : codes) {
        const RolloutStatus rollout = rollout_failing_with(kind);
        const Problem unserved = unserved_problem("nginx", rollout);
        EXPECT_EQ(unserved.code(), code);
        EXPECT_EQ(rollout_problems("nginx", rollout), std::vector{unserved});
    }
}

TEST(ProxyProblems, recognize_a_full_disk_in_the_output_of_a_check) {
    const RolloutStatus rollout =
        rollout_failing_with(CauseKind::Check, "cannot write x: No space left on device");
    EXPECT_EQ(unserved_problem("nginx", rollout).code(), "proxy-config-not-written");
}

TEST(ProxyProblems, omit_a_failure_that_the_silent_proxy_explains) {
    RolloutStatus rollout = rollout_failing_with(CauseKind::Stopped);
    rollout.unheard = true;
    EXPECT_TRUE(rollout_problems("nginx", rollout).empty());
}

TEST(ProxyProblems, report_a_pin_but_not_a_pending_change) {
    const RolloutStatus pinned{.pinned = "3f9a"};
    EXPECT_EQ(unserved_problem("", pinned).code(), "config-pinned");
    EXPECT_EQ(rollout_problems("", pinned), std::vector{unserved_problem("", pinned)});
    EXPECT_EQ(unserved_problem("", {}).code(), "change-pending");
    EXPECT_TRUE(rollout_problems("", {}).empty());
}

}  // namespace
}  // namespace scrimp::admin
