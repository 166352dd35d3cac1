#include "admin/views/applications.h"

#include <gtest/gtest.h>

#include "admin/judgement/planned_rows_test.h"
#include "problems/site_kinds.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t now = 1795457551;  // 2026-11-23T18:12:31Z
constexpr std::int64_t day = 24 * 3600;

UpstreamRow upstream(service::Availability state, bool in_rotation) {
    return {
        .member_name = "b", .endpoint = "10.0.0.7:80", .state = state, .in_rotation = in_rotation};
}

RouteRow route(const char* name, std::vector<UpstreamRow> upstreams) {
    return {.application = name,
            .listen_port = 443,
            .protocol = "http",
            .domains = {"a.test", "b.test", "c.test"},
            .upstreams = std::move(upstreams)};
}

Json parsed(const std::string& text) {
    const Result<Json> json = parse_json(text);
    EXPECT_TRUE(json.has_value()) << text;
    return json.value_or(Json());
}

TEST(Applications, of_a_balancer_are_told_with_how_each_is_served) {
    RoutesView routes{.now = now};
    routes.routes = {route("blog", {upstream(service::Availability::Healthy, true),
                                    upstream(service::Availability::Maintenance, false)}),
                     route("deaf", {upstream(service::Availability::Unhealthy, true)}),
                     route("gone", {upstream(service::Availability::Draining, false)}),
                     route("odd", {upstream(service::Availability::Healthy, true)}),
                     route("twin", {upstream(service::Availability::Healthy, false)})};
    routes.routes[0].guards = {"allow"};
    routes.routes[4].domains.back() = "d.test";
    routes.routes[0].certified_until = now + 41 * day + 5;
    routes.routes[1].certified_until = now - 5;
    routes.routes[2].certified_until = now + day;
    const RolloutStatus rollout{
        .left_out = {{.application = "odd", .listen_port = 443, .nodes = "b", .reason = "taken"}}};
    const Judgement judgement =
        judge_rows({.now = now, .routes = &routes, .rollout = &rollout, .proxy = "nginx"});
    const ApplicationsView view = routed_applications(routes, rollout.left_out, judgement);
    EXPECT_EQ(applications_text(view),
              "APPLICATION  PORT  STATE        BACKENDS  CERTIFICATE  GUARDS\n"
              "deaf         443   down         0 of 1    expired      none\n"
              "  at a.test, b.test and 1 more\n"
              "  deaf on b fails its health check. Check the application's log.\n"
              "odd          443   down         0 of 1    -            none\n"
              "  at a.test, b.test and 1 more\n"
              "  nginx on this machine rejects the configuration for odd: taken. Correct that\n"
              "  error, or change the options of odd on b.\n"
              "twin         443   down         0 of 1    -            none\n"
              "  at a.test, b.test and 1 more\n"
              "  twin on b is healthy but receives no requests. Run `scrimplb explain b` for\n"
              "  details.\n"
              "gone         443   maintenance  0 of 1    1 day        none\n"
              "  at a.test, b.test and 1 more\n"
              "  gone on b is draining and receives no new requests.\n"
              "blog         443   up           1 of 2    41 days      allow\n"
              "  at a.test, b.test and 1 more\n"
              "  blog on b is in maintenance.\n");
    const Json json = parsed(applications_json(view))["applications"];
    ASSERT_EQ(json.size(), 5U);
    EXPECT_EQ(json[0], (Json{{"application", "blog"},
                             {"listen_port", 443},
                             {"protocol", "http"},
                             {"domains", {"a.test", "b.test", "c.test"}},
                             {"state", "served"},
                             {"backends", 2},
                             {"in_rotation", 1},
                             {"serving", 1},
                             {"certificate_days", 41},
                             {"site",
                              {{"name", "a.test and 2 more"},
                               {"place", "a.test:443"},
                               {"url", "https://a.test/"},
                               {"state", "up"},
                               {"planned", true},
                               {"guards", {"allow"}},
                               {"code", "maintenance"},
                               {"reason", "blog on b is in maintenance."}}}}));
    for (std::size_t i = 0;
         const char* const state : {"served", "failing-open", "unserved", "left-out", "refused"}) {
        EXPECT_EQ(json[i++]["state"], state);
    }
    EXPECT_EQ(json[1]["certificate_days"], -1);
    EXPECT_FALSE(json[4].contains("certificate_days"));
}

TEST(Applications, of_a_backend_are_down_if_they_fail_for_all_balancers) {
    const auto instance = [](std::uint16_t port) {
        return OwnApplication{
            .name = "shop", .application_port = port, .state = service::Availability::Healthy};
    };
    const Problem unreachable{&problems::app_unreachable, "shop", "No connection."};
    Situation situation{.now = now,
                        .is_known = true,
                        .own = {instance(8080), instance(8081)},
                        .own_faults = {{"lb1", "shop", 8080, unreachable}},
                        .balancers = 2};
    const std::vector<Site> sites = judge_rows(situation).sites;
    EXPECT_EQ(sites[0].state, SiteState::Degraded);
    EXPECT_EQ(sites[0].problem, unreachable);
    EXPECT_EQ(sites[1].state, SiteState::Up);

    situation.own_faults.push_back({"lb2", "shop", 8080, unreachable});
    EXPECT_EQ(judge_rows(situation).sites[0].state, SiteState::Degraded)
        << "the other target works";
    situation.own.pop_back();
    EXPECT_EQ(judge_rows(situation).sites[0].state, SiteState::Down);
}

