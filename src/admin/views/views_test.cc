#include <gtest/gtest.h>

#include "admin/http/http.h"
#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/judgement.h"
#include "admin/judgement/planned_rows_test.h"
#include "admin/views/lists.h"
#include "admin/views/status.h"
#include "problems/certificate_kinds.h"
#include "problems/site_kinds.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t now = 1795457551;  // 2026-11-23T18:12:31Z

Json parsed(const std::string& text) {
    const Result<Json> json = parse_json(text);
    EXPECT_TRUE(json.has_value()) << text;
    return json.value_or(Json());
}

StatusView a_balancer() {
    StatusView view;
    view.version = "1.2.3";
    view.node_name = "lb1";
    view.role = service::Role::LoadBalancer;
    view.now = now;
    view.started = now - 7200;
    view.address = "10.0.0.1:9999";
    view.alive = 3;
    view.traffic = TrafficStatus{.applications = 2, .upstreams = 5, .in_rotation = 4, .serving = 4};
    view.rollout = RolloutStatus{
        .phase = proxy::Phase::Idle, .generation = "abc", .revision = 9, .latest = 9, .reloads = 7};
    return view;
}

RoutesView two_routes() {
    RoutesView view{.now = now, .revision = 4};
    view.routes.push_back({.application = "web",
                           .listen_port = 443,
                           .protocol = "http",
                           .domains = {"a.test", "b.test"},
                           .upstreams = {{.member_name = "b1",
                                          .endpoint = "10.0.0.7:8080",
                                          .state = service::Availability::Healthy,
                                          .since = now - 20},
                                         {.member_name = "b2",
                                          .endpoint = "10.0.0.8:8080",
                                          .state = service::Availability::Maintenance,
                                          .reason = "Target.Maintenance: disk swap",
                                          .in_rotation = false}}});
    view.refusals.push_back({"b9", "shop", "its name is taken"});
    return view;
}

TEST(Members, are_a_table_and_a_list) {
    MembersView view{now,
                     {{.name = "lb1",
                       .address = "10.0.0.1:9999",
                       .role = service::Role::LoadBalancer,
                       .state = swim::State::Alive,
                       .incarnation = 3,
                       .since = now - 20,
                       .self = true},
                      {.name = "b1",
                       .address = "10.0.0.7:9999",
                       .role = service::Role::Backend,
                       .state = swim::State::Suspect,
                       .since = now,
                       .applications = 2}}};
    EXPECT_EQ(
        members_text(view),
        "NAME             ADDRESS        ROLE           STATE    SINCE  APPLICATIONS  REMARK\n"
        "lb1 (this node)  10.0.0.1:9999  load-balancer  alive    20 s   0\n"
        "b1               10.0.0.7:9999  backend        suspect  0 s    2             other "
        "machines get no answer from it\n");
    const Json json = parsed(members_json(view));
    ASSERT_EQ(json["members"].size(), 2U);
    EXPECT_EQ(json["members"][0]["incarnation"], 3);
    EXPECT_EQ(json["members"][0]["since"], "2026-11-23T18:12:11Z");
    EXPECT_EQ(json["members"][1]["state"], "suspect");
    EXPECT_EQ(json["members"][1]["offline"], false);

    view.members[1].state = swim::State::Dead;
    view.offline = {{.name = "b1", .since = now},
                    {.name = "b7",
                     .address = "10.0.0.9:9999",
                     .role = service::Role::Backend,
                     .since = now - 7200}};
    EXPECT_EQ(
        members_text(view),
        "NAME             ADDRESS        ROLE           STATE    SINCE  APPLICATIONS  REMARK\n"
        "lb1 (this node)  10.0.0.1:9999  load-balancer  alive    20 s   0\n"
        "b1               10.0.0.7:9999  backend        offline  0 s    2             " +
            machine_offline_problem("b1").fix +
            "\n"
            "b7               10.0.0.9:9999  backend        offline  2 h    0             " +
            machine_offline_problem("b7").fix + "\n");
    const Json rows = parsed(members_json(view))["members"];
    ASSERT_EQ(rows.size(), 3U);
    EXPECT_EQ(rows[2]["state"], "dead");
    EXPECT_EQ(rows[2]["offline"], true);
}

std::string judged_text(const RoutesView& view) {
    return routes_text(view, judge_rows({.now = now, .routes = &view}));
}

TEST(Routes, tell_who_gets_traffic_and_why_others_do_not) {
    EXPECT_EQ(
        judged_text(two_routes()),
        "web on port 443: a.test b.test\n"
        "  up: web on b2 is in maintenance: disk swap.\n"
        "  BACKEND  ENDPOINT       STATE        TRAFFIC  SINCE  WHY\n"
        "  b1       10.0.0.7:8080  healthy      100%     20 s\n"
        "  b2       10.0.0.8:8080  maintenance  none     -      an operator has taken it out of "
        "service: disk swap\n"
        "refused:\n"
        "  b9, application 'shop': its name is taken\n");
    const Json json = parsed(routes_json(two_routes()));
    EXPECT_EQ(json["routes"][0]["domains"], Json({"a.test", "b.test"}));
    EXPECT_EQ(json["routes"][0]["upstreams"][1]["reason"], "Target.Maintenance: disk swap");
    EXPECT_EQ(json["routes"][0]["upstreams"][1]["why"],
              "an operator has taken it out of service: disk swap");
    EXPECT_FALSE(json["routes"][0]["upstreams"][0].contains("why"));
    EXPECT_EQ(json["routes"][0]["upstreams"][0]["reason"], "") << "it is healthy";
    EXPECT_EQ(json["routes"][0]["upstreams"][1]["in_rotation"], false);
    EXPECT_EQ(json["refusals"][0]["application"], "shop");
}

