// Deployments on several machines, with the turns of two balancers.
#include "service/queries/deployment.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/random.h"
#include "problems/proxy_kinds.h"
#include "service/queries/calls.h"
#include "service/queries/decisions.h"
#include "service/sites/site_records.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using OnTimeout = Deployment::OnTimeout;

struct Deploying {
    Deployment deployment;
    bool is_drained = false;
    Instant healthy_at{};
    bool has_run = false;
    std::optional<DeploymentEnded> end{};
};

class Fleet : public testing::Test {
  protected:
    void begin(std::size_t count, Deployment::Goal goal = Deployment::Goal::Deploy,
               OnTimeout on_timeout = OnTimeout::EndDrain) {
        for (std::size_t i = 0; i < count; ++i)
            machines.push_back({{now, goal, "shop", 30s, on_timeout}});
    }
    [[nodiscard]] bool serves(const Deploying& machine) const {
        return !machine.is_drained && machine.healthy_at <= now;
    }
    [[nodiscard]] std::size_t serving() const {
        return static_cast<std::size_t>(
            std::ranges::count_if(machines, [this](auto& each) { return serves(each); }));
    }
    /// Returns the fewest machines that served at any moment.
    std::size_t run(Duration time) {
        std::size_t fewest = serving();
        for (const Instant end = now + time; now < end; now += 50ms) {
            const std::size_t at = random_.below(machines.size());
            machines[at].deployment.handle_deadline(now);
            while (const auto action = machines[at].deployment.poll_action()) perform(at, *action);
            fewest = std::min(fewest, serving());
        }
        return fewest;
    }

    std::vector<Deploying> machines;
    Duration start_time = 12s;
    bool second_is_silent = false;
    bool can_hold = false;
    std::set<std::string> standbys;
    std::string closed_socket;
    std::size_t connections = 0;
    std::size_t undecided = 0;
    std::size_t long_lived = 0;
    std::string count_error;
    bool second_has_left = false;
    Delivery delivery;
    Instant now = Instant{} + 1h;

  private:
    void ask(std::size_t at, const AskBalancers& asked) {
        const bool is_serving = serves(machines[at]);
        ApplicationReport shop{"shop", is_serving, is_serving, machines.size() - 1,
                               serving() - (is_serving ? 1 : 0)};
        shop.can_hold = can_hold;
        shop.other_machines = standbys;
        shop.connections = connections;
        shop.undecided = undecided;
        shop.long_lived = long_lived;
        Deployment::Round round{.unhealthy = is_serving ? "" : "shop is not healthy",
                                .delivery = delivery,
                                .closed_socket = closed_socket};
        for (std::size_t i = 0; i < (second_has_left ? 1 : turns_.size()); ++i) {
            const RotationRequest request = *read_struct<RotationRequest>(struct_json(
                RotationRequest{"shop", i < asked.taken ? TurnWish::Take : asked.wish, 1}));
            const Turn turn = turns_[i].answer(now, "b" + std::to_string(at), request,
                                               !shop.is_last() || shop.others == 0);
            round.answers.push_back({"lb" + std::to_string(i)});
            if (i == 1 && second_is_silent) continue;
            round.answers.back().report =
                read_struct<RotationReport>(struct_json(RotationReport{{shop}, turn, count_error}));
        }
        machines[at].deployment.handle_round(now, round);
    }
    void perform(std::size_t at, const DeploymentAction& action) {
        Deploying& machine = machines[at];
        std::visit(Overloaded{[&](const AskBalancers& asked) { ask(at, asked); },
                              [&](const BeginDrain&) {
                                  machine.is_drained = true;
                                  machine.deployment.handle_drained(now, true, "safe to stop");
                              },
                              [&](const RunOperatorCommand&) {
                                  machine.has_run = true;
                                  machine.healthy_at = now + start_time;
                                  machine.deployment.handle_command(now, "");
                              },
                              [&](const EndDrain&) { machine.is_drained = false; },
                              [](const DeploymentProgress&) {},
                              [&](const DeploymentEnded& end) { machine.end = end; }},
                   action);
    }

    std::array<Turns, 2> turns_;
    Random random_{7};
};

TEST_F(Fleet, five_deployments_at_once_go_one_by_one) {
    begin(5);
    EXPECT_EQ(run(3min), 4U);
    for (const Deploying& each : machines) {
        EXPECT_TRUE(each.has_run && each.end && each.end->is_success);
    }
}

TEST_F(Fleet, all_stop_at_the_first_machine_that_stays_unhealthy) {
    start_time = 1h;
    begin(3);
    run(2min);
    EXPECT_EQ(std::ranges::count_if(machines, &Deploying::has_run), 1);
    for (const Deploying& each : machines) EXPECT_TRUE(each.end && !each.end->is_success);
}

