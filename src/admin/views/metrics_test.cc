#include "admin/views/metrics.h"
#include "admin/judgement/planned_rows_test.h"

#include <set>
#include <sstream>
#include <string>

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

MetricsView of_a_balancer() {
    MetricsView view;
    view.status.version = "1.2.3";
    view.status.node_name = "lb1";
    view.status.role = service::Role::LoadBalancer;
    view.status.address = "10.0.0.1:9999";
    view.status.started = 1795450000;
    view.status.alive = 2;
    view.status.rollout = RolloutStatus{.revision = 9, .latest = 11, .reloads = 7};
    view.members.members = {
        {.name = "b1", .role = service::Role::Backend, .state = swim::State::Suspect},
        {.name = "lb1", .role = service::Role::LoadBalancer, .state = swim::State::Alive}};
    view.routes.emplace();
    view.balancer.emplace();
    return view;
}

RouteRow route(const std::string& name, const std::vector<UpstreamRow>& upstreams) {
    return {.application = name, .listen_port = 443, .upstreams = upstreams};
}

UpstreamRow upstream(service::Availability state, bool in_rotation) {
    return {.member_name = "b1", .state = state, .in_rotation = in_rotation};
}

/// Without quotes, of which a test would have many.
std::string told_by(MetricsView view) {
    if (view.routes) {
        view.status.judged = judge_rows({.is_known = true,
                                         .alive = view.status.alive,
                                         .routes = &*view.routes,
                                         .rollout = &*view.status.rollout});
    }
    std::string text = metrics_text(view);
    std::erase(text, '"');
    return text;
}

/// Every line that is a sample, up to the number; a second one of the same is a failure.
std::set<std::string> series_of(const std::string& text) {
    std::set<std::string> all;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("#")) continue;
        EXPECT_TRUE(all.insert(line.substr(0, line.rfind(' '))).second) << "twice: " << line;
    }
    return all;
}

bool has(const std::string& text, const std::string& line) {
    return text.find('\n' + line + '\n') != std::string::npos;
}

std::size_t rows_of(const std::string& text, const std::string& family) {
    std::size_t count = 0;
    for (const std::string& each : series_of(text))
        count += each.starts_with(family + "{") ? 1U : 0U;
    return count;
}

TEST(Exposition, is_what_prometheus_reads) {
    Exposition out;
    out.family("a_total", MetricKind::Counter, "What it is.");
    out.sample({{"b", "c"}, {"d", "e"}}, 7U);
    out.single("f", MetricKind::Gauge, "Another.", 0.25);
    EXPECT_EQ(std::move(out).take(),
              "# HELP a_total What it is.\n# TYPE a_total counter\na_total{b=\"c\",d=\"e\"} 7\n"
              "# HELP f Another.\n# TYPE f gauge\nf 0.25\n");
}

TEST(Exposition, cannot_be_broken_by_a_name) {
    Exposition out;
    out.family("a", MetricKind::Gauge, "It.");
    out.sample({{"b", "\"} 1\nx \\ \xff"}}, 1);
    // Printable first, \x0a for the newline, and each backslash of that twice.
    EXPECT_TRUE(std::move(out).take().ends_with(R"(a{b="\"} 1\\x0ax \\\\ \\xff"} 1)"
                                                "\n"));
}

TEST(Metrics, of_a_balancer_have_zeros_where_nothing_happened_yet) {
    const std::string text = told_by(of_a_balancer());
    EXPECT_TRUE(has(text, "scrimplb_build_info{version=1.2.3} 1"));
    EXPECT_TRUE(has(text, "scrimplb_members{role=backend,state=suspect} 1"));
    EXPECT_TRUE(has(text, "scrimplb_members{role=backend,state=alive} 0"));
    EXPECT_TRUE(has(text, "scrimplb_rollouts_total{outcome=reload-failed} 0"));
    EXPECT_TRUE(has(text, "scrimplb_applications{state=unserved} 0"));
    EXPECT_TRUE(has(text, "scrimplb_rollout_revisions_behind 2"));
    EXPECT_TRUE(has(text, "scrimplb_proxy_reloads_total 7"));
    EXPECT_TRUE(has(text, "scrimplb_warnings 0")) << text;
    EXPECT_EQ(text.find("scrimplb_own_applications"), std::string::npos);
    EXPECT_EQ(text.find("scrimplb_seeds_published"), std::string::npos) << "it publishes none";
}

