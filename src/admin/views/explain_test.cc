#include "admin/views/explain.h"

#include <gtest/gtest.h>

#include "admin/judgement/planned_rows_test.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t now = 1795457551;  // 2026-11-23T18:12:31Z

/// A balancer, two backends of `shop`, and nothing wrong.
struct Place {
    MembersView members{.now = now,
                        .members = {{.name = "b1",
                                     .address = "10.0.0.7:9999",
                                     .role = service::Role::Backend,
                                     .state = swim::State::Alive,
                                     .since = now - 60,
                                     .applications = 1},
                                    {.name = "b2",
                                     .address = "10.0.0.8:9999",
                                     .role = service::Role::Backend,
                                     .state = swim::State::Alive,
                                     .since = now - 60,
                                     .applications = 1},
                                    {.name = "lb1",
                                     .address = "10.0.0.1:9999",
                                     .role = service::Role::LoadBalancer,
                                     .state = swim::State::Alive,
                                     .since = now - 90,
                                     .self = true}}};
    StatusView status{
        .node_name = "lb1",
        .role = service::Role::LoadBalancer,
        .rollout = RolloutStatus{.phase = proxy::Phase::Idle, .revision = 4, .latest = 4}};
    RoutesView routes{.now = now,
                      .revision = 4,
                      .routes = {{.application = "shop",
                                  .listen_port = 443,
                                  .protocol = "http",
                                  .domains = {"shop.test", "*.shop.test"},
                                  .upstreams = {{.member_name = "b1",
                                                 .endpoint = "10.0.0.7:80",
                                                 .state = service::Availability::Healthy,
                                                 .since = now - 20},
                                                {.member_name = "b2",
                                                 .endpoint = "10.0.0.8:80",
                                                 .state = service::Availability::Healthy,
                                                 .since = now - 20}}}}};
    std::vector<OwnApplication> own{};  ///< If there are any, this is a backend.

    UpstreamRow& b2() { return routes.routes[0].upstreams[1]; }
    void b2_is_out(service::Availability state, std::string reason) {
        b2().state = state;
        b2().reason = std::move(reason);
        b2().in_rotation = false;
    }
    [[nodiscard]] ExplainSources known() {
        add_verdicts(routes);
        const RoutesView* const routed = own.empty() ? &routes : nullptr;
        status.judged = judge({.now = now,
                               .is_known = true,
                               .alive = 3,
                               .routes = routed,
                               .rollout = &*status.rollout,
                               .proxy = "nginx",
                               .own = own,
                               .offline = members.offline});
        return {members, status, routed, own};
    }
    [[nodiscard]] ExplainView ask(std::string_view subject) {
        const Result<ExplainView> view = explain(subject, known());
        EXPECT_TRUE(view.has_value()) << (view ? "" : view.error().message);
        return view.value_or(ExplainView());
    }
    [[nodiscard]] std::string refused(std::string_view subject) {
        const Result<ExplainView> view = explain(subject, known());
        return view ? "" : view.error().message;
    }
};

/// Of the first explanation.
std::string sentence_about(const ExplainView& view, std::string_view about) {
    for (const Finding& finding : view.explanations.at(0).findings) {
        if (finding.about == about) return finding.sentence;
    }
    return "nothing about it";
}

TEST(Explain, says_who_serves_a_domain_when_all_is_well) {
    const ExplainView view = Place().ask("shop.test");
    EXPECT_TRUE(view.served());
    EXPECT_EQ(explain_text(view),
              "application shop on port 443 is up, served by 2 of 2 backends\n"
              "  WHAT               SINCE  WHY\n"
              "  b1 at 10.0.0.7:80  20 s   gets traffic\n"
              "  b2 at 10.0.0.8:80  20 s   gets traffic\n");
    const Json json = parse_json(explain_json(view)).value();
    EXPECT_EQ(json["served"], true);
    EXPECT_EQ(json["explanations"][0]["findings"][1]["about"], "b2 at 10.0.0.8:80");
}

