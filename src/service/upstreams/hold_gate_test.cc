#include "service/upstreams/hold_gate.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

class HoldGateTest : public testing::Test {
  protected:
    using Ends = std::vector<HoldEnded>;
    static HoldEnded released(std::uint64_t id) { return {HoldId{id}, true}; }
    static HoldEnded rejected(std::uint64_t id) { return {HoldId{id}, false}; }

    void SetUp() override {
        for (const char* const name : {"auth", "shop"}) {
            const Endpoint endpoint =
                parse_ip("10.0.0.1", static_cast<std::uint16_t>(8080 + routes.size())).value();
            routes.push_back({{.name = Name::parse(name).value(),
                               .listen_port = 443,
                               .application_port = endpoint.port,
                               .domains = {}},
                              {{"b1", endpoint}}});
        }
        for (const Route& route : routes) {
            statuses.push_back({.application = &route.application,
                                .endpoint = route.upstreams.front().endpoint,
                                .in_rotation = true});
        }
    }
    void set(std::size_t index, const Condition& condition) {
        routes[index].is_held = is_deploying(condition);
        statuses[index].condition = condition;
        statuses[index].in_rotation = condition.state == Availability::Healthy;
        gate.set_upstreams(now, routes, statuses);
    }
    void request(std::uint64_t id, std::vector<std::string> names = {"shop"}) {
        gate.handle_request(now, HoldId{id}, std::move(names), 3);
    }
    Ends run(Duration time = 0s) {
        const Instant end = now + time;
        while (gate.next_deadline() <= end) {
            now = std::max(now, gate.next_deadline());
            gate.handle_deadline(now);
        }
        now = end;
        Ends ends;
        while (const auto action = gate.poll_action()) ends.push_back(*action);
        return ends;
    }

    static constexpr std::size_t auth = 0;
    static constexpr std::size_t shop = 1;
    std::vector<Route> routes;
    std::vector<UpstreamStatus> statuses;
    Instant now = Instant{} + 1h;
    HoldGate gate;
};

TEST_F(HoldGateTest, releases_requests_of_applications_that_are_not_being_deployed) {
    set(auth, deploying_condition(30s));
    request(1);
    request(2, {"unknown"});
    request(3, {});
    EXPECT_EQ(run(), (Ends{released(1), released(2), released(3)}));
}

TEST_F(HoldGateTest, stays_open_until_every_request_comes_through_it) {
    const std::vector<Route> accepted = routes;
    routes[shop].is_held = true;
    statuses[shop].condition = deploying_condition(30s);
    gate.set_served(6);
    gate.set_upstreams(now, routes, statuses, 7, accepted);
    request(1);
    EXPECT_EQ(run(), Ends{released(1)});
    gate.set_served(7);
    request(2);
    EXPECT_EQ(run(1s), Ends{});
}

TEST_F(HoldGateTest, closes_at_once_for_a_backend_that_was_already_drained) {
    std::vector<Route> accepted = routes;
    accepted[shop].upstreams = routes[auth].upstreams;
    routes[shop].is_held = true;
    statuses[shop].condition = deploying_condition(30s);
    gate.set_served(6);
    gate.set_upstreams(now, routes, statuses, 7, accepted);
    request(1);
    EXPECT_EQ(run(1s), Ends{});
}

TEST_F(HoldGateTest, releases_waiting_requests_in_order_and_one_at_a_time) {
    set(shop, deploying_condition(30s));
    request(1);
    request(2);
    EXPECT_EQ(run(29s), Ends{});
    set(shop, {});
    EXPECT_EQ(run(), Ends{released(1)});
    EXPECT_EQ(run(hold_release_interval), Ends{released(2)});
    EXPECT_FALSE(gate.is_closed());
    EXPECT_EQ(gate.next_deadline(), never);
}

TEST_F(HoldGateTest, rejects_each_request_at_its_own_time_limit) {
    set(shop, deploying_condition(10s));
    request(1);
    run(4s);
    request(2);
    EXPECT_EQ(run(6s), Ends{rejected(1)});
    EXPECT_EQ(run(4s), Ends{rejected(2)});
}

TEST_F(HoldGateTest, rejects_requests_beyond_the_limit_until_a_visitor_disconnects) {
    set(shop, deploying_condition(30s));
    for (std::uint64_t id = 1; id <= 4; ++id) request(id);
    EXPECT_EQ(run(), Ends{rejected(4)});
    gate.cancel(HoldId{2});
    request(5);
    set(shop, {});
    EXPECT_EQ(run(1s), (Ends{released(1), released(3), released(5)}));
}