TEST(Metrics, tell_what_traffic_an_application_gets) {
    MetricsView view = of_a_balancer();
    view.routes->routes = {route("blog", {upstream(service::Availability::Healthy, true),
                                          upstream(service::Availability::Maintenance, false)}),
                           route("docs", {upstream(service::Availability::Unhealthy, true)}),
                           route("mail", {upstream(service::Availability::Unhealthy, false)}),
                           route("shop", {upstream(service::Availability::Healthy, false)})};
    view.routes->routes.push_back(route("wiki", {upstream(service::Availability::Healthy, false)}));
    view.status.rollout->left_out = {{.application = "wiki", .listen_port = 443}};
    const std::string text = told_by(view);
    for (const char* const state : {"served", "failing-open", "unserved", "refused", "left-out"}) {
        EXPECT_TRUE(has(text, "scrimplb_applications{state=" + std::string(state) + "} 1"));
    }
    EXPECT_TRUE(has(text, "scrimplb_sites{state=up} 1"));
    EXPECT_TRUE(has(text, "scrimplb_sites{state=down} 4"));
    EXPECT_TRUE(has(text, "scrimplb_machines_offline 0"));
    EXPECT_TRUE(has(text, "scrimplb_application_upstreams{application=blog,state=maintenance} 1"));
    EXPECT_TRUE(has(text, "scrimplb_application_upstreams_in_rotation{application=blog} 1"));
}

TEST(Metrics, do_not_count_planned_maintenance_as_unserved) {
    MetricsView view = of_a_balancer();
    view.routes->routes = {route("blog", {upstream(service::Availability::Maintenance, false)})};
    const std::string text = told_by(view);
    EXPECT_TRUE(has(text, "scrimplb_applications{state=maintenance} 1"));
    EXPECT_TRUE(has(text, "scrimplb_applications{state=unserved} 0"));
    EXPECT_TRUE(has(text, "scrimplb_sites{state=down} 0"));
}

TEST(Metrics, have_one_row_for_a_name_that_two_applications_claim) {
    MetricsView view = of_a_balancer();
    view.routes->routes = {route("blog", {upstream(service::Availability::Healthy, true)}),
                           route("blog", {upstream(service::Availability::Healthy, false)})};
    const std::string text = told_by(view);
    EXPECT_FALSE(series_of(text).empty());
    EXPECT_TRUE(has(text, "scrimplb_application_upstreams{application=blog,state=healthy} 2"));
}

TEST(Metrics, name_a_certificate_by_its_files_or_the_key_that_names_them) {
    MetricsView view = of_a_balancer();
    view.status.certificates = {{.name = "", .not_after = 7},
                                {.name = "a-name-that-fits-no-small-string", .not_after = 8}};
    const std::string text = told_by(view);
    const std::string family = "scrimplb_certificate_not_after_timestamp_seconds{certificate=";
    EXPECT_TRUE(has(text, family + "(tls-chain-location)} 7")) << text;
    EXPECT_TRUE(has(text, family + "a-name-that-fits-no-small-string} 8")) << text;
}

TEST(Metrics, of_very_many_applications_and_certificates_tell_all_together) {
    const std::string upstreams = "scrimplb_application_upstreams";
    const std::string in_rotation = "scrimplb_application_upstreams_in_rotation";
    const std::string ends = "scrimplb_certificate_not_after_timestamp_seconds";
    MetricsView view = of_a_balancer();
    for (std::size_t i = 0; i < metric_rows_max; ++i) {
        view.routes->routes.push_back(
            route("a" + std::to_string(i), {upstream(service::Availability::Healthy, true)}));
        view.status.certificates.push_back(
            {.name = "c" + std::to_string(i), .not_after = static_cast<std::int64_t>(2000 - i)});
    }
    std::string text = told_by(view);
    EXPECT_TRUE(has(text, upstreams + "{application=(all),state=healthy} 600"));
    EXPECT_EQ(rows_of(text, in_rotation), metric_rows_max);
    EXPECT_EQ(rows_of(text, ends), metric_rows_max);

    view.routes->routes.push_back(route("last", {upstream(service::Availability::Healthy, true)}));
    view.status.certificates.push_back({.name = "last", .not_after = 3000});
    text = told_by(view);
    EXPECT_TRUE(has(text, in_rotation + "{application=(all)} 601"));
    EXPECT_TRUE(has(text, ends + "{certificate=(all)} 1401")) << "the first to end";
}

TEST(Metrics, of_a_backend_tell_how_its_applications_are) {
    MetricsView view;
    view.status.role = service::Role::Backend;
    view.status.applications = 3;
    view.status.withheld = {
        {"shop", service::Availability::Draining, "Target.DeregistrationInProgress"}};
    view.checks = {.well = 40, .failed = 2};
    const std::string text = told_by(view);
    EXPECT_TRUE(has(text, "scrimplb_own_applications{state=healthy} 2"));
    EXPECT_TRUE(has(text, "scrimplb_own_applications{state=draining} 1"));
    EXPECT_TRUE(has(text, "scrimplb_health_checks_total{outcome=failed} 2"));
    EXPECT_EQ(text.find("scrimplb_rollout"), std::string::npos);
}

}  // namespace
}  // namespace scrimp::admin