TEST(Explain, tells_every_state_of_a_backend_in_words) {
    struct Case {
        service::Availability state;
        const char* reason;
        const char* sentence;
    };
    const std::vector<Case> cases{
        {service::Availability::Unhealthy, "Target.Timeout",
         "gets no traffic: its health check fails: no answer in time"},
        {service::Availability::Unhealthy, "Target.ResponseCodeMismatch: 503",
         "gets no traffic: its health check fails: it answers with an unexpected status "
         "(503)"},
        {service::Availability::Initial, "Target.InitialHealthChecking",
         "gets no traffic: its first health checks are under way"},
        {service::Availability::Draining, "Target.DeregistrationInProgress",
         "gets no traffic: it is draining and gets no new requests"},
        {service::Availability::Maintenance, "disk swap",
         "gets no traffic: an operator has taken it out of service: disk swap"},
        {service::Availability::Unavailable, "Target.ConnectionRefused",
         "gets no traffic: requests or connections from this balancer to it fail: nothing listens "
         "there"}};
    for (const Case& each : cases) {
        Place place;
        place.b2_is_out(each.state, each.reason);
        const ExplainView view = place.ask("shop");
        EXPECT_TRUE(view.served());
        EXPECT_TRUE(view.explanations[0].verdict.find(", served by 1 of 2 backends") !=
                    std::string::npos)
            << view.explanations[0].verdict;
        EXPECT_EQ(sentence_about(view, "b2 at 10.0.0.8:80"), each.sentence);
    }
}

/// The first lines of the answer: the verdict and the remedy.
std::string first_lines(Place& place, std::string_view subject) {
    const std::string text = explain_text(place.ask(subject));
    return text.substr(0, text.find("  WHAT"));
}

/// Returns "CODE" if the subject's verdict begins with `verdict`, else the verdict.
std::string code_after(Place& place, std::string_view subject, std::string_view verdict) {
    const Explanation first = place.ask(subject).explanations.at(0);
    return first.verdict.starts_with(verdict) ? std::string(first.problem.code()) : first.verdict;
}

TEST(Explain, begins_with_the_judgement_its_cause_and_the_remedy) {
    Place place;
    place.b2_is_out(service::Availability::Unavailable, "Target.ConnectionRefused");
    EXPECT_EQ(first_lines(place, "shop.test"),
              "application shop on port 443 is degraded, served by 1 of 2 backends: shop on b2 is "
              "not listening on port 80 (20 s). [app-not-listening]\n  Start the application.\n");
    EXPECT_EQ(code_after(place, "b2", "serves 0 of 1 application"), "app-not-listening");
    EXPECT_EQ(first_lines(place, "b1"), "machine b1 serves 1 of 1 application\n");
    place.b2_is_out(service::Availability::Maintenance, "Target.Maintenance: new disk");
    EXPECT_EQ(code_after(place, "shop.test", "is up, served by 1 of 2 backends"), "maintenance");
    place.routes.routes[0].upstreams.erase(place.routes.routes[0].upstreams.begin());
    EXPECT_EQ(code_after(place, "shop.test", "is down as planned"), "maintenance");
    EXPECT_FALSE(place.ask("shop.test").served());
}

TEST(Explain, calls_a_site_down_whose_requests_fail) {
    Place place;
    const proxy::TrafficFigures failing{
        .requests = 60, .errors = 60, .per_second = 1, .error_share = 1};
    place.routes.routes[0].traffic = failing;
    place.b2().traffic = failing;
    EXPECT_EQ(code_after(place, "shop.test", "is down"), "app-errors");
    const ExplainView view = place.ask("shop.test");
    EXPECT_FALSE(view.served());
    EXPECT_EQ(sentence_about(view, "b2 at 10.0.0.8:80"),
              "gets traffic, and its requests fail; 1.0 requests/s, 100% errors");
    EXPECT_EQ(code_after(place, "b2", "serves 0 of 1 application"), "app-errors");
}

TEST(Explain, says_that_a_stopped_proxy_passes_nothing_on) {
    Place place;
    place.status.rollout->unheard = true;
    EXPECT_EQ(code_after(place, "shop.test", "is down"), "proxy-not-running");
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "b2 at 10.0.0.8:80"),
              "gets no traffic: the proxy does not serve this application");
}

TEST(Explain, tells_that_an_unwell_one_is_tried_for_want_of_others) {
    Place place;
    place.b2().state = service::Availability::Unhealthy;
    place.b2().reason = "Target.Timeout";
    place.b2().note = "the application has no other healthy backend";
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "b2 at 10.0.0.8:80"),
              "gets traffic, although its health check fails: no answer in time; "
              "the application has no other healthy backend");
}

TEST(Explain, tells_of_damping_slow_starts_and_suspicion) {
    Place place;
    place.b2().in_rotation = false;
    place.b2().note = "held back: it failed several times within minutes for 40 s";
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "b2 at 10.0.0.8:80"),
              "gets no traffic: held back: it failed several times within minutes for 40 s");
    place = {};
    place.b2().weight = 25;
    place.b2().note = "starts slowly";
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "b2 at 10.0.0.8:80"),
              "gets traffic, 25% of a full share; starts slowly");
    place = {};
    place.members.members[1].state = swim::State::Suspect;
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "b2 at 10.0.0.8:80"),
              "gets traffic; its agent is suspected: other machines get no answer from it");
}

