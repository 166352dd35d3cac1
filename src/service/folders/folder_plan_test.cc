#include "service/folders/folder_plan.h"

#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "problems/site_kinds.h"
#include "service/folders/change_limit.h"
#include "service/folders/folder_sites.h"

namespace scrimp::service {
namespace {

FolderPlan plan_of_app(FolderSite site, FolderFacts facts, bool has_pcre = true) {
    site.folder = "/srv/app";
    site.host = site.name = "shop.example";
    if (facts.root.empty()) facts.root = site.folder;
    facts.is_visible = true;
    return plan_folder(site, facts, [](const std::string&) { return true; }, has_pcre);
}

bool plan_denies(const FolderPlan& plan, const std::string& path) {
    return HtaccessRules{plan.access.rules}.denies(
        request_text(path, "/srv/app" + path, path_kind::file, "GET " + path));
}

TEST(FolderPlans, close_a_project_but_not_a_web_root) {
    const auto is_closed = [](bool is_php, std::set<std::string> markers) {
        return plan_denies(plan_of_app({.is_php = is_php}, {.markers = std::move(markers)}), "/a");
    };
    EXPECT_TRUE(is_closed(true, {"/composer.json", "/web/index.php"}));
    EXPECT_TRUE(is_closed(true, {"/composer.json"}));
    EXPECT_TRUE(is_closed(false, {"/public/index.php"}));
    EXPECT_FALSE(is_closed(true, {"/composer.json", "/index.php"}));
    EXPECT_FALSE(is_closed(false, {"/index.html", "/web/index.php"}));
}

TEST(FolderPlans, keep_a_password_when_the_owner_publishes_a_project) {
    const FolderPlan plan = plan_of_app(
        {.publish = {"/"}},
        {.markers = {"/public/index.php"}, .texts = {{"/family/", "Require valid-user"}}});
    EXPECT_FALSE(plan_denies(plan, "/a"));
    EXPECT_TRUE(plan_denies(plan, "/family/a"));
    ASSERT_EQ(plan.problems.size(), 1U);
    EXPECT_TRUE(plan.problems.front().fix.ends_with("publish /,/family/.htaccess`."));
}

TEST(FolderPlans, report_a_handler_that_closes_the_front_page) {
    const FolderFacts facts{.markers = {"/index.php"}, .texts = {{"/", "RemoveHandler .php"}}};
    const FolderPlan plan = plan_of_app({.is_php = true}, facts);
    ASSERT_EQ(plan.problems.size(), 1U);
    EXPECT_TRUE(plan.problems.front().is(problems::folder_closed));
    EXPECT_FALSE(
        plan_denies(plan_of_app({.is_php = true, .publish = {"/.htaccess"}}, facts), "/index.php"));
}

TEST(FolderPlans, say_that_not_every_closed_folder_is_listed) {
    FolderFacts facts;
    for (int i = 0; i < 30; ++i) facts.texts["/" + std::to_string(i) + "/"] = "deny all;";
    const FolderPlan plan = plan_of_app({}, facts);
    ASSERT_EQ(plan.problems.size(), 21U);
    EXPECT_TRUE(plan.problems.back().cause.starts_with("Further"));
}

TEST(FolderPlans, leave_an_unreadable_file_unread_and_report_it) {
    const FolderPlan plan = plan_of_app({.is_php = true}, {.unreadable = {"/"}});
    EXPECT_TRUE(plan.access.read.empty());
    ASSERT_EQ(plan.problems.size(), 1U);
    EXPECT_TRUE(plan.problems.front().is(problems::folder_closed));
}

TEST(FolderPlans, close_whole_folders_for_a_proxy_without_pcre) {
    const FolderFacts facts{.texts = {{"/a/", "<Files x>\nRequire valid-user\n</Files>"},
                                      {"/b/", "<Files x>\nRequire all denied\n</Files>"}}};
    const FolderPlan plan = plan_of_app({}, facts, false);
    EXPECT_EQ(plan.access.closed, std::vector<std::string>{"/a/"});
    EXPECT_EQ(plan.problems.size(), 2U);
}

TEST(FolderSites, count_only_a_guard_that_a_path_has_not_inherited) {
    const auto route = [](const char* path, const char* network) {
        return Application{
            .name = *Name::parse("shop"),
            .listen_port = 443,
            .application_port = discard_port,
            .protocol = Protocol::Http,
            .domains = {*Domain::parse("shop.example")},
            .options = SharedOptions(
                {.paths = {path}, .allow = {*parse_network(network)}, .folder = "/srv/app"})};
    };
    const Application top = route("/", "10.0.0.0/8");
    const Application inheriting = route("/a", "10.0.0.0/8");
    const Application own = route("/b", "10.1.0.0/16");
    const FolderSites sites = folder_sites(std::vector{&top, &inheriting, &own});
    using Paths = std::set<std::string>;
    EXPECT_EQ(sites.at(folder_access_key(top, "/")).passed, Paths{""});
    EXPECT_EQ(sites.at(folder_access_key(inheriting, "/a")).passed, Paths{""});
    EXPECT_EQ(sites.at(folder_access_key(own, "/b")).passed, (Paths{"", "/b"}));
}

TEST(FolderChanges, wait_after_a_burst_without_delaying_another_folder) {
    const FolderSite busy{.folder = "/srv/busy"};
    const FolderSite calm{.folder = "/srv/calm"};
    const auto version = [](int number) {
        return std::make_shared<const FolderPlan>(FolderPlan{{.read = {std::to_string(number)}}});
    };
    FolderChangeLimit limit;
    FolderPlans current{{busy, version(-1)}, {calm, version(-1)}};
    int applied = 0;
    for (int tick = 0; tick < 1800; ++tick) {  // An hour.
        FolderPlans next{{busy, version(tick)}, {calm, version(tick / 100)}};
        limit.apply(Instant{} + (tick * std::chrono::seconds{2}), current, next);
        applied += next.at(busy) == current.at(busy) ? 0 : 1;
        ASSERT_EQ(next.at(calm)->access, version(tick / 100)->access);
        current = next;
    }
    EXPECT_EQ(applied, FolderChangeLimit::burst + 59);
    EXPECT_EQ(limit.postponed(), std::set<std::string>{"/srv/busy"});
}

}  // namespace
}  // namespace scrimp::service
