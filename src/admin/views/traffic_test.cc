#include "admin/views/traffic.h"

#include <gtest/gtest.h>

#include "admin/judgement/planned_rows_test.h"
#include "admin/views/applications.h"
#include "admin/views/lists.h"
#include "admin/views/status.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

proxy::TrafficFigures busy_minute() {
    return {.requests = 1200,
            .errors = 12,
            .latencies = 30.5,
            .per_second = 12.4,
            .error_share = 0.0125,
            .mean = 0.05,
            .median = 0.035,
            .p95 = 0.12,
            .steps = {{.requests = 100, .errors = 1}, {.requests = 24}}};
}

/// A site that fails, whose backend is tried all the same.
RoutesView busy_routes() {
    RoutesView routes{.now = 1795457551};
    UpstreamRow upstream{.member_name = "b1",
                         .endpoint = "10.0.0.7:80",
                         .state = service::Availability::Unhealthy,
                         .reason = "Target.Timeout"};
    upstream.traffic = busy_minute();
    upstream.traffic->steps.clear();
    routes.routes.push_back({.application = "web",
                             .listen_port = 443,
                             .domains = {"a.test"},
                             .upstreams = {upstream},
                             .traffic = busy_minute()});
    return routes;
}

TEST(TrafficView, says_what_the_last_minute_was_like) {
    EXPECT_EQ(traffic_words(busy_minute()),
              "12 requests/s, 1.2% errors, median 35 ms, 95% within 120 ms");
    EXPECT_EQ(traffic_words({.per_second = 0.0166, .mean = 0.0004}), "0.02 requests/s, mean 1 ms");
    EXPECT_EQ(traffic_words({.requests = 7}), "");
    EXPECT_EQ(short_traffic_words(busy_minute()), "12/s, 1.2% errors");
}

TEST(TrafficView, is_in_every_view_of_a_site) {
    const RoutesView routes = busy_routes();
    const RolloutStatus rollout;
    StatusView status{.now = routes.now,
                      .traffic = TrafficStatus{.upstreams = 1, .in_rotation = 1},
                      .rollout = rollout};
    status.judged = judge_rows({.now = routes.now, .routes = &routes, .rollout = &rollout});
    const std::string text = status_text(status);
    EXPECT_NE(text.find("; 12 requests/s, 1.2% errors"), std::string::npos) << text;

    const ApplicationsView view = routed_applications(routes, {}, status.judged);
    EXPECT_NE(applications_text(view).find("0 of 1"), std::string::npos);
    const auto json = parse_json(applications_json(view));
    ASSERT_TRUE(json);
    const Json& row = (*json)["applications"][0];
    EXPECT_EQ(row["in_rotation"], 1);
    EXPECT_EQ(row["serving"], 0);
    EXPECT_EQ(
        row["site"]["requests"],
        (Json{{"total", 1200},
              {"errors", 12},
              {"per_second", 12.4},
              {"error_percent", 1.25},
              {"mean_ms", 50.0},
              {"median_ms", 35.0},
              {"p95_ms", 120.0},
              {"history", {{"step_seconds", 10}, {"requests", {100, 24}}, {"errors", {1, 0}}}}}));

    EXPECT_NE(routes_text(routes, status.judged).find("100%: 12/s, 1.2% errors"),
              std::string::npos);
    const auto routes_told = parse_json(routes_json(routes));
    ASSERT_TRUE(routes_told);
    EXPECT_EQ((*routes_told)["routes"][0]["upstreams"][0]["requests"]["total"], 1200);
}

TEST(TrafficView, mentions_copies_only_if_one_was_served_during_the_outage) {
    RoutesView routes = busy_routes();
    RouteRow& route = routes.routes.front();
    route.has_cache = true;
    route.upstreams.front().since = routes.now - 100;
    const auto context = [&](std::optional<std::chrono::seconds> since_copy) {
        route.traffic->since_copy = since_copy;
        return judge_rows({.now = routes.now, .routes = &routes}).sites.front().context;
    };
    EXPECT_EQ(context(std::nullopt), "");
    EXPECT_EQ(context(std::chrono::seconds{101}), "");
    EXPECT_EQ(context(std::chrono::seconds{99}), "Visitors receive cached copies of its pages.");
}

TEST(TrafficView, says_why_nothing_is_cached_without_reporting_a_problem) {
    RoutesView routes = busy_routes();
    RouteRow& route = routes.routes.front();
    route.upstreams = {{.member_name = "b1", .endpoint = "10.0.0.7:80"}};
    route.traffic->uncached_reason = proxy::CacheOutcome::NoLifetime;
    const Judgement uncached = judge_rows({.now = routes.now, .routes = &routes});
    EXPECT_EQ(uncached.sites.front().cache_note, "");
    route.has_cache = true;
    const StatusView status{.judged = judge_rows({.now = routes.now, .routes = &routes})};
    EXPECT_EQ(status.judged.problems.size(), uncached.problems.size());
    EXPECT_EQ(status.judged.sites.front().state, SiteState::Up);
    EXPECT_NE(status_text(status).find("`scrimplb set web cache-lifetime 10s`"), std::string::npos);
}

TEST(TrafficView, is_counted_for_prometheus) {
    RoutesView routes = busy_routes();
    const auto told = [&routes] {
        Exposition out;
        write_request_metrics(out, routes);
        return std::move(out).take();
    };
    const std::string text = told();
    constexpr const char* errors_of_a_backend =
        "scrimplb_upstream_request_errors_total{application=\"web\",upstream=\"10.0.0.7:80\"} 12\n";
    for (const char* line :
         {"# TYPE scrimplb_application_latency_seconds summary\n",
          "scrimplb_application_latency_seconds{application=\"web\",quantile=\"0.95\"} 0.12\n",
          "scrimplb_application_latency_seconds_sum{application=\"web\"} 30.5\n",
          "scrimplb_application_latency_seconds_count{application=\"web\"} 1200\n",
          "scrimplb_application_requests_total{application=\"web\"} 1200\n", errors_of_a_backend}) {
        EXPECT_NE(text.find(line), std::string::npos) << line << text;
    }
    const RouteRow one = routes.routes.front();
    for (std::size_t i = 0; i < metric_rows_max; ++i) {
        routes.routes.push_back(one);
        routes.routes.back().application = "a" + std::to_string(i);
    }
    EXPECT_NE(told().find("scrimplb_application_requests_total{application=\"(all)\"} 721200\n"),
              std::string::npos);
    for (RouteRow& route : routes.routes) route.traffic.reset();
    EXPECT_EQ(told(), "");
}

}  // namespace
}  // namespace scrimp::admin
