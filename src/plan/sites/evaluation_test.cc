#include "plan/sites/evaluation.h"

#include <fmt/format.h>

#include "plan/sites/dropped_guards.h"
#include "plan/sites/machine_test.h"
#include "plan/sites/review.h"
#include "service/routing/registry_fixture_test.h"

namespace scrimp::plan {
namespace {

using Lines = std::vector<std::string>;

std::string app(const std::string& name, const std::string& domain, const std::string& members = "",
                int port = 80) {
    return fmt::format("{{'name':'{}','domains':['{}'],'application-port':{}{}{}}}", name, domain,
                       port, members.empty() ? "" : ",", members);
}

std::string folder(const std::string& name, const std::string& members) {
    return app(name, name + ".x", members, service::discard_port);
}

constexpr const char* office = "'allow':['10.0.0.0/8']";
constexpr const char* ann = "'basic-auth':['ann:$1$salt$0123456789012345678901']";
const std::string guarded_admin = fmt::format("'path-options':[{{'path':'/admin',{}}}]", ann);

/// A balancer that evaluates the proposals of b1.
class Evaluating : public testing::Test {
  protected:
    void announce(const std::string& member, const Lines& applications,
                  const service::Conditions& conditions = {}) {
        const auto encoded = service::encode_metadata(
                                 service::Role::Backend,
                                 service::with_paths_apart(tests::applications_of(applications)),
                                 {.conditions = conditions})
                                 .value();
        balancer_.tell(swim::Change::Updated, member, encoded.bytes);
        if (encoded.rest) balancer_.learn(member, encoded.list_text, member);
    }

    static Proposal proposal_of(const Lines& applications, Lines names = {}) {
        Proposal proposal{std::move(names),
                          service::with_paths_apart(tests::applications_of(applications))};
        for (const service::Application& each : proposal.applications)
            proposal.names.push_back(each.name.folded());
        return proposal;
    }

    /// Both messages pass through JSON, as they do between nodes.
    [[nodiscard]] Evaluations ask(const Proposal& proposal) const {
        Evaluation evaluation = evaluate(balancer_.registry, "b1",
                                         read_struct<Proposal>(struct_json(proposal)).value());
        evaluation.balancer = "lb1";
        return read_struct<Evaluations>(struct_json(Evaluations{{evaluation}})).value();
    }

    [[nodiscard]] Review review(const Lines& applications, const std::vector<NamedSite>& named = {},
                                Lines removed = {}) const {
        return review_plan(named, ask(proposal_of(applications, std::move(removed))));
    }

    static Review review_locally(const Lines& before, const Lines& after) {
        return review_plan(
            {}, {{evaluate_locally(tests::applications_of(before), proposal_of(after))}});
    }