TEST(Routes, tell_options_and_the_share_of_a_canary) {
    RoutesView view = two_routes();
    view.routes[0].options = R"("body-limit":"2m","hsts":true)";
    view.routes[0].upstreams[0].weight = 256;
    view.routes[0].upstreams[1].in_rotation = true;
    view.routes[0].upstreams[1].weight = 13;
    const std::string text = judged_text(view);
    EXPECT_TRUE(
        text.starts_with("web on port 443: a.test b.test\n"
                         "  up: web on b2 is in maintenance: disk swap.\n"
                         "  \"body-limit\":\"2m\",\"hsts\":true\n"));
    EXPECT_NE(text.find("healthy      100% "), std::string::npos);
    EXPECT_NE(text.find("maintenance  5% "), std::string::npos);
    EXPECT_EQ(parsed(routes_json(view))["routes"][0]["options"]["body-limit"], "2m");
}

TEST(Routes, say_so_when_there_are_none) {
    EXPECT_EQ(routes_text({}, {}), "no application is routed\n");
}

TEST(Status, begins_with_the_sites) {
    StatusView view = a_balancer();
    const RoutesView routes{
        .now = now,
        .routes = {{.application = "shop",
                    .listen_port = 443,
                    .domains = {"xn--mnchen-3ya.example"},
                    .upstreams = {{.member_name = "b1", .endpoint = "10.0.0.7:80"}}},
                   {.application = "blog",
                    .listen_port = 443,
                    .domains = {"blog.example"},
                    .upstreams = {{.member_name = "b2",
                                   .endpoint = "10.0.0.8:80",
                                   .state = service::Availability::Unavailable,
                                   .reason = "Target.ConnectionRefused",
                                   .in_rotation = false,
                                   .since = now - 180}}}}};
    view.judged =
        judge_rows({.now = now,
                    .is_known = true,
                    .alive = 3,
                    .routes = &routes,
                    .rollout = &*view.rollout,
                    .offline = {{.name = "b7", .address = "10.0.0.9:9999", .since = now - 7200}}});
    EXPECT_EQ(status_text(view),
              "1 of 2 sites up; 1 machine offline\n"
              "\n"
              "down          blog.example     blog on b2 is not listening on port 80 (3 min). "
              "[app-not-listening]\n"
              "              Start the application.\n"
              "offline       b7 is offline (2 h). [machine-offline]\n"
              "              " +
                  machine_offline_problem("b7").fix +
                  "\n"
                  "up            münchen.example\n"
                  "\n"
                  "node          lb1, load-balancer at 10.0.0.1:9999; scrimplb 1.2.3, up 2 h\n"
                  "state         degraded\n"
                  "members       3 alive\n");
    const Json json = parsed(status_json(view));
    EXPECT_EQ(json["degraded"], true);
    EXPECT_EQ(json["warnings"].size(), 2U);
    EXPECT_EQ(json["sites"]["up"], 1);
    EXPECT_EQ(json["sites"]["troubled"][0]["name"], "blog.example");
    EXPECT_EQ(json["sites"]["troubled"][0]["remedy"], json["problems"][0]["fix"]);
    EXPECT_EQ(json["problems"][0]["code"], "app-not-listening");
    EXPECT_EQ(json["problems"][0]["sites"], Json::array({"blog.example"}));
    EXPECT_EQ(json["problems"][1]["severity"], "warning");
    EXPECT_EQ(json["offline"][0]["name"], "b7");
    EXPECT_EQ(json["rollout"]["generation"], "abc");
    EXPECT_EQ(json["traffic"]["in_rotation"], 4);
}

TEST(Status, shows_the_first_of_many_sites) {
    StatusView view = a_balancer();
    for (int i = 0; i < 30; ++i)
        view.judged.sites.push_back({.application = std::to_string(i), .name = std::to_string(i)});
    Site& last = view.judged.sites[29];
    last.set(SiteState::Down, {&problems::app_errors, "29", "It fails."});
    view.judged.problems = {{last.problem, ProblemSeverity::Error, std::nullopt, {last}}};
    const std::string text = status_text(view);
    EXPECT_TRUE(text.starts_with(
        "29 of 30 sites up\n\ndown          29  It fails. [app-errors]\nup            0\n"));
    EXPECT_NE(text.find("              Run `scrimplb apps` to see 9 more sites.\n"),
              std::string::npos);
}

