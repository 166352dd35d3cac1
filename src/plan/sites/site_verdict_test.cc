#include "plan/sites/site_verdict.h"

#include <gtest/gtest.h>

#include "plan/sites/machine_test.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::plan {
namespace {

using Kind = SiteVerdict::Kind;

Kind kind_of(const BalancerProbe& second, const std::string& host = "10.0.0.7") {
    const auto applications = tests::applications_of(
        {"{'name':'a','domains':['a.x'],'application-port':80,'application-host':'" + host + "'}"});
    return judge_site(applications.front(), "a.x", {.balancers = {{.status = 200}, second}}).kind;
}

TEST(SiteVerdicts, depend_on_the_request_through_every_balancer) {
    EXPECT_EQ(kind_of({.status = 401}), Kind::Works);
    EXPECT_EQ(kind_of({.status = 500}), Kind::NotYet);
    EXPECT_EQ(kind_of({.status = fail("timeout")}), Kind::NotYet);
    EXPECT_EQ(kind_of({.connection = fail("refused")}), Kind::Unconfirmed);
    EXPECT_EQ(kind_of({.unreachable = {&problems::app_timeout}}), Kind::NotYet);
    EXPECT_EQ(kind_of({.unreachable = {&problems::port_in_use}}), Kind::Broken);
}

TEST(SiteVerdicts, require_a_local_target_to_work_only_on_its_own_balancer) {
    EXPECT_EQ(kind_of({.status = 503}, "127.0.0.1"), Kind::Unconfirmed);
    EXPECT_EQ(kind_of({.is_self = true, .status = 503}, "127.0.0.1"), Kind::NotYet);
}

TEST(SiteVerdicts, accept_a_target_that_ignores_get_but_not_one_that_fails) {
    const auto applications =
        tests::applications_of({"{'name':'a','domains':['a.x'],'application-port':80}"});
    const auto verdict = [&](const Result<TargetState>& target) {
        return judge_site(applications.front(), "a.x",
                          {.balancers = {BalancerProbe()}, .target = target});
    };
    EXPECT_EQ(verdict(TargetState::IgnoresGet).kind, Kind::Works);
    EXPECT_EQ(verdict(TargetState::IgnoresGet).findings.back().topic, "note");
    EXPECT_EQ(verdict(fail("status 500")).kind, Kind::NotYet);
}

TEST(SiteVerdicts, say_once_why_the_front_page_is_not_cached) {
    const auto notes = [](const std::string& cache, int status) {
        const auto applications = tests::applications_of(
            {"{'name':'a','domains':['a.x'],'application-port':80,'cache':" + cache + "}"});
        const BalancerProbe probe{.status = status, .cache = proxy::CacheOutcome::Private};
        const SiteVerdict verdict =
            judge_site(applications.front(), "a.x", {.balancers = {probe, probe}});
        EXPECT_EQ(verdict.kind, Kind::Works);
        return std::ranges::count(verdict.findings, "cache", &ReportLine::topic);
    };
    EXPECT_EQ(notes("true", 200), 1);
    EXPECT_EQ(notes("true", 302), 0);
    EXPECT_EQ(notes("false", 200), 0);
}

TEST(SiteVerdicts, wait_for_a_certificate_only_while_it_is_being_ordered) {
    using enum admin::OrderState;
    for (const auto& [order, kind] :
         {std::pair(Ordering, Kind::NotYet), {Paused, Kind::Unconfirmed}, {Waiting, Kind::Works}}) {
        BalancerProbe probe{.report = {.applications = {{.name = "A"}}}, .status = 200};
        probe.report.applications.front().certificate.order = order;
        EXPECT_EQ(kind_of(probe), kind);
    }
}

}  // namespace
}  // namespace scrimp::plan
