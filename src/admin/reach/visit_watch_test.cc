#include "admin/reach/visit_watch.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

using namespace std::chrono_literals;

struct WatchedBackend {
    WatchedBackend() { watch.set_upstreams(now, {&status, 1}); }

    /// Runs the visits of the next `time`, and returns the number of requests.
    int visit_for(Duration time, int result, VisitResult::Kind kind = VisitResult::Kind::Response) {
        int visits = 0;
        for (const Instant end = now + time; now < end; now += 1s) {
            while (const auto due = watch.next_visit(now)) {
                const bool is_sent = due->refusal == 0;
                watch.handle_result(
                    now, due->instance,
                    {is_sent ? kind : VisitResult::Kind::Response, is_sent ? result : due->refusal,
                     "https://shop.example/", is_front_page});
                visits += is_sent ? 1 : 0;
            }
        }
        return visits;
    }
    void serve(std::uint64_t responses, std::uint64_t pages) {
        watch.handle_requests(now, {"shop", status.endpoint},
                              {.answered = responses, .pages = pages});
    }
    void fail_check(std::string_view reason) {
        status.condition = {service::Availability::Unhealthy, std::string(reason)};
        watch.set_upstreams(now, {&status, 1});
    }
    [[nodiscard]] VisitorEvidence evidence() const { return watch.evidence(now, status); }

    Instant now{1h};
    bool is_front_page = true;
    service::Application application{.name = *service::Name::parse("shop"), .domains = {}};
    service::UpstreamStatus status{.application = &application,
                                   .member_name = "b1",
                                   .endpoint = *parse_endpoint("10.0.0.2:8080"),
                                   .in_rotation = true};
    Baseline baseline;
    VisitWatch watch{baseline};
};

struct CachedBackend : testing::Test, WatchedBackend {
    using Finding = std::optional<service::VisitFinding>;

    CachedBackend() {
        application.options = service::SharedOptions(service::Options{.cache = true});
        watch.set_upstreams(now, {&status, 1});
    }
    void begin_visit() {
        while (!watch.next_visit(now)) now += 1s;
    }
    void end_visit(int result, VisitResult::Kind kind = VisitResult::Kind::Response) {
        watch.handle_result(now, instance, {kind, result, "https://shop.example/"});
    }
    /// Returns what is reported to the outlier detection within `time`.
    std::string reports_within(Duration time) {
        now += time;
        std::string words;
        for (const LateVisit& each : watch.take_late_visits(now))
            words += each.outcome.answered > 0 ? "answered" : "unanswered";
        return words;
    }
    void set_condition(service::Availability state, std::string_view reason = "") {
        status.condition = {state, std::string(reason)};
        watch.set_upstreams(now, {&status, 1});
    }
    [[nodiscard]] Finding finding() const {
        return watch.findings().empty() ? Finding() : watch.findings().at(instance);
    }

    const service::InstanceKey instance{"shop", status.endpoint};
};

TEST_F(CachedBackend, hangs_from_a_confirmed_late_visit_until_a_visit_gets_a_response) {
    visit_for(1s, 200);
    begin_visit();
    EXPECT_EQ(watch.next_deadline(), now + 5s);
    EXPECT_EQ(reports_within(5s), "unanswered");
    EXPECT_EQ(finding(), std::nullopt);
    set_condition(service::Availability::Unavailable, service::reason::timeout);
    EXPECT_EQ(finding(), service::VisitFinding::Hangs);
    EXPECT_TRUE(watch.take_change(now));
    serve(20, 20);
    set_condition(service::Availability::Healthy);
    EXPECT_EQ(finding(), service::VisitFinding::Hangs) << "only its static files work";
    end_visit(200);
    EXPECT_EQ(reports_within(0s), "answered");
    EXPECT_EQ(finding(), service::VisitFinding::Slow);
    visit_for(1s, 200);
    EXPECT_EQ(finding(), std::nullopt);
}

TEST_F(CachedBackend, hangs_if_a_visit_times_out_and_starts_afresh_with_a_deployment) {
    visit_for(1s, 200);
    begin_visit();
    end_visit(0, VisitResult::Kind::Timeout);
    EXPECT_EQ(finding(), service::VisitFinding::Hangs);
    set_condition(service::Availability::Draining);
    EXPECT_EQ(finding(), std::nullopt);
}