TEST(Explain, tells_why_an_announcement_is_refused) {
    Place place;
    place.routes.routes.push_back(
        {.application = "rival",
         .listen_port = 443,
         .domains = {"rival.test"},
         .upstreams = {{.member_name = "b2",
                        .endpoint = "10.0.0.8:81",
                        .state = service::Availability::Healthy,
                        .in_rotation = false,
                        .note = "not routed: its announcement is refused"}}});
    place.routes.refusals.push_back({"b2", "rival", "admission: admits no port 443 for b2", false,
                                     service::RefusalKind::Admission});
    const ExplainView view = place.ask("rival.test");
    EXPECT_FALSE(view.served());
    EXPECT_EQ(code_after(place, "rival.test", "is down"), "site-not-allowed");
    EXPECT_EQ(sentence_about(view, "b2 at 10.0.0.8:81"),
              "gets no traffic: its announcement is refused: admission: admits no port 443 for b2");
    // Of a node, all that it announces.
    EXPECT_EQ(place.ask("b2").explanations[0].findings.size(), 3u);
}

TEST(Explain, tells_what_the_proxy_does_not_take) {
    Place place;
    place.status.rollout->left_out = {{"shop", 443, "b1, b2", "host not found"}};
    const ExplainView view = place.ask("shop.test");
    EXPECT_FALSE(view.served());
    EXPECT_EQ(code_after(place, "shop.test", "is down"), "proxy-rejects-site");
    EXPECT_FALSE(place.ask("b1").served());
}

TEST(Explain, tells_what_keeps_a_change_from_the_proxy) {
    Place place;
    place.status.rollout->pinned = "abc";
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "rollout"),
              "the proxy is pinned to generation abc: changes are not applied until you run "
              "`scrimplb config unpin`");
    place.status.rollout =
        RolloutStatus{.phase = proxy::Phase::Idle, .failure = "reload-failed, no nginx"};
    EXPECT_EQ(sentence_about(place.ask("b1"), "rollout"),
              "the last change failed: reload-failed, no nginx");
    place.status.rollout =
        RolloutStatus{.phase = proxy::Phase::Waiting, .waits_for = "5 old workers"};
    EXPECT_EQ(sentence_about(place.ask("lb1"), "rollout"),
              "the latest change is waiting for 5 old workers");
    place.status.rollout =
        RolloutStatus{.phase = proxy::Phase::Checking, .revision = 4, .latest = 5};
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "rollout"),
              "the latest change is on its way to the proxy: checking");
}

TEST(Explain, tells_of_a_certificate_that_ends) {
    Place place;
    place.routes.routes[0].certified_until = now + 12 * 86400;
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "certificate"), "expires in 12 days");
    place.routes.routes[0].certified_until = now - 1;
    EXPECT_EQ(sentence_about(place.ask("shop.test"), "certificate"),
              "has expired: clients refuse it");
}

TEST(Explain, follows_a_pattern_as_a_proxy_does) {
    Place place;
    place.routes.routes.push_back({.application = "blog",
                                   .listen_port = 443,
                                   .domains = {"blog.shop.test"},
                                   .upstreams = {{.member_name = "b1"}}});
    EXPECT_EQ(place.ask("x.shop.test").explanations[0].about, "application shop on port 443");
    EXPECT_EQ(place.ask("BLOG.shop.test").explanations[0].about, "application blog on port 443");
    EXPECT_EQ(place.ask("BLOG.shop.test").explanations.size(), 1u);
    // Paths: two applications on one domain.
    place.routes.routes.push_back({.application = "api",
                                   .listen_port = 443,
                                   .domains = {"blog.shop.test"},
                                   .upstreams = {{.member_name = "b2"}}});
    EXPECT_EQ(place.ask("blog.shop.test").explanations.size(), 2u);
}