TEST_F(HoldGateTest, rejects_waiting_requests_if_the_backend_does_not_return_to_rotation) {
    set(shop, deploying_condition(30s));
    request(1);
    set(shop, {Availability::Maintenance, ""});
    EXPECT_EQ(run(), Ends{rejected(1)});
    set(shop, deploying_condition(30s));
    request(2);
    gate.set_upstreams(now, {}, {});
    EXPECT_EQ(run(), Ends{rejected(2)});
}

TEST_F(HoldGateTest, keeps_requests_waiting_when_another_backend_takes_the_route_over) {
    set(shop, deploying_condition(30s));
    request(1);
    routes[shop].is_held = false;
    statuses.push_back({.application = &routes[shop].application,
                        .endpoint = parse_ip("10.0.0.2", 8081).value(),
                        .in_rotation = true});
    gate.set_upstreams(now, routes, statuses);
    EXPECT_EQ(run(1s), Ends{});
    set(shop, {});
    EXPECT_EQ(run(), Ends{released(1)});
}

TEST_F(HoldGateTest, releases_requests_soon_if_only_one_of_two_targets_is_back) {
    routes[shop].upstreams.push_back({"b1", *parse_ip("10.0.0.1", 9000)});
    statuses.push_back({.application = &routes[shop].application,
                        .endpoint = routes[shop].upstreams.back().endpoint,
                        .condition = deploying_condition(30s)});
    set(shop, deploying_condition(30s));
    request(1);
    EXPECT_EQ(run(10s), Ends{});
    set(shop, {});
    EXPECT_EQ(run(hold_for_other_targets - 1ms), Ends{});
    EXPECT_EQ(run(1ms), Ends{released(1)});
    EXPECT_FALSE(gate.is_closed());
}

TEST_F(HoldGateTest, keeps_requests_waiting_while_a_container_has_no_address) {
    set(shop, deploying_condition(30s));
    request(1);
    statuses[shop].endpoint.port = discard_port;
    set(shop, deploying_condition(30s));
    request(2);
    EXPECT_EQ(run(1s), Ends{});
    statuses[shop].endpoint = routes[shop].upstreams.front().endpoint;
    set(shop, {});
    EXPECT_EQ(run(1s), (Ends{released(1), released(2)}));
}

TEST_F(HoldGateTest, never_releases_a_request_to_an_address_that_the_application_has_left) {
    set(shop, deploying_condition(30s));
    request(1);
    statuses[shop].endpoint = routes[shop].upstreams.front().endpoint = *parse_ip("10.0.0.9", 80);
    set(shop, deploying_condition(30s));
    request(2);
    EXPECT_EQ(run(1s), Ends{rejected(1)});
    set(shop, {});
    EXPECT_EQ(run(), Ends{released(2)});
}

TEST_F(HoldGateTest, waits_for_both_the_application_and_its_authentication_service) {
    set(shop, deploying_condition(30s));
    set(auth, deploying_condition(30s));
    request(1, {"shop", "auth"});
    set(shop, {});
    EXPECT_EQ(run(1s), Ends{});
    set(auth, {});
    EXPECT_EQ(run(), Ends{released(1)});
}

TEST(HoldTime, stays_within_its_bounds_whatever_is_announced) {
    EXPECT_EQ(hold_time_of(deploying_condition(2500ms)), 3s);
    EXPECT_EQ(hold_time_of(deploying_condition(1h)), hold_longest);
    EXPECT_EQ(hold_time_of({Availability::Draining, "Target.Deployment: 99h"}), hold_longest);
    EXPECT_EQ(hold_time_of({Availability::Draining, "Target.Deployment: soon"}), 1s);
    EXPECT_FALSE(is_deploying({Availability::Draining, "Target.DeploymentOfAnotherKind"}));
    EXPECT_FALSE(is_deploying({Availability::Unhealthy, "Target.Deployment: 30s"}));
}

TEST_F(HoldGateTest, counts_a_shortened_hold_time_from_the_change) {
    set(shop, deploying_condition(hold_longest));
    request(1);
    EXPECT_EQ(run(1min), Ends{});
    set(shop, deploying_condition(30s));
    EXPECT_EQ(run(29s), Ends{});
    EXPECT_EQ(run(1s), Ends{rejected(1)});
}

}  // namespace
}  // namespace scrimp::service