TEST(Applications, of_a_backend_are_told_with_their_latest_check) {
    using std::chrono::milliseconds;
    ApplicationsView view{.now = now,
                          .own = {{.name = "blog",
                                   .listen_port = 443,
                                   .application_port = 8080,
                                   .protocol = "http",
                                   .domains = {"a.test"},
                                   .state = service::Availability::Maintenance,
                                   .reason = "Target.Maintenance: new disk",
                                   .since = now - 600,
                                   .check = "http",
                                   .found = "well",
                                   .took = milliseconds{12},
                                   .hindrance = "too many open files",
                                   .weight = 30,
                                   .configured_weight = 100},
                                  {.name = "shop",
                                   .application_port = 8081,
                                   .state = service::Availability::Initial,
                                   .reason = "Target.InitialHealthChecking",
                                   .since = now - 1,
                                   .check = "tcp",
                                   .weight = 50,
                                   .configured_weight = 50},
                                  {.name = "wiki",
                                   .application_port = 8082,
                                   .state = service::Availability::Healthy,
                                   .since = now - 7200,
                                   .weight = 100,
                                   .configured_weight = 100}}};
    view.own_sites =
        judge_rows({.now = now, .is_known = true, .own = view.own, .balancers = 1}).sites;
    EXPECT_EQ(applications_text(view),
              "APPLICATION  PORT  STATE        SINCE   WEIGHT        CHECK         GUARDS\n"
              "blog         8080  maintenance  10 min  30 (by hand)  http: 12 ms   none\n"
              "  blog on this machine is in maintenance: new disk.\n"
              "shop         8081  down         1 s     50            tcp: waiting  none\n"
              "  shop on this machine has not passed its first health check yet. Wait a few\n"
              "  seconds. If this does not change, check the application's log.\n"
              "wiki         8082  up           2 h     100           none          none\n");
    const Json json = parsed(applications_json(view))["applications"];
    EXPECT_EQ(json[0]["check"], (Json{{"type", "http"},
                                      {"found", "well"},
                                      {"took_ms", 12},
                                      {"hindrance", "too many open files"}}));
    EXPECT_EQ(json[0]["since"], "2026-11-23T18:02:31Z");
    EXPECT_EQ(json[0]["configured_weight"], 100);
    EXPECT_EQ(json[0]["domains"], Json({"a.test"}));
    EXPECT_EQ(json[0]["why"], "an operator has taken it out of service: new disk");
    EXPECT_FALSE(json[2].contains("why"));
    EXPECT_EQ(json[2]["reason"], "");
    EXPECT_EQ(json[1]["check"], (Json{{"type", "tcp"}}));
    EXPECT_FALSE(json[2].contains("check"));
}

TEST(Applications, stay_when_their_last_machine_is_offline) {
    const RoutesView routes{.now = now, .vacant = {{route("shop", {}), "b7"}}};
    const Judgement judgement =
        judge_rows({.now = now, .routes = &routes, .offline = {{.name = "b7"}}});
    const ApplicationsView view = routed_applications(routes, {}, judgement);
    const Json json = parsed(applications_json(view))["applications"];
    ASSERT_EQ(json.size(), 1U);
    EXPECT_EQ(json[0]["state"], "unserved");
    EXPECT_EQ(json[0]["protocol"], "http");
    EXPECT_EQ(json[0]["site"]["code"], "machine-offline");
}

TEST(Applications, say_so_when_there_are_none) {
    EXPECT_EQ(applications_text({}), "no application is announced\n");
    EXPECT_EQ(applications_json({}), "{\"applications\":[]}\n");
}

TEST(ContainerRows, show_an_unhealthy_container_as_served_if_it_has_no_healthy_replica) {
    ApplicationsView view{.containers = {{"shop-1", {"shop"}, "it is unhealthy", true},
                                         {"shop-2", {"shop"}, "it is stopped"}}};
    EXPECT_NE(applications_text(view).find("shop-1     as a last resort"), std::string::npos);
    for (const bool has_healthy_replica : {true, false}) {
        view.routed = {{.name = "shop", .state = has_healthy_replica ? "served" : "failing-open"}};
        const Json containers = parsed(applications_json(view))["containers"];
        EXPECT_EQ(containers[0]["served"], !has_healthy_replica);
        EXPECT_EQ(containers[1]["served"], false);
    }
}

}  // namespace
}  // namespace scrimp::admin
