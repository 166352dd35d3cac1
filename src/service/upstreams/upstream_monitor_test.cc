#include "service/upstreams/upstream_monitor.h"

#include "service/upstreams/upstream_monitor_test.h"

namespace scrimp::service {
namespace {

TEST_F(UpstreamMonitorTest, looks_at_nobody_while_nobody_is_doubted) {
    join(5);
    hear(Change::Updated, 1);
    pass(60s);
    EXPECT_EQ(probes, 0);
    EXPECT_EQ(sight.next_deadline(), never);
    EXPECT_EQ(routed(), 5U);
}

TEST_F(UpstreamMonitorTest, takes_out_a_dead_process_at_the_first_doubt) {
    join(3);
    set(2, PortAnswer::Refused);
    doubt(2);
    pass(100ms);
    EXPECT_EQ(routed(), 2U);
    set(2, PortAnswer::Open);
    pass(3s);
    EXPECT_EQ(routed(), 3U);
    pass(3s);
    EXPECT_EQ(sight.next_deadline(), never);
}

TEST_F(UpstreamMonitorTest, takes_out_a_vanished_host_once_it_is_suspected_too) {
    join(4);
    set(2, PortAnswer::Silent);
    doubt(2);
    pass(500ms);
    hear(Change::Suspected, 2);
    pass(200ms);
    EXPECT_EQ(routed(), 3U);
    pass(2s);
    hear(Change::Failed, 2);
    pass(1s);
    EXPECT_EQ(registry.members().views().size(), 3U);
    EXPECT_EQ(sight.next_deadline(), never);
}

TEST_F(UpstreamMonitorTest, keeps_the_only_backend_until_an_operator_forgets_it) {
    join(1);
    forget({1});
    EXPECT_FALSE(sight.keeps_offline(name_of(1)));
    pass(2min);
    set(1, PortAnswer::Silent);
    hear(Change::Failed, 1);
    pass(1h);
    EXPECT_TRUE(sight.keeps_offline(name_of(1))) << "the decision is older than this outage";
    EXPECT_TRUE(registry.members().knows(name_of(1)));
    forget({1});
    EXPECT_FALSE(sight.keeps_offline(name_of(1)));
    EXPECT_FALSE(registry.members().knows(name_of(1)));
    EXPECT_EQ(sight.guarded(), 0U);
}

TEST_F(UpstreamMonitorTest, applies_a_decision_that_arrives_before_the_death) {
    join(1);
    set(1, PortAnswer::Silent);
    forget({1});
    pass(10s);
    EXPECT_TRUE(registry.members().knows(name_of(1)));
    hear(Change::Failed, 1);
    EXPECT_FALSE(registry.members().knows(name_of(1)));
}

TEST_F(UpstreamMonitorTest, does_not_wait_for_a_forgotten_backend_that_is_only_remembered) {
    join(2);
    registry.handle_blackout(now);
    registry.handle_clock(now, 1'000'000);
    registry.handle_forgotten(now, {{name_of(1), 1}});
    const auto action = registry.poll_action();
    ASSERT_TRUE(action && std::holds_alternative<MissingBackend>(*action));
    sight.handle_event(now, std::get<MissingBackend>(*action).death);
    run_actions();
    EXPECT_FALSE(registry.members().knows(name_of(1)));
    EXPECT_TRUE(registry.members().knows(name_of(2)));
}

TEST_F(UpstreamMonitorTest, keeps_guarding_the_other_backend_when_one_is_forgotten) {
    join(2);
    for (const int number : {1, 2}) set(number, PortAnswer::Silent);
    for (const int number : {1, 2}) hear(Change::Failed, number);
    pass(1min);
    forget({1});
    pass(1min);
    EXPECT_FALSE(registry.members().knows(name_of(1)));
    EXPECT_TRUE(registry.members().knows(name_of(2)));
    EXPECT_EQ(sight.guarded(), 1U);
}

TEST_F(UpstreamMonitorTest, ends_the_grace_of_a_forgotten_backend_only) {
    join(3);
    hear(Change::Failed, 1);
    hear(Change::Failed, 2);
    doubt(3);
    pass(1s);
    forget({1, 3});
    EXPECT_FALSE(registry.members().knows(name_of(1)));
    EXPECT_TRUE(registry.members().knows(name_of(2)));
    EXPECT_TRUE(registry.members().knows(name_of(3)));
}

TEST_F(UpstreamMonitorTest, believes_a_second_silence_without_any_suspicion) {
    join(4);
    set(2, PortAnswer::Silent);
    doubt(2);
    pass(1s);
    EXPECT_EQ(routed(), 4U);
    pass(300ms);
    EXPECT_EQ(routed(), 3U);
}

TEST_F(UpstreamMonitorTest, keeps_nobody_whose_address_is_given_to_another) {
    for (const bool is_dead_first : {true, false}) {
        SCOPED_TRACE(is_dead_first);
        join(2);
        if (is_dead_first) hear(Change::Failed, 1);
        pass(1s);
        EXPECT_EQ(routed(), 2U) << "its port answers, the newcomer's";
        agents[*parse_endpoint(address_of(1) + ":9999")] = "newcomer";
        const auto payroll = encode_metadata(Role::Backend, make_applications("payroll", 1))->bytes;
        sight.handle_event(now, event_of(Change::Joined, "newcomer", address_of(1), payroll));
        run_actions();
        pass(100ms);
        ASSERT_EQ(registry.table().routes.size(), 2U);
        for (const Route& route : registry.table().routes) {
            const bool is_new = route.application.name.text().starts_with("payroll");
            ASSERT_EQ(route.upstreams.size(), 1U);
            EXPECT_EQ(route.upstreams.front().member_name, is_new ? "newcomer" : name_of(2));
        }
        if (!is_dead_first) hear(Change::Failed, 1);
        pass(2s);
        EXPECT_FALSE(registry.members().knows(name_of(1))) << "no grace";
        EXPECT_FALSE(sight.guards());
        sight.handle_event(now, event_of(Change::Left, "newcomer", address_of(1), payroll));
    }
}

TEST_F(UpstreamMonitorTest, keeps_a_living_port_with_a_dead_agent_for_the_grace) {
    join(3);
    hear(Change::Suspected, 2);
    pass(1s);
    hear(Change::Failed, 2);
    pass(28s);
    EXPECT_EQ(routed(), 3U);
    EXPECT_EQ(note(2), "kept for a while: its agent is dead, but its port answers");
    pass(3s);
    EXPECT_EQ(routed(), 2U);
    hear(Change::Joined, 2);
    pass(1s);
    EXPECT_EQ(routed(), 3U);
    EXPECT_EQ(note(2), "");
}

TEST_F(UpstreamMonitorTest, does_not_judge_udp_by_tcp) {
    join(2, 2);
    // The first is a web site, the second a game.
    shops[1].protocol = Protocol::Udp;
    shops[1].listen_port = 19132;
    const Endpoint game = *parse_ip(address_of(2), shops[1].application_port);
    ASSERT_NE(shops[0].application_port, game.port);
    answers[game] = PortAnswer::Refused;
    for (const int i : {1, 2}) hear(Change::Updated, i);
    hear(Change::Suspected, 2);
    pass(1s);
    hear(Change::Failed, 2);
    pass(5s);
    for (const Route& route : registry.table().routes) EXPECT_EQ(route.upstreams.size(), 2U);
    set(2, PortAnswer::Refused);
    pass(2s);
    EXPECT_EQ(routed(), 1U) << "nothing is left of it";
}

TEST_F(UpstreamMonitorTest, keeps_udp_alone_for_the_grace_while_its_host_is_up) {
    for (const PortAnswer answer : {PortAnswer::Refused, PortAnswer::Silent}) {
        SCOPED_TRACE(answer == PortAnswer::Refused);
        join(3);
        shops[0].protocol = Protocol::Udp;
        shops[0].listen_port = 19132;
        for (const int i : {1, 2, 3}) hear(Change::Updated, i);
        set(2, answer);
        const int before = probes;
        doubt(2);
        hear(Change::Suspected, 2);
        pass(5s);
        EXPECT_EQ(probes, before) << "a firewall may let nothing but UDP pass";
        EXPECT_EQ(routed(), 3U);
        hear(Change::Failed, 2);
        pass(5s);
        EXPECT_EQ(routed(), answer == PortAnswer::Refused ? 3U : 2U);
        pass(30s);
        EXPECT_EQ(routed(), 2U);
    }
}

TEST_F(UpstreamMonitorTest, loses_a_port_that_dies_within_the_grace) {
    join(3);
    hear(Change::Failed, 2);
    pass(5s);
    EXPECT_EQ(routed(), 3U);
    set(2, PortAnswer::Refused);
    pass(1100ms);
    EXPECT_EQ(routed(), 2U);
    EXPECT_EQ(registry.members().views().size(), 2U);
}

TEST_F(UpstreamMonitorTest, lets_an_agent_that_restarts_within_the_grace_keep_its_traffic) {
    join(2);
    hear(Change::Failed, 2);
    pass(10s);
    hear(Change::Joined, 2);
    const std::uint64_t revision = registry.table().revision;
    pass(60s);
    EXPECT_EQ(registry.table().revision, revision);
    EXPECT_EQ(routed(), 2U);
}

TEST_F(UpstreamMonitorTest, passes_goodbyes_on_at_once) {
    join(2);
    hear(Change::Suspected, 2);
    hear(Change::Left, 2);
    pass(60ms);
    EXPECT_EQ(routed(), 1U);
    hear(Change::Left, 1);
    pass(60ms);
    EXPECT_EQ(routed(), 0U);
}

TEST_F(UpstreamMonitorTest, finds_all_that_died_together_at_the_first_doubt) {
    join(50);
    for (int i = 1; i <= 10; ++i) set(i, PortAnswer::Refused);
    doubt(7);
    pass(100ms);
    EXPECT_EQ(routed(), 40U);
    EXPECT_LE(probes, 60);
}

TEST_F(UpstreamMonitorTest, finds_a_host_that_vanishes_while_it_looks_at_many_that_are_silent) {
    join(40, 16);
    for (int i = 1; i <= 12; ++i) {
        set(i, PortAnswer::Silent);
        hear(Change::Suspected, i);
    }
    pass(1200ms);
    EXPECT_EQ(routed(), 28U);
    set(20, PortAnswer::Silent);
    doubt(20);
    pass(500ms);
    hear(Change::Suspected, 20);
    pass(800ms);
    EXPECT_EQ(routed(), 27U);
}

TEST_F(UpstreamMonitorTest, opens_a_connection_a_second_for_whoever_forges_doubts) {
    join(2);
    for (int i = 0; i < 1000; ++i) {
        doubt(1);
        pass(10ms);
    }
    EXPECT_LE(probes, 11);
    EXPECT_EQ(routed(), 2U);
}

TEST_F(UpstreamMonitorTest, finds_out_which_of_many_ports_are_dead) {
    join(3, 20);
    hear(Change::Suspected, 2);
    pass(100ms);
    EXPECT_EQ(probes, 16);
    hear(Change::Recovered, 2);
    pass(10s);
    EXPECT_EQ(sight.next_deadline(), never);
    EXPECT_EQ(registry.table().revision, 1U);
}

TEST_F(UpstreamMonitorTest, forgets_its_doubts_when_we_move) {
    join(4);
    set(2, PortAnswer::Refused);
    doubt(2);
    pass(1s);
    EXPECT_EQ(routed(), 3U);
    sight.handle_blackout(now);
    run_actions();
    pass(1s);
    EXPECT_EQ(routed(), 4U);
}

TEST_F(UpstreamMonitorTest, forgets_what_it_found_of_who_announces_nothing_any_more) {
    join(3);
    set(2, PortAnswer::Refused);
    doubt(2);
    pass(1s);
    EXPECT_EQ(routed(), 2U);
    const std::vector<Application> all = std::exchange(shops, {});
    hear(Change::Updated, 2);
    doubt(2);
    set(2, PortAnswer::Open);
    shops = all;
    hear(Change::Updated, 2);
    pass(20s);
    EXPECT_EQ(routed(), 3U);
}

TEST_F(UpstreamMonitorTest, looks_around_for_nobody_who_was_taken_out_and_switched_off) {
    join(20);
    conditions = {{shops[0].name, {Availability::Maintenance, ""}}};
    hear(Change::Updated, 2);
    set(2, PortAnswer::Refused);
    doubt(2);
    pass(100s);
    EXPECT_LE(probes, 20);
    set(2, PortAnswer::Open);
    conditions.clear();
    hear(Change::Updated, 2);
    pass(20s);
    EXPECT_EQ(routed(), 20U);
}

TEST_F(UpstreamMonitorTest, looks_around_in_turns_where_there_are_many) {
    join(99);
    EXPECT_EQ(registry.members().announcing("", 2), (Texts{"b01", "b02"}));
    EXPECT_EQ(registry.members().announcing("b02", 2), (Texts{"b03", "b04"}));
    EXPECT_EQ(registry.members().announcing("b98", 2), (Texts{"b99", "b01"}));
    EXPECT_EQ(registry.members().announcing("b98", 1000).size(), 99U);
}

TEST_F(UpstreamMonitorTest, without_a_grace_takes_the_clusters_word) {
    sight.set_config(now, {.agent_grace = Duration::zero()});
    join(3);
    hear(Change::Failed, 2);
    pass(60ms);
    EXPECT_EQ(routed(), 2U);
}

}  // namespace
}  // namespace scrimp::service