TEST_F(CachedBackend, is_visited_more_often_only_while_it_has_visitors) {
    EXPECT_EQ(visit_for(10min, 200), 10);
    serve(1, 1);
    EXPECT_EQ(visit_for(5min, 200), 20);
    EXPECT_EQ(visit_for(10min, 200), 10);
}

TEST_F(CachedBackend, is_only_slow_if_each_visit_takes_long) {
    for (int round = 0; round < 3; ++round) {
        begin_visit();
        EXPECT_EQ(reports_within(20s), "");
        end_visit(200);
        set_condition(service::Availability::Unavailable, service::reason::timeout);
        EXPECT_EQ(finding(), service::VisitFinding::Slow);
    }
}

TEST_F(CachedBackend, fails_with_server_errors_unless_its_other_pages_work) {
    visit_for(1s, 200);
    visit_for(2min, 500);
    EXPECT_EQ(finding(), service::VisitFinding::Fails);
    serve(5, 5);
    visit_for(1min, 500);
    EXPECT_EQ(finding(), std::nullopt);
}

TEST(VisitWatch, has_no_findings_and_no_late_visits_without_a_cache) {
    WatchedBackend backend;
    backend.visit_for(1s, 200);
    backend.visit_for(2min, 0, VisitResult::Kind::Timeout);
    ASSERT_TRUE(backend.watch.next_visit(backend.now + 1min));
    EXPECT_TRUE(backend.watch.take_late_visits(backend.now + 1h).empty());
    EXPECT_TRUE(backend.watch.findings().empty());
}

TEST(VisitWatch, reports_only_a_status_that_is_worse_than_before) {
    for (const auto& [before, after, is_failure] :
         {std::tuple(200, 500, true), std::tuple(200, 400, true), std::tuple(200, 404, true),
          std::tuple(302, 403, true), std::tuple(404, 400, true), std::tuple(404, 502, true),
          std::tuple(404, 404, false), std::tuple(400, 400, false), std::tuple(500, 500, false),
          std::tuple(200, 401, false), std::tuple(200, 302, false), std::tuple(200, 429, false)}) {
        WatchedBackend backend;
        backend.visit_for(1s, before);
        backend.visit_for(1h, after);
        EXPECT_EQ(static_cast<bool>(backend.evidence().visit_problem), is_failure)
            << before << " then " << after;
        backend.watch.resume(backend.now, "shop");
        backend.visit_for(11s, before);
        EXPECT_FALSE(backend.evidence().visit_problem);
    }
}

TEST(VisitWatch, ignores_one_failure_and_visits_a_healthy_site_once_a_minute) {
    WatchedBackend backend;
    EXPECT_EQ(backend.visit_for(10min, 200), 10);
    EXPECT_EQ(backend.visit_for(1s, 500), 1);
    EXPECT_FALSE(backend.evidence().visit_problem);
}

TEST(VisitWatch, visits_sooner_if_visitors_get_no_pages) {
    WatchedBackend backend;
    backend.visit_for(11s, 200);
    backend.serve(8, 8);
    EXPECT_EQ(backend.visit_for(5s, 200), 0);
    backend.serve(20, 0);
    backend.visit_for(3s, 301, VisitResult::Kind::RedirectLoop);
    EXPECT_EQ(backend.evidence().visit_problem.code(), "page-broken");
    EXPECT_FALSE(backend.evidence().has_pages());
    backend.visit_for(11s, 0, VisitResult::Kind::Declined);
    EXPECT_FALSE(backend.evidence().visit_problem);
}

TEST(VisitWatch, accepts_a_client_error_if_visitors_get_other_pages) {
    WatchedBackend backend;
    backend.visit_for(1s, 200);
    backend.visit_for(2min, 404);
    ASSERT_TRUE(backend.evidence().visit_problem);
    backend.serve(5, 5);
    backend.visit_for(1h, 404);
    EXPECT_FALSE(backend.evidence().visit_problem);
}

TEST(VisitWatch, keeps_recent_pages_after_a_timeout_but_not_after_a_crash) {
    WatchedBackend backend;
    backend.visit_for(1s, 200);
    backend.serve(8, 8);
    backend.fail_check(service::reason::timeout);
    EXPECT_TRUE(backend.evidence().visitors_get_pages);
    backend.fail_check(service::reason::refused);
    EXPECT_FALSE(backend.evidence().has_pages());
    backend.serve(1, 1);
    backend.now += urgent_visit_interval;
    EXPECT_FALSE(backend.evidence().has_pages());
}