TEST(Status, repeats_the_latest_warnings_of_the_log) {
    StatusView view = a_balancer();
    view.lately = {{.number = 7, .at = now - 60, .severity = Severity::Warning, .text = "a clone"}};
    EXPECT_TRUE(status_text(view).ends_with("lately        60 s ago: a clone\n"));
    EXPECT_EQ(parsed(status_json(view))["lately"][0]["text"], "a clone");
    EXPECT_EQ(parsed(status_json(view))["degraded"], false);
}

TEST(Status, of_a_balancer_tells_whom_its_operator_keeps_out) {
    StatusView view = a_balancer();
    view.withheld = {{.state = service::Availability::Maintenance,
                      .reason = "Target.Maintenance: new disk",
                      .node = "b1"},
                     {.application = "shop",
                      .state = service::Availability::Maintenance,
                      .reason = "Target.Maintenance",
                      .node = "b2"}};
    EXPECT_NE(status_text(view).find("maintenance   b1: new disk\n"
                                     "maintenance   shop on b2\n"),
              std::string::npos);
    const Json withheld = parsed(status_json(view))["withheld"];
    EXPECT_EQ(withheld[0], (Json{{"node", "b1"},
                                 {"state", "maintenance"},
                                 {"reason", "Target.Maintenance: new disk"}}));
    EXPECT_EQ(withheld[1]["application"], "shop");
}

TEST(Status, shows_the_certificate_that_ends_first) {
    StatusView view = a_balancer();
    constexpr std::int64_t day = 86400;
    for (int i = 0; i < 7; ++i) {
        view.certificates.push_back({.name = "c" + std::to_string(i),
                                     .domains = {"a.example"},
                                     .fingerprint = "0123456789abcdef",
                                     .not_after = now + (60 - i) * day + 1});
    }
    view.certificates.push_back(
        {.name = "", .domains = {"b.example"}, .fingerprint = "f", .not_after = now - 1});
    const std::string text = status_text(view);
    EXPECT_NE(text.find("8; the first to expire is tls-chain-location: expired"),
              std::string::npos);
    EXPECT_EQ(text.find("c6"), std::string::npos);
    const Json rows = parsed(status_json(view))["certificates"];
    EXPECT_EQ(rows.size(), 8u);
    EXPECT_EQ(rows[0]["days_left"], 60);
    EXPECT_EQ(rows[7]["days_left"], -1);
}

TEST(Status, tells_what_a_change_waits_for_beside_the_rollout) {
    StatusView view = a_balancer();
    view.rollout->waits_for = "5 old workers";
    view.certificates.push_back(
        {.name = "c", .domains = {"a.example"}, .fingerprint = "f", .not_after = now + 86400});
    const std::string text = status_text(view);
    EXPECT_NE(text.find("proxy         5 old workers\n"), std::string::npos) << text;
}

TEST(Routes, say_when_the_first_certificate_ends) {
    RoutesView view = two_routes();
    view.routes[0].certified_until = now + 12 * 86400;
    EXPECT_NE(judged_text(view).find(", its certificate expires in 12 days\n"), std::string::npos);
    EXPECT_EQ(parsed(routes_json(view))["routes"][0]["certified_until"], "2026-12-05T18:12:31Z");
    view.routes[0].certificate_fault = {&problems::certificate_unusable, "",
                                        "/c/a.crt is refused by the proxy (why)"};
    EXPECT_EQ(parsed(routes_json(view))["routes"][0]["certificate_fault"],
              view.routes[0].certificate_fault.cause);
    EXPECT_NE(judged_text(view).find("/c/a.crt is refused by the proxy (why)"), std::string::npos);
    view.routes[0].certified_until = now;
    EXPECT_NE(judged_text(view).find(", its certificate has expired: clients refuse it\n"),
              std::string::npos);
}

TEST(Generations, are_listed_the_latest_first) {
    const GenerationsView view{now,
                               {{"abc", now - 20, 9, 1200, "web: new", true, false},
                                {"def", now - 300, 8, 900, "first", false, true}}};
    EXPECT_EQ(generations_text(view),
              "GENERATION  AGE    BYTES  STATE   WHY\n"
              "abc         20 s   1200   served  web: new\n"
              "def         5 min  900    pinned  first\n");
    EXPECT_EQ(parsed(generations_json(view))["generations"][1]["pinned"], true);
    EXPECT_EQ(generations_text({}), "no configuration has been saved yet\n");
}

TEST(Http, tells_a_problem_as_json_whatever_is_in_it) {
    const Response response = problem(404, "no \"such\"\nthing");
    EXPECT_EQ(response.status, 404);
    const Json json = parsed(response.body);
    EXPECT_EQ(json["title"], "Not Found");
    EXPECT_EQ(json["detail"], "no \"such\"\\x0athing");
}

TEST(Http, knows_two_formats) {
    EXPECT_EQ(format_of({}), Format::Json);
    EXPECT_EQ(format_of({.query = {{"format", "text"}}}), Format::Text);
    EXPECT_FALSE(format_of({.query = {{"format", "xml"}}}).has_value());
}

}  // namespace
}  // namespace scrimp::admin