TEST_F(Fleet, without_the_grant_of_every_balancer_nothing_runs) {
    second_is_silent = true;
    begin(1);
    run(40s);
    EXPECT_FALSE(machines[0].has_run);
    EXPECT_EQ(machines[0].end->sentence,
              "lb1 does not answer; timed out after 30 s; nothing was run");
}

TEST_F(Fleet, a_stuck_balancer_ends_a_deployment_before_its_command) {
    delivery = {Delivery::State::Stuck, {&problems::config_pinned, "lb1", "lb1 is pinned."}};
    begin(1);
    run(2s);
    ASSERT_TRUE(machines[0].end);
    EXPECT_EQ(machines[0].end->sentence,
              "lb1 is pinned. shop may still get requests, so nothing was run.");
    EXPECT_EQ(machines[0].end->code, "config-pinned");
    EXPECT_FALSE(machines[0].has_run || machines[0].is_drained);
}

TEST_F(Fleet, a_running_request_gets_the_whole_timeout_while_visitors_are_held) {
    can_hold = true;
    connections = 1;
    begin(1);
    run(28s);
    EXPECT_FALSE(machines[0].has_run);
    connections = 0;
    run(2s);
    EXPECT_TRUE(machines[0].has_run);
}

TEST_F(Fleet, a_request_that_outlasts_the_timeout_ends_the_drain_and_runs_nothing) {
    connections = 1;
    begin(1);
    run(35s);
    ASSERT_TRUE(machines[0].end);
    EXPECT_FALSE(machines[0].end->is_success || machines[0].has_run || machines[0].is_drained);
    EXPECT_EQ(machines[0].end->awaited, "2 requests under way");
}

TEST_F(Fleet, force_goes_on_after_the_timeout) {
    connections = 1;
    begin(1, Deployment::Goal::Deploy, OnTimeout::GoOn);
    run(29s);
    EXPECT_FALSE(machines[0].has_run);
    run(3s);
    EXPECT_TRUE(machines[0].has_run);
}

TEST_F(Fleet, a_drain_that_times_out_is_ended_unless_it_is_older_or_forced) {
    connections = 1;
    for (const OnTimeout each : {OnTimeout::EndDrain, OnTimeout::KeepDrain, OnTimeout::GoOn}) {
        machines.clear();
        begin(1, Deployment::Goal::Drain, each);
        run(29s);
        EXPECT_FALSE(machines[0].end);
        run(5s);
        ASSERT_TRUE(machines[0].end);
        EXPECT_EQ(machines[0].end->is_success, each == OnTimeout::GoOn);
        EXPECT_EQ(machines[0].is_drained, each != OnTimeout::EndDrain);
        EXPECT_FALSE(machines[0].end->sentence.starts_with("safe to stop"));
    }
}

TEST_F(Fleet, a_drain_is_not_safe_without_the_count_of_every_balancer) {
    const auto awaited = [this](const auto& change) {
        machines.clear();
        connections = 1;
        begin(1, Deployment::Goal::Drain);
        run(5s);
        connections = 0;
        change();
        run(30s);
        return machines[0].end.value().awaited;
    };
    const std::string unknown = "running requests cannot be counted ";
    EXPECT_EQ(awaited([&] { count_error = "no netlink"; }), unknown + "(on lb1, no netlink)");
    EXPECT_EQ(awaited([&] { second_is_silent = true; }), unknown + "(lb1 does not answer)");
    EXPECT_EQ(awaited([&] { second_has_left = true; }), unknown + "(lb1 is offline)");
}

TEST_F(Fleet, streams_do_not_delay_a_deployment) {
    connections = long_lived = 1;
    begin(1);
    run(3s);
    EXPECT_TRUE(machines[0].has_run);
}

TEST_F(Fleet, a_connection_that_may_be_a_stream_holds_visitors_for_a_third_of_the_timeout) {
    can_hold = true;
    connections = undecided = 1;
    begin(1);
    run(9s);
    EXPECT_FALSE(machines[0].has_run);
    run(4s);
    EXPECT_TRUE(machines[0].has_run);
}

TEST_F(Fleet, a_connection_that_may_be_a_stream_delays_a_drain_but_does_not_fail_it) {
    connections = undecided = 1;
    begin(1, Deployment::Goal::Drain);
    run(29s);
    EXPECT_FALSE(machines[0].end);
    run(5s);
    EXPECT_TRUE(machines[0].end && machines[0].end->is_success);
}

TEST_F(Fleet, the_drain_lasts_until_the_socket_listens_or_the_timeout) {
    closed_socket = "/run/shop.sock";
    begin(1);
    run(20s);
    EXPECT_TRUE(machines[0].has_run && machines[0].is_drained);
    run(20s);
    ASSERT_TRUE(machines[0].end);
    EXPECT_FALSE(machines[0].end->is_success || machines[0].is_drained);
    EXPECT_EQ(machines[0].end->awaited, "nothing listens on /run/shop.sock");
}