    service::Hearing balancer_;
};

TEST_F(Evaluating, describes_who_can_reach_a_site_before_and_after) {
    announce("b1", {app("a", "a.x")});
    const std::uint64_t revision = balancer_.registry.table().revision;
    EXPECT_EQ(review({app("a", "a.x", guarded_admin)}).access,
              Lines{"a.x/admin: everybody -> basic auth"});
    EXPECT_EQ(review({app("a", "a.x", "'hsts':false")}).access, Lines{});
    EXPECT_EQ(review({app("b", "b.x", "'listen-port':80", 81)}, {}, {"a"}).access,
              (Lines{"a.x: everybody -> not served", "http://b.x: not served -> everybody"}));
    EXPECT_EQ(balancer_.registry.table().revision, revision);
}

TEST_F(Evaluating, describes_each_kind_of_guard) {
    const std::string both = fmt::format("{},{}", office, ann);
    for (const auto& [members, text] : tests::NamedTexts{
             {both, "IP allow list (10.0.0.0/8) and basic auth"},
             {both + ",'satisfy':'any'", "IP allow list (10.0.0.0/8) or basic auth"},
             {ann + std::string(",'skip-auth-preflight':true"),
              "basic auth (not for CORS preflights)"},
             {"'deny':['1.2.3.4/32']", "everybody except 1.2.3.4/32"},
             {"'deny':['0.0.0.0/0','::/0']", "nobody"},
             {"'forward-auth':{'application':'sso','open-paths':['/hook']}",
              "forward auth (sso, not for /hook)"},
         }) {
        EXPECT_EQ(review_locally({app("a", "a.x")}, {app("a", "a.x", members)}).access,
                  Lines{"a.x: everybody -> " + text});
    }
    const auto changed_to = [](const char* user) {
        return review_locally(
                   {app("a", "a.x", ann)},
                   {app("a", "a.x",
                        fmt::format("'basic-auth':['{}:$1$other$0123456789012345678901']", user))})
            .access.at(0);
    };
    EXPECT_EQ(changed_to("bob"), "a.x: basic auth (ann) -> basic auth (bob)");
    EXPECT_EQ(changed_to("ann"), "a.x: basic auth (ann) -> basic auth (ann) (changed)");
}

TEST_F(Evaluating, says_which_caches_a_change_turns_off_or_empties) {
    const auto cached = [](const std::string& members = "", int port = 80) {
        return app("a", "a.x", "'cache':true" + members, port);
    };
    announce("b1", {cached()});
    EXPECT_EQ(review({app("a", "a.x")}).caches, "") << "this proxy has no cache";
    service::RoutingPolicy policy;
    policy.has_cache = true;
    balancer_.registry.configure(
        balancer_.now, [&](service::RoutingSettings& settings) { settings.policy = policy; });
    const std::string off = "this change turns off the cache of a.x";
    const std::string emptied = "this change empties the cache of a.x";
    for (const auto& [after, expected] : std::vector<std::pair<Lines, std::string>>{
             {{cached()}, ""},
             {{cached(",'weight':50")}, ""},
             {{cached(), app("b", "b.x", office, 81)}, ""},
             {{app("a", "a.x")}, off},
             {{cached(std::string(",") + office)}, off},
             {{cached("," + guarded_admin)}, off + "/admin, and empties the cache of a.x"},
             {{cached(",'cache-lifetime':'10s'")}, emptied},
             {{cached("", 81)}, emptied},
             {{cached(), cached("", 81)}, emptied}}) {
        EXPECT_EQ(review(after).caches, expected) << after.back();
        EXPECT_EQ(review_locally({cached()}, after).caches, expected) << after.back();
    }
    EXPECT_TRUE(review({cached(",'path-options':[{'path':'/api','cache':false}]")})
                    .caches.starts_with(off + "/api"));
    EXPECT_EQ(review({}, {}, {"a"}).caches, off);
    Proposal proposal = proposal_of({cached()});
    const auto before = tests::applications_of({cached()});
    EXPECT_TRUE(outdated_caches(before, before).empty());
    proposal.outdated = outdated_caches(before, tests::applications_of({app("a", "b.x")}));
    EXPECT_EQ(review_plan({}, ask(proposal)).caches, emptied);
}

TEST_F(Evaluating, finds_what_opens_beyond_the_named_sites) {
    announce("b1", {app("w", "*.w.x", office), app("root", "a.x", "'paths':['/']", 81),
                    app("admin", "a.x", fmt::format("'paths':['/admin'],{}", ann), 82)});
    const std::string wiki = app("wiki", "wiki.w.x");
    EXPECT_EQ(review({wiki}, {{{443, "wiki.w.x"}, {"basic-auth"}}}).openings,
              Lines{"wiki.w.x is no longer protected by allow as before (IP allow list "
                    "(10.0.0.0/8) -> everybody)"});
    EXPECT_EQ(review({wiki}, {{{443, "wiki.w.x"}, {"allow"}}}).openings, Lines{});
    EXPECT_EQ(review({wiki}, {{{443, "wiki.w.x", "/x"}, {"allow"}}}).openings.size(), 1U);
    EXPECT_EQ(review({}, {}, {"admin"}).access, Lines{"a.x/admin: basic auth -> everybody"});
}

TEST_F(Evaluating, reports_a_dropped_guard_while_the_application_is_down) {
    announce(
        "b1", {app("a", "a.x", office)},
        {{*service::Name::parse("a"), {service::Availability::Maintenance, "Target.Maintenance"}}});
    ASSERT_EQ(balancer_.routes(), 0U);
    EXPECT_EQ(review({app("a", "a.x")}).openings.size(), 1U);
}

TEST_F(Evaluating, counts_the_guards_of_other_backends_and_of_the_balancer) {
    announce("b1", {app("a", "a.x", office), app("b", "b.x", office, 81)});
    announce("b2", {app("a", "a.x", office)});
    service::RoutingPolicy policy;
    policy.overrides["b"] = {.said = {.allow = {*parse_network("10.0.0.0/8")}}};
    balancer_.registry.configure(
        balancer_.now, [&](service::RoutingSettings& settings) { settings.policy = policy; });
    EXPECT_EQ(review({app("a", "a.x"), app("b", "b.x", "", 81)}).access, Lines{});
}

TEST_F(Evaluating, lets_backends_end_a_disagreement_about_allow) {
    announce("b1", {app("a", "a.x", "'allow':['192.168.0.0/16']")});
    announce("b2", {app("a", "a.x", office)});
    const Review agreed = review({app("a", "a.x", office)}, {{{443, "a.x"}, {"allow"}}});
    EXPECT_EQ(agreed.access, Lines{"a.x: nobody -> IP allow list (10.0.0.0/8)"});
    EXPECT_EQ(agreed.openings, Lines{});
}

TEST_F(Evaluating, finds_other_routes_to_the_same_backend) {
    announce("b1",
             {app("a", "a.x"), app("twin", "a.x", "'listen-port':80"), app("v", "v.x", ann, 81)});
    announce("b2", {app("elsewhere", "e.x", "'application-host':'10.0.0.2'")});
    EXPECT_EQ(review({app("a", "a.x", guarded_admin)}).bypasses,
              Lines{"http://a.x/admin reaches the same application or files as a.x/admin, without "
                    "its basic-auth"});
    EXPECT_EQ(review({app("n", "n.x", "", 81)}).openings,
              Lines{"n.x reaches the same application or files as v.x, without its basic-auth"});
    EXPECT_EQ(review({app("n", "n.x", "'listen-port':7,'protocol':'tcp'", 81)}).openings.size(),
              1U);
    EXPECT_EQ(review({app("n", "n.x", "'listen-port':7,'protocol':'udp'", 81)}).openings, Lines{});
    EXPECT_EQ(review({app("n", "n.x", ann, 81)}).openings, Lines{});
    Proposal tunnelled = proposal_of({app("n", "n.x", "", 61000)});
    tunnelled.forwarded = {{61000, "127.0.0.1:81"}};
    EXPECT_EQ(review_plan({}, ask(tunnelled)).openings.size(), 1U);
}

TEST_F(Evaluating, repeats_an_old_bypass_only_if_the_command_names_its_guard) {
    announce("b1", {app("a", "a.x", ann), app("open", "o.x")});
    EXPECT_EQ(review({app("a", "a.x", ann)}).bypasses, Lines{});
    EXPECT_EQ(review({app("a", "a.x", ann)}, {{{443, "a.x"}, {"basic-auth"}}}).bypasses.size(), 1U);
    EXPECT_EQ(review({app("open", "renamed.x")}).openings, Lines{});
}

TEST_F(Evaluating, finds_a_neighbor_only_on_the_domain_of_a_new_guard) {
    const std::string root = "'paths':['/']";
    announce("b1", {app("a", "a.x", root), app("b", "b.x", root, 81)});
    announce("b2", {app("api", "a.x", "'paths':['/api']", 82),
                    app("docs", "b.x", "'paths':['/docs']", 83)});
    const Lines proposed = {app("a", "a.x", root + "," + ann), app("b", "b.x", root, 81)};
    EXPECT_EQ(review(proposed, {{{443, "a.x"}, {"basic-auth"}}}).bypasses,
              Lines{"a.x/api has another target than a.x, and is not protected by its basic-auth"});
}

TEST_F(Evaluating, reports_no_bypass_that_the_change_closes) {
    announce("b1", {app("a", "a.x", ann), app("open", "o.x")});
    const Review closed = review({app("open", "o.x", ann)}, {{{443, "o.x"}, {"basic-auth"}}});
    EXPECT_EQ(closed.bypasses, Lines{});
    EXPECT_EQ(closed.unchecked, Lines{});
}

TEST_F(Evaluating, finds_other_routes_to_the_same_files) {
    const Lines before = {folder("a", "'folder':'/srv/www'," + guarded_admin)};
    const auto openings = [&before](const std::string& members) {
        return review_locally(before, {folder("n", members)}).openings;
    };
    EXPECT_EQ(openings("'folder':'/srv','paths':['/all'],'strip-prefix':true"),
              Lines{"n.x/all/www/admin reaches the same application or files as a.x/admin, without "
                    "its basic-auth"});
    EXPECT_EQ(openings("'folder':'/srv/www/admin/logs'").size(), 1U);
    EXPECT_EQ(openings("'folder':'/srv/www/public'"), Lines{});
    EXPECT_EQ(openings("'folder':'/srv/www2'"), Lines{});
    EXPECT_EQ(openings("'application-socket':'/srv/www'"), Lines{});
}

TEST_F(Evaluating, finds_a_route_that_comes_to_lead_to_guarded_files_or_paths) {
    const std::string vault = folder("v", fmt::format("'folder':'/srv/vault',{}", ann));
    EXPECT_EQ(review_locally({vault, folder("a", "'folder':'/srv/www'")},
                             {folder("a", "'folder':'/srv'")})
                  .openings.size(),
              1U);
    const std::string admin = app("admin", "a.x", fmt::format("'paths':['/admin'],{}", ann));
    EXPECT_EQ(review_locally({admin, app("b", "b.x", "'paths':['/b']")},
                             {app("b", "b.x", "'paths':['/b'],'strip-prefix':true")})
                  .openings,
              Lines{"b.x/b/admin reaches the same application or files as a.x/admin, without its "
                    "basic-auth"});
}

TEST_F(Evaluating, knows_that_a_guarded_path_matches_in_any_case) {
    const auto with_path = [](const std::string& members) {
        return app("a", "a.x",
                   fmt::format("'path-options':[{{'path':'/admin',{}}},{{'path':'/ADMIN',{}}}]",
                               ann, members));
    };
    announce("b1", {app("a", "a.x", guarded_admin)});
    EXPECT_EQ(review({with_path("'hsts':false")}).access,
              Lines{"a.x/ADMIN: basic auth -> everybody"});
    // /admin keeps its own requests, even though both paths are now guarded.
    const Lines openings = review({with_path("'allow':['0.0.0.0/0']")}).openings;
    ASSERT_EQ(openings.size(), 1U);
    EXPECT_TRUE(openings[0].starts_with("a.x/ADMIN is no longer protected")) << openings[0];
}

TEST_F(Evaluating, stops_comparing_a_huge_change_and_says_so) {
    Lines many;
    for (int i = 0; i < 500; ++i)
        many.push_back(app(fmt::format("n{}", i), fmt::format("n{}.x", i)));
    EXPECT_EQ(review_locally({}, many).unchecked,
              Lines{"there are too many sites to compare them all"});
}

TEST_F(Evaluating, reports_only_new_rejections) {
    announce("b2", {app("a", "a.x"), app("b", "b.x", "", 81)});
    announce("b1", {app("rival", "a.x")});
    EXPECT_EQ(review({app("rival", "a.x", office)}).rejections, Lines{});
    const Lines rejections = review({app("second", "b.x", "", 81)}).rejections;
    ASSERT_EQ(rejections.size(), 1U);
    EXPECT_TRUE(rejections[0].starts_with("lb1 would reject 'second': ")) << rejections[0];
}

TEST_F(Evaluating, reports_a_site_that_loses_its_login_service) {
    announce("b1", {app("sso", "sso.x")});
    announce("b2", {app("a", "a.x", "'forward-auth':{'application':'sso'}")});
    const Review renamed = review({app("id", "sso.x")}, {}, {"sso"});
    EXPECT_EQ(renamed.lost_logins, Lines{"a.x loses its authentication service 'sso'"});
    EXPECT_EQ(renamed.access, Lines{"a.x: forward auth (sso) -> closed (503)"});
}

TEST_F(Evaluating, an_authentication_service_may_be_guarded_only_by_itself) {
    announce("b1", {app("sso", "sso.x")});
    announce("b2",
             {app("a", "a.x", "'forward-auth':{'application':'sso'}"), app("id", "id.x", "", 81)});
    const Review own = review({app("sso", "sso.x", "'forward-auth':{'application':'sso'}")});
    EXPECT_EQ(own.lost_logins, Lines{});
    EXPECT_EQ(own.rejections, Lines{});
    const Review other = review({app("sso", "sso.x", "'forward-auth':{'application':'id'}")});
    EXPECT_EQ(other.lost_logins, Lines{"a.x loses its authentication service 'sso'"});
}

TEST_F(Evaluating, names_the_machines_that_go_on_serving_a_site) {
    announce("b1", {});
    announce("home", {app("a", "a.x", "'paths':['/api']"), app("w", "*.w.x", "", 81)});
    const auto servers = [this](const std::string& typed) {
        const service::Site site = tests::site_of(typed);
        return remaining_servers(site, ask({.domain = site.domains.front()}));
    };
    EXPECT_EQ(servers("a.x"), "home (a.x/api)");
    EXPECT_EQ(servers("https://a.x/api/v1"), "home (a.x/api)");
    EXPECT_EQ(servers("one.w.x"), "home (*.w.x)");
    for (const char* const other : {"a.x/shop", "a.x:80", "udp://a.x:443", "b.x"})
        EXPECT_EQ(servers(other), "") << other;
}

TEST_F(Evaluating, says_what_was_not_checked) {
    Evaluations evaluations = ask({});
    EXPECT_FALSE(is_fully_checked(evaluations));
    EXPECT_FALSE(is_fully_checked({}));
    evaluations.unresolved = {"nas.lan"};
    const Lines unchecked = review_plan({}, evaluations).unchecked;
    ASSERT_EQ(unchecked.size(), 2U);
    EXPECT_TRUE(unchecked[0].starts_with("lb1 has not checked this change")) << unchecked[0];
    announce("b1", {});
    EXPECT_TRUE(is_fully_checked(ask({})));
    EXPECT_FALSE(read_struct<Proposal>(tests::json_of("{'names':[],'applications':'[{}]'}")));
}

TEST_F(Evaluating, does_not_hide_an_opening_in_a_long_list) {
    Lines before = {app("z", "z.x", office)};
    Lines after = {app("z", "z.x")};
    for (std::size_t i = 0; i < evaluated_sites_max; ++i) {
        after.push_back(
            app(fmt::format("n{}", i), fmt::format("n{}.x", i), "'redirect-to':'https://z.x'"));
    }
    const Review many = review_locally(before, after);
    EXPECT_EQ(many.openings.size(), 1U);
    EXPECT_TRUE(many.access.back().ends_with(" more"));
}

TEST(PlanReview, names_the_balancers_only_if_they_differ) {
    const AccessChange common{{{}, "a.x"}, "x", "y"};
    const AccessChange single{{{}, "b.x"}, "x", "y"};
    const Evaluations evaluations{{{.balancer = "lb1", .changes = {common, single}},
                                   {.balancer = "lb2", .changes = {common}},
                                   {.balancer = "old", .unchecked = "it is old"},
                                   {.changes = {{{{}, "local.x"}, "x", "y"}}}}};
    EXPECT_EQ(review_plan({}, evaluations).access, (Lines{"a.x: x -> y", "b.x: x -> y, on lb1"}));
}

TEST(PlanReview, decides_by_the_verb_and_the_flags) {
    using enum SiteVerb;
    const Review opens{.openings = {"x"}};
    const Review rejected{.rejections = {"x"}};
    const Review closes{.lost_logins = {"x"}};
    const Consent script{};
    const Consent terminal{.has_terminal = true};
    enum Outcome : std::uint8_t { Continues, Asks, Fails };
    struct Row {
        SiteVerb verb;
        Review review;
        Consent consent;
        Outcome expected;
        Lines dropped{};
    };
    std::vector<Row> rows{
        {Set, rejected, {.drop_guards = true}, Fails},
        {Serve, {}, terminal, Asks, {"allow of a.x"}},
        {Serve, {}, script, Fails, {"allow of a.x"}},
        {Serve, rejected, script, Fails},
        {Serve, closes, script, Fails},
        {Serve, closes, {.force = true}, Continues},
        {Unserve, closes, script, Continues},
    };
    for (const SiteVerb verb : {Serve, Set, Unserve, Rollback}) {
        rows.insert(rows.end(),
                    {{verb, {}, script, Continues},
                     {verb, {}, terminal, Continues},
                     {verb, opens, script, Fails},
                     {verb, opens, {.force = true}, Fails},
                     {verb, opens, terminal, Asks},
                     {verb, opens, {.drop_guards = true}, Continues},
                     {verb, opens, {.drop_guards = true, .has_terminal = true}, Continues}});
    }
    for (int number = 0; const Row& row : rows) {
        const auto decided = decide(row.verb, row.review, row.dropped, row.consent);
        const Outcome allowed = decided && decided->has_value() ? Asks : Continues;
        EXPECT_EQ(decided ? allowed : Fails, row.expected) << "row " << number;
        ++number;
    }
}

TEST(DroppedGuards, include_a_ban_that_no_remaining_network_covers) {
    const auto banning = [](const std::string& networks) {
        return tests::applications_of({app("a", "a.x", "'deny':[" + networks + "]")});
    };
    const auto before = banning("'1.1.0.0/16','2.0.0.0/8'");
    EXPECT_EQ(lifted_bans(before, banning("'1.0.0.0/8'")), Lines{"the ban on 2.0.0.0/8 at a.x"});
    EXPECT_EQ(lifted_bans(before, banning("'1.0.0.0/8','2.0.0.0/8'")), Lines{});
}

TEST(DroppedGuards, list_a_removed_site_only_if_it_was_guarded_and_nothing_replaces_it) {
    const auto open = tests::applications_of({app("a", "a.x")});
    const auto guarded = tests::applications_of({app("a", "a.x", office)});
    EXPECT_EQ(removed_guarded_sites(guarded, {}), Lines{"a.x"});
    EXPECT_EQ(removed_guarded_sites(guarded, guarded), Lines{});
    EXPECT_EQ(removed_guarded_sites(open, {}), Lines{});
}

TEST(DroppedGuards, are_compared_within_the_files) {
    const auto open = tests::applications_of({app("a", "a.x")});
    const auto guarded = tests::applications_of({app("a", "a.x", guarded_admin)});
    const auto wide = tests::applications_of({app("a", "a.x", office)});
    const auto narrow = tests::applications_of({app("a", "a.x", "'allow':['10.1.0.0/16']")});
    EXPECT_EQ(dropped_guards(guarded, open), Lines{"basic-auth of a.x/admin"});
    EXPECT_EQ(dropped_guards(narrow, wide), Lines{});
    EXPECT_TRUE(adds_guards(open, guarded));
    EXPECT_TRUE(adds_guards(wide, narrow));
    EXPECT_FALSE(adds_guards(narrow, wide));
}

TEST_F(Evaluating, finds_an_opening_at_any_url_of_a_guarded_path) {
    const auto at = [](const std::string& name, const std::string& path, const std::string& more) {
        const bool is_folder = more.find("folder") != std::string::npos;
        return app(name, "a.x", fmt::format("'paths':['{}'],{}", path, more),
                   is_folder ? service::discard_port : 80);
    };
    const std::string open = "'hsts':true";
    const std::string limited = "'rate-limit':'5/s'";
    const Lines proxied = {at("root", "/", open), at("admin", "/admin", ann),
                           at("other", "/Admin/x", open)};
    EXPECT_EQ(review_locally(proxied, {at("admin", "/admin/", ann)}).access,
              Lines{"a.x/admin: basic auth -> everybody"});
    EXPECT_EQ(review_locally(proxied, {at("other", "/Admin/x", limited)}).access,
              Lines{"a.x/admin/x: basic auth -> everybody"});

    const std::string www = "'folder':'/srv/www'";
    const Lines files = {at("root", "/", www), at("page", "/page", www + "," + ann)};
    EXPECT_EQ(review_locally(files, {at("page", "/page", ann)}).access,
              Lines{"a.x/page.html: basic auth -> everybody"});
    EXPECT_EQ(review_locally(files, {at("page", "/page", www + "," + ann + "," + limited)}).access,
              Lines{});

    const Review feed = review_locally({at("root", "/", ann), at("feed", "/feed", open)},
                                       {at("feed", "/feed", limited)});
    EXPECT_EQ(feed.access, Lines{"a.x/FEED: basic auth -> everybody"});
    EXPECT_EQ(feed.openings, Lines{});
}

}  // namespace
}  // namespace scrimp::plan
