#include "service/sites/login_watch.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

LoginQuestion question_about(const std::string& domain) {
    return {{"application", "shop"}, {"domain", domain}, {"service", "sso"}};
}

TEST(LoginWatch, keeps_a_finding_until_the_service_refuses_or_the_login_goes) {
    const Application site = *read_login_question(question_about("shop.example"));
    LoginWatch watch;
    Instant now{};
    watch.set_sites(now, {site});
    const auto check = [&](LoginVerdict verdict) {
        watch.handle_deadline(now = watch.next_deadline());
        EXPECT_EQ(watch.poll_action(), site);
        watch.set_sites(now, {site});
        EXPECT_FALSE(watch.poll_action());
        return watch.handle_verdict(now, site, verdict);
    };
    EXPECT_TRUE(check(LoginVerdict::Admits));
    EXPECT_FALSE(check(LoginVerdict::Unknown));
    EXPECT_EQ(watch.open(), (std::vector<OpenLogin>{{site, false}}));
    EXPECT_TRUE(check(LoginVerdict::Closed));
    EXPECT_EQ(watch.open(), (std::vector<OpenLogin>{{site, true}}));
    EXPECT_TRUE(check(LoginVerdict::Refuses));
    EXPECT_EQ(watch.next_deadline(), now + std::chrono::minutes{1});
    EXPECT_TRUE(check(LoginVerdict::Admits));
    watch.set_sites(now, {});
    EXPECT_TRUE(watch.open().empty());
}

TEST(LoginWatch, checks_at_once_if_another_check_contradicts_the_finding) {
    const Application site = *read_login_question(question_about("shop.example"));
    LoginWatch watch;
    watch.set_sites({}, {site});
    EXPECT_TRUE(watch.poll_action());
    watch.handle_verdict({}, site, LoginVerdict::Refuses);
    watch.handle_hint({}, site, LoginVerdict::Refuses);
    watch.handle_hint({}, site, LoginVerdict::Unknown);
    EXPECT_FALSE(watch.poll_action());
    watch.handle_hint({}, site, LoginVerdict::Admits);
    EXPECT_EQ(watch.poll_action(), site);
}

TEST(LoginWatch, a_failing_service_does_not_count_as_one_that_rejects_visitors) {
    const std::string mismatch = "Target.ResponseCodeMismatch: ";
    for (const char* const status : {"302", "401", "403", "404"})
        EXPECT_EQ(login_verdict(false, mismatch + status), LoginVerdict::Refuses) << status;
    for (const char* const failure : {"429", "500", "503", "no HTTP"})
        EXPECT_EQ(login_verdict(false, mismatch + failure), LoginVerdict::Unknown) << failure;
}

TEST(LoginWatch, auth_check_replaces_the_checked_path_or_ends_the_check) {
    Application site = *read_login_question(question_about("shop.example"));
    site.options = site.options.edited([](Options& each) { each.auth_check = "/admin"; });
    EXPECT_EQ(login_question(login_sites(site).at(0)).at("path"), "/admin");
    site.options = site.options.edited([](Options& each) { each.auth_check = "off"; });
    EXPECT_TRUE(login_sites(site).empty());
}

TEST(LoginWatch, runs_few_checks_at_once) {
    std::vector<Application> sites;
    while (sites.size() <= login_checks_at_once) {
        sites.push_back(
            *read_login_question(question_about(std::to_string(sites.size()) + ".example")));
    }
    LoginWatch watch;
    watch.set_sites({}, sites);
    for (std::size_t i = 0; i < login_checks_at_once; ++i) EXPECT_TRUE(watch.poll_action());
    EXPECT_FALSE(watch.poll_action());
    watch.handle_verdict({}, sites.front(), LoginVerdict::Refuses);
    EXPECT_EQ(watch.poll_action(), sites.back());
}

TEST(LoginWatch, no_parameter_of_a_question_can_add_to_the_request) {
    const Application site = *read_login_question(question_about("shop.example"));
    EXPECT_EQ(read_login_question(login_question(site)).value(), site);
    for (const auto& [key, value] : login_question(site)) {
        LoginQuestion question = login_question(site);
        question[key] += "\r\nCookie: a";
        EXPECT_FALSE(read_login_question(question)) << key;
    }
}

}  // namespace
}  // namespace scrimp::service