TEST_F(Fleet, the_quiet_second_begins_when_the_proxy_serves_the_drain) {
    delivery = pending_delivery("lb1 is loading the change.");
    begin(1);
    run(5s);
    delivery = {};
    run(500ms);
    EXPECT_FALSE(machines[0].has_run);
    run(1s);
    EXPECT_TRUE(machines[0].has_run);
}

TEST_F(Fleet, only_a_forced_drain_of_the_last_backend_skips_the_quiet_second) {
    const auto ends_at_once = [this](std::size_t count, OnTimeout on_timeout) {
        machines.clear();
        begin(1, Deployment::Goal::Drain, on_timeout);
        begin(count - 1, Deployment::Goal::Undrain);
        run(950ms);
        const bool has_ended = machines[0].end.has_value();
        run(5s);
        EXPECT_TRUE(machines[0].end && machines[0].end->is_success);
        return has_ended;
    };
    EXPECT_TRUE(ends_at_once(1, OnTimeout::GoOn));
    EXPECT_FALSE(ends_at_once(1, OnTimeout::EndDrain));
    EXPECT_FALSE(ends_at_once(2, OnTimeout::GoOn));
    standbys = {"spare"};
    EXPECT_FALSE(ends_at_once(1, OnTimeout::GoOn));
}

TEST_F(Fleet, traffic_counts_only_once_the_announcement_is_served) {
    delivery = pending_delivery("lb1 is loading the change.");
    begin(1, Deployment::Goal::Undrain);
    run(10s);
    EXPECT_FALSE(machines[0].end);
    delivery = {};
    run(1s);
    EXPECT_TRUE(machines[0].end && machines[0].end->is_success);
}

TEST_F(Fleet, the_drain_of_the_last_backend_says_what_visitors_get) {
    begin(1, Deployment::Goal::Drain);
    run(5s);
    EXPECT_TRUE(machines[0].end->is_success);
    EXPECT_NE(machines[0].end->sentence.find("503"), std::string::npos);
}

TEST(Turns, a_turn_that_is_not_renewed_goes_to_the_next_machine) {
    Turns turns;
    const Instant now = Instant{} + 1h;
    const RotationRequest take{"shop", TurnWish::Take, 1};
    EXPECT_TRUE(turns.answer(now, "b1", take, true).is_granted);
    EXPECT_EQ(turns.answer(now + 1s, "b2", take, true).holder, "b1");
    EXPECT_TRUE(turns.answer(now + turn_lease, "b2", take, true).is_granted);
}

TEST(Decisions, the_later_one_wins_in_any_order) {
    Decisions first;
    Decisions second;
    first.decide(100, {Decision::Kind::Maintenance, {"b1", "shop"}, true, "new disk"});
    EXPECT_EQ(second.merge(100, first.all()).size(), 1U);
    second.decide(90, {Decision::Kind::Maintenance, {"b1"}, false});
    EXPECT_TRUE(second.merge(101, first.all()).empty());
    Json text;
    write_decisions(text, second.all());
    EXPECT_EQ(first.merge(101, read_decisions(text)).size(), 2U);
    EXPECT_TRUE(first.machines(Decision::Kind::Maintenance).empty());
}

TEST(PeerCall, damaged_messages_are_skipped_or_read_in_part) {
    Json body = struct_json(RotationReport{{{"shop", true, true, 2, 1}}, {true}});
    write_decisions(body, {{Decision::Kind::Forgotten, {"b1"}, true, "", 5}});
    const Application shop{
        .name = *Name::parse("shop"),
        .listen_port = 443,
        .application_port = 80,
        .domains = {*Domain::parse("shop.example")},
        .options = SharedOptions(Options{.allow = {*parse_network("10.0.0.0/8")}})};
    write_site_records(body, {{{shop, 5, 5}}, rules_of(shop, false)});
    const Bytes whole = encode_call({"records", "lb1", 7, true, body});
    EXPECT_EQ(decode_call(whole)->body, body);
    Random random(1);
    constexpr std::string_view letters = "\"[]{},:-0129tfn \\";
    for (int i = 0; i < 2000; ++i) {
        Bytes damaged = whole;
        damaged[random.below(damaged.size())] =
            static_cast<std::byte>(letters[random.below(letters.size())]);
        const auto call = decode_call(damaged);
        if (!call) continue;
        EXPECT_LE(read_decisions(call->body).size(), 1U);
        EXPECT_LE(
            read_struct<RotationReport>(call->body).value_or(RotationReport{}).applications.size(),
            1U);
        EXPECT_LE(read_site_records(call->body).rules.size(), 1U);
    }
}

}  // namespace
}  // namespace scrimp::service