TEST(Explain, follows_the_path_and_the_port_of_a_url) {
    Place place;
    place.routes.routes.push_back({.application = "api",
                                   .listen_port = 443,
                                   .domains = {"shop.test"},
                                   .paths = {"/api"},
                                   .upstreams = {{.member_name = "b1"}}});
    place.routes.routes.push_back({.application = "plain",
                                   .listen_port = 80,
                                   .domains = {"shop.test"},
                                   .upstreams = {{.member_name = "b1"}}});
    const auto served_at = [&place](std::string_view url) {
        const ExplainView view = place.ask(url);
        EXPECT_EQ(view.explanations.size(), 1U) << url;
        return view.explanations.at(0).about;
    };
    EXPECT_EQ(served_at("https://shop.test/api/cart?a=b"), "application api on port 443");
    EXPECT_EQ(served_at("https://shop.test/apis"), "application shop on port 443");
    EXPECT_EQ(served_at("https://shop.test"), "application shop on port 443");
    EXPECT_EQ(served_at("http://shop.test/api"), "application plain on port 80");
    EXPECT_EQ(place.ask("shop.test").explanations.size(), 3U);
    place.routes.routes[1].paths = {"/api/"};
    EXPECT_EQ(served_at("https://shop.test//%61pi/cart"), "application api on port 443");
    EXPECT_EQ(served_at("https://shop.test/api"), "application shop on port 443");
    for (const char* url :
         {" <HTTPS://Shop.test./api/x#top> ", "wss://shop.test/api/*", "shop.test:443/api/"})
        EXPECT_EQ(served_at(url), "application api on port 443");
    place.routes.routes = {place.routes.routes[1]};
    EXPECT_EQ(served_at("shop.test/other"), "shop.test/other");
    EXPECT_FALSE(place.ask("shop.test/other").served());
}

TEST(BackendSites, that_differ_only_by_path_have_different_names) {
    Place place;
    place.own = {{.name = "shop", .listen_port = 443, .domains = {"shop.test"}},
                 {.name = "api", .listen_port = 443, .domains = {"shop.test"}, .paths = {"/api"}}};
    const std::vector<Site> sites = place.known().status.judged.sites;
    ASSERT_EQ(sites.size(), 2U);
    EXPECT_EQ(sites[0].name, "shop.test");
    EXPECT_EQ(sites[1].name, "shop.test/api");
    EXPECT_EQ(sites[1].place, "shop.test:443/api");
}

TEST(Explain, tells_of_machines_that_are_gone_or_serve_nothing) {
    Place place;
    place.routes.routes.clear();
    EXPECT_EQ(first_lines(place, "b1"),
              "machine b1 serves nothing yet: its list of 1 application has not arrived\n");
    place.members.members[0].applications = 0;
    EXPECT_EQ(first_lines(place, "b1"), "machine b1 serves nothing: it announces no application\n");
    place.members.members[0].state = swim::State::Dead;
    EXPECT_EQ(code_after(place, "b1", "is offline"), "machine-offline");
    place.members.members[0].state = swim::State::Left;
    EXPECT_EQ(first_lines(place, "b1"), "machine b1 has left the cluster (60 s)\n");
}

TEST(Explain, tells_that_applications_live_on_without_their_agent) {
    Place place;
    place.members.members[0].state = swim::State::Dead;
    EXPECT_EQ(code_after(place, "b1", "is offline, and still serves 1 of 1 application"),
              "node-not-running");
    EXPECT_TRUE(place.ask("b1").served());
}

TEST(Explain, tells_an_announcement_that_is_refused_as_a_whole) {
    Place place;
    place.routes.routes.clear();
    place.routes.refusals.push_back({"b1", "", "the permit has expired"});
    EXPECT_EQ(sentence_about(place.ask("b1"), "announcement"),
              "is refused as a whole: the permit has expired");
    EXPECT_EQ(place.refused("shop.test"),
              "'shop.test' is not known here: no machine, application or domain has this name; b1 "
              "may serve it, but that machine's whole announcement is refused: the permit has "
              "expired");
}

TEST(Explain, suggests_what_may_have_been_meant) {
    EXPECT_EQ(Place().refused("shop.tets"),
              "'shop.tets' is not known here: no machine, application or domain has this name; did "
              "you mean 'shop.test'?");
}

TEST(Explain, says_on_a_load_balancer_what_it_is) {
    EXPECT_EQ(Place().ask("lb1").explanations[0].verdict, "is a load balancer: 1 of 1 site up");
}

TEST(Explain, knows_on_a_backend_what_is_its_own) {
    Place place;
    place.members.members[0].self = true;
    place.own = {{.name = "shop",
                  .listen_port = 443,
                  .domains = {"shop.test"},
                  .state = service::Availability::Maintenance,
                  .reason = "Target.Maintenance: disk swap",
                  .since = now - 30}};
    EXPECT_EQ(first_lines(place, "b1"),
              "machine b1 is a backend: 0 of 1 site up, 1 in maintenance\n");
    EXPECT_EQ(sentence_about(place.ask("b1"), "application shop"),
              "is down as planned: shop on this machine is in maintenance: disk swap.");
    EXPECT_EQ(first_lines(place, "b2"),
              "machine b2 is a backend: run this command on a load balancer to see which requests "
              "it receives\n");
    EXPECT_EQ(code_after(place, "shop.test", "is down as planned"), "maintenance");
    EXPECT_NE(place.refused("wiki.test").find("this node is a backend"), std::string::npos);
}

}  // namespace
}  // namespace scrimp::admin
