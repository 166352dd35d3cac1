#include "admin/reach/visit_watch.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

using namespace std::chrono_literals;

struct WatchedBackend {
    WatchedBackend() { watch.set_upstreams(now, {&status, 1}); }

    /// Runs the visits of the next `time`, and returns their number.
    int visit_for(Duration time, int result, VisitResult::Kind kind = VisitResult::Kind::Response) {
        int visits = 0;
        for (const Instant end = now + time; now < end; now += 1s) {
            while (const auto due = watch.next_visit(now)) {
                watch.handle_result(now, due->instance, {kind, result, "https://shop.example/"});
                ++visits;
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
    service::Application application{.name = *service::Name::parse("shop"), .domains = {}};
    service::UpstreamStatus status{.application = &application,
                                   .member_name = "b1",
                                   .endpoint = *parse_endpoint("10.0.0.2:8080"),
                                   .in_rotation = true};
    Baseline baseline;
    VisitWatch watch{baseline};
};

TEST(VisitWatch, reports_only_a_status_that_is_worse_than_before) {
    for (const auto& [before, after, is_failure] :
         {std::tuple(200, 500, true), std::tuple(200, 400, true), std::tuple(200, 404, true),
          std::tuple(302, 403, true), std::tuple(404, 400, true), std::tuple(401, 502, true),
          std::tuple(404, 404, false), std::tuple(400, 400, false), std::tuple(500, 500, false),
          std::tuple(200, 401, false), std::tuple(200, 302, false), std::tuple(200, 429, false)}) {
        WatchedBackend backend;
        backend.visit_for(1s, before);
        backend.visit_for(1h, after);
        EXPECT_EQ(static_cast<bool>(backend.evidence().visit_problem), is_failure)
            << before << " then " << after;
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
