#include "service/upstreams/outliers.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

const ProbeFailure hangs{ProbeStep::Answer, "Target.Timeout: no answer in 10 s"};
const ProbeFailure answers_500{ProbeStep::Answer, "Target.RequestsFail: 500"};
const ProbeFailure is_blocked{ProbeStep::Connection, "Target.Unreachable"};

class OutliersOfShop : public testing::Test {
  protected:
    static InstanceKey key(int backend) {
        return {"shop", *parse_ip("10.0.0." + std::to_string(backend), 8080)};
    }
    void serve(int backends) {
        std::vector<UpstreamStatus> statuses;
        for (int each = 1; each <= backends; ++each) {
            statuses.push_back({.application = &shop_,
                                .routed = &shop_,
                                .endpoint = key(each).second,
                                .in_rotation = true});
        }
        outliers.set_upstreams(now_, statuses);
        pass(2s);
    }
    void pass(Duration time) {
        for (const Instant end = now_ + time; now_ < end;) {
            outliers.handle_deadline(now_ += 10ms);
            while (const auto probe = outliers.poll_action()) answer(*probe);
        }
    }
    void answer(const ProbeUpstream& probe) {
        ++(probe.path.empty() ? connections : requests);
        const auto fault = faults.find(probe.instance);
        const bool fails = fault != faults.end() &&
                           (fault->second.step != ProbeStep::Answer || !probe.path.empty());
        outliers.handle_probed(now_, probe, fails ? std::optional(fault->second) : std::nullopt);
    }
    void visit(int backend, const RequestOutcomes& outcomes) {
        outliers.handle_requests(now_, key(backend), outcomes);
    }
    /// "well", "out" or "kept".
    [[nodiscard]] std::string state(int backend) const {
        const auto finding = outliers.findings().find(key(backend));
        if (finding == outliers.findings().end()) return "well";
        return finding->second.stays.empty() ? "out" : "kept";
    }

    Outliers outliers;
    std::map<InstanceKey, ProbeFailure> faults;
    int connections = 0;
    int requests = 0;

  private:
    Application shop_{.name = *Name::parse("shop"), .domains = {*Domain::parse("shop.example")}};
    Instant now_ = Instant{} + 1h;
};

TEST_F(OutliersOfShop, a_healthy_backend_gets_one_connection_and_no_request) {
    serve(3);
    visit(1, {.answered = 50, .failed = 1});
    pass(10min);
    EXPECT_EQ(connections, 3);
    EXPECT_EQ(requests, 0);
}

TEST_F(OutliersOfShop, a_blocked_port_is_found_without_a_visitor_and_is_back_when_it_opens) {
    faults = {{key(2), is_blocked}};
    serve(2);
    EXPECT_EQ(state(2), "out");
    faults.clear();
    pass(9s);
    EXPECT_EQ(state(2), "well");
}

TEST_F(OutliersOfShop, abandoned_requests_take_out_no_backend_that_answers_our_own) {
    serve(2);
    for (int second = 0; second < 300; ++second) {
        visit(1, {.answered = 1});
        visit(2, {.unanswered = 20});
        pass(1s);
        ASSERT_EQ(state(2), "well");
    }
    EXPECT_LT(requests, 15);
}

TEST_F(OutliersOfShop, a_frozen_backend_is_out_for_a_growing_time) {
    serve(2);
    faults = {{key(2), hangs}};
    visit(2, {.unanswered = 1});
    pass(3s);
    EXPECT_EQ(state(2), "out");
    pass(35s);
    faults.clear();
    pass(45s);
    EXPECT_EQ(state(2), "out") << "the second time lasts a minute";
    pass(15s);
    EXPECT_EQ(state(2), "well");
}

TEST_F(OutliersOfShop, a_page_that_is_slow_everywhere_takes_out_nobody) {
    serve(2);
    faults = {{key(1), hangs}, {key(2), hangs}};
    visit(1, {.answered = 1});
    visit(2, {.unanswered = 5});
    pass(30s);
    EXPECT_EQ(state(1), "well");
    EXPECT_EQ(state(2), "kept");
    visit(2, {.answered = 1});
    EXPECT_EQ(state(2), "well");
}

TEST_F(OutliersOfShop, a_backend_that_has_rejected_a_probe_gets_no_further_request) {
    serve(2);
    outliers.handle_rejection(key(1));
    serve(2);
    visit(1, {.unanswered = 1});
    pass(5min);
    EXPECT_EQ(requests, 0);
    faults = {{key(2), hangs}};
    visit(1, {.answered = 1});
    visit(2, {.unanswered = 1});
    pass(3s);
    EXPECT_EQ(state(2), "out") << "visitors show that the sibling works";
}

TEST_F(OutliersOfShop, a_late_response_shows_that_a_backend_was_only_busy) {
    serve(2);
    faults = {{key(2), hangs}};
    visit(2, {.unanswered = 1});
    pass(10s);
    const Instant found = outliers.findings().at(key(2)).since;
    visit(2, {.answered = 1, .upgrades = 1});
    EXPECT_EQ(outliers.findings().at(key(2)).since, found) << "a client has closed its WebSocket";
    visit(2, {.answered = 1});
    EXPECT_GT(outliers.findings().at(key(2)).since, found);
    pass(30s);
    EXPECT_EQ(state(2), "well");
}

TEST(ProbeOf, never_requests_the_path_of_a_site) {
    const auto path_for = [](const Options& options) {
        const Application hook{.name = *Name::parse("hook"),
                               .domains = {*Domain::parse("hook.example")},
                               .options = SharedOptions(options)};
        return probe_of({.application = &hook, .routed = &hook}).path;
    };
    Options options{.paths = {"/deploy"}};
    EXPECT_EQ(path_for(options), "/");
    options.strip_prefix = true;
    EXPECT_EQ(path_for(options), "");
}

TEST_F(OutliersOfShop, failing_requests_count_only_if_those_of_a_sibling_succeed) {
    serve(3);
    for (const int backend : {1, 2, 3}) visit(backend, {.failed = 9});
    pass(5s);
    EXPECT_TRUE(outliers.findings().empty());
    for (const int backend : {1, 2, 3}) visit(backend, {.answered = 1});
    visit(3, {.failed = 5});
    visit(1, {.answered = 1});
    pass(10s);
    EXPECT_EQ(state(3), "out");
    pass(30s);
    EXPECT_EQ(state(3), "well") << "it is tried again";
}

TEST_F(OutliersOfShop, never_more_than_half_never_the_last_and_not_if_it_is_off) {
    serve(4);
    for (const int backend : {2, 3, 4}) {
        faults.emplace(key(backend), answers_500);
        visit(backend, {.failed = 5});
    }
    pass(5s);
    EXPECT_EQ(state(2) + state(3) + state(4), "outoutkept");
    outliers.set_ejection(Instant{} + 2h, false);
    EXPECT_EQ(state(2) + state(3) + state(4), "keptkeptkept");
}

TEST_F(OutliersOfShop, an_outlier_gets_its_traffic_back_when_its_last_sibling_goes) {
    faults = {{key(1), is_blocked}};
    serve(2);
    EXPECT_EQ(state(1), "out");
    serve(1);
    EXPECT_EQ(state(1), "kept");
}

}  // namespace
}  // namespace scrimp::service