TEST(VisitWatch, stops_after_a_refusal_even_if_the_node_restarts) {
    for (const int status : {401, 403, 407, 429}) {
        WatchedBackend backend;
        EXPECT_EQ(backend.visit_for(48h, status), 1);
        backend.serve(20, 0);
        backend.fail_check(service::reason::refused);
        EXPECT_EQ(backend.visit_for(1h, status), 0);
        backend.baseline.expire(backend.now);
        WatchedBackend restarted;
        ASSERT_TRUE(restarted.baseline.restore(restarted.now, backend.baseline.text()));
        EXPECT_EQ(restarted.visit_for(1h, status), 0);
        EXPECT_FALSE(restarted.evidence().visit_problem);
    }
}

TEST(VisitWatch, visits_again_if_the_owner_asks_or_deploys_or_the_target_changes) {
    WatchedBackend backend;
    const auto update = [&] { backend.watch.set_upstreams(backend.now, {&backend.status, 1}); };
    backend.visit_for(1s, 401);
    backend.watch.resume(backend.now, "shop");
    EXPECT_EQ(backend.visit_for(1h, 401), 0) << "the same command has asked again";
    backend.watch.resume(backend.now, "shop");
    EXPECT_EQ(backend.visit_for(1h, 401), 1);
    backend.status.condition = service::deploying_condition(30s);
    update();
    backend.status.condition = {};
    update();
    EXPECT_EQ(backend.visit_for(1h, 401), 1);
    ++backend.status.endpoint.port;
    update();
    EXPECT_EQ(backend.visit_for(10min, 200), 10);
}

TEST(VisitWatch, keeps_the_alarm_about_a_refused_page_until_a_visitor_gets_a_page) {
    WatchedBackend backend;
    backend.visit_for(1s, 200);
    EXPECT_EQ(backend.visit_for(1h, 403), 2);
    EXPECT_EQ(backend.evidence().visit_problem.code(), "page-broken");
    backend.serve(1, 1);
    EXPECT_EQ(backend.visit_for(10min, 200), 10);
    EXPECT_FALSE(backend.evidence().visit_problem);
}

TEST(VisitWatch, expects_a_response_only_from_a_target_that_has_given_one) {
    for (const auto kind : {VisitResult::Kind::NoResponse, VisitResult::Kind::Timeout}) {
        WatchedBackend backend;
        EXPECT_FALSE(backend.watch.ignores_get({"shop", backend.status.endpoint}));
        EXPECT_EQ(backend.visit_for(1h, 0, kind), 6);
        EXPECT_FALSE(backend.evidence().visit_problem);
        EXPECT_TRUE(backend.watch.ignores_get({"shop", backend.status.endpoint}));
        EXPECT_FALSE(backend.evidence().speaks_only_websocket) << "it may never have worked";
        backend.serve(1, 1);
        EXPECT_TRUE(backend.evidence().speaks_only_websocket);
        backend.visit_for(1s, 200);
        EXPECT_FALSE(backend.evidence().speaks_only_websocket);
        backend.visit_for(2min, 0, kind);
        EXPECT_TRUE(backend.evidence().visit_problem);
        ++backend.status.endpoint.port;
        backend.watch.set_upstreams(backend.now, {&backend.status, 1});
        backend.visit_for(1h, 0, kind);
        EXPECT_FALSE(backend.evidence().visit_problem) << "another target";
    }
}

TEST(VisitWatch, reports_no_missing_page_that_is_outside_the_site) {
    WatchedBackend backend;
    backend.is_front_page = false;
    backend.visit_for(1s, 200);
    EXPECT_FALSE(backend.evidence().has_pages());
    backend.visit_for(5min, 404);
    EXPECT_FALSE(backend.evidence().visit_problem);
    backend.visit_for(5min, 500);
    EXPECT_TRUE(backend.evidence().visit_problem);
}

TEST(VisitWatch, limits_the_rate_of_routine_visits) {
    WatchedBackend backend;
    std::vector<service::UpstreamStatus> statuses(1000, backend.status);
    for (std::size_t i = 0; i < statuses.size(); ++i)
        statuses[i].endpoint.port = static_cast<std::uint16_t>(i + 1);
    backend.watch.set_upstreams(backend.now, statuses);
    EXPECT_NEAR(backend.visit_for(10min, 200), 220, 2);
}

}  // namespace
}  // namespace scrimp::admin
