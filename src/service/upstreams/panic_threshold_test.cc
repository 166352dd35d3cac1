// When an UpstreamMonitor believes that upstreams are gone, though this balancer may be cut off.
#include "service/upstreams/upstream_monitor_test.h"

namespace scrimp::service {
namespace {

TEST_F(UpstreamMonitorTest, keeps_those_in_rotation_that_vanish_all_at_once) {
    join(10);
    for (int i = 1; i <= 10; ++i) set(i, PortAnswer::Silent);
    doubt(1);
    pass(5s);
    EXPECT_TRUE(sight.guards());
    EXPECT_EQ(routed(), 10U);
    for (int i = 1; i <= 10; ++i) hear(Change::Failed, i);
    pass(300s);
    EXPECT_EQ(routed(), 10U);
    EXPECT_NE(note(3).find("own network is down"), std::string::npos);
    for (int i = 1; i <= 10; ++i) {
        set(i, PortAnswer::Open);
        hear(Change::Joined, i);
    }
    pass(5s);
    EXPECT_FALSE(sight.guards());
    EXPECT_EQ(routed(), 10U);
    EXPECT_EQ(note(3), "");
    EXPECT_EQ(sight.next_deadline(), never);
}

TEST_F(UpstreamMonitorTest, lets_those_go_that_stay_away_when_most_are_seen_again) {
    join(10);
    for (int i = 1; i <= 6; ++i) set(i, PortAnswer::Silent);
    doubt(1);
    pass(5s);
    EXPECT_EQ(routed(), 10U);
    for (int i = 1; i <= 3; ++i) set(i, PortAnswer::Open);
    pass(10s);
    EXPECT_EQ(routed(), 7U);
    EXPECT_FALSE(sight.guards());
}

TEST_F(UpstreamMonitorTest, believes_a_silence_of_most_while_others_of_the_application_answer) {
    join(10);
    for (int i = 1; i <= 6; ++i) set(i, PortAnswer::Silent);
    doubt(1);
    pass(4s);
    for (int i = 1; i <= 6; ++i) hear(Change::Failed, i);
    pass(4s);
    EXPECT_EQ(routed(), 10U);
    EXPECT_EQ(sight.guarded(), 6U);
    pass(20s);
    EXPECT_EQ(routed(), 4U);
    EXPECT_EQ(registry.members().views().size(), 4U);
    EXPECT_EQ(sight.guarded(), 0U);
    pass(60s);
    EXPECT_EQ(sight.next_deadline(), never);
}

TEST_F(UpstreamMonitorTest,
       believes_a_silence_of_whole_applications_when_it_lasts_and_others_answer) {
    join(4);
    shops = make_applications("blog", 1);
    for (int i = 5; i <= 10; ++i) hear(Change::Joined, i);
    for (int i = 5; i <= 10; ++i) set(i, PortAnswer::Silent);
    doubt(5);
    pass(4s);
    for (int i = 5; i <= 10; ++i) hear(Change::Failed, i);
    pass(4min);
    EXPECT_EQ(registry.table().routes.size(), 2U);
    EXPECT_EQ(routed(), 6U);
    pass(2min);
    EXPECT_EQ(registry.table().routes.size(), 1U);
    EXPECT_FALSE(sight.guards());
}

TEST_F(UpstreamMonitorTest, loses_nobody_when_all_can_be_seen_again_one_after_the_other) {
    join(10, 3);
    for (int i = 1; i <= 10; ++i) set(i, PortAnswer::Silent);
    doubt(1);
    pass(1h);
    EXPECT_EQ(sight.guarded(), 30U);
    const int before = probes;
    pass(80s);
    EXPECT_LE(probes - before, 100) << "one port of each every 8 s";
    for (int i = 1; i <= 10; ++i) set(i, PortAnswer::Open);
    for (int step = 0; step < 200; ++step) {
        pass(100ms);
        ASSERT_EQ(routed(), 10U);
    }
    EXPECT_FALSE(sight.guards());
    EXPECT_EQ(sight.next_deadline(), never);
}

TEST_F(UpstreamMonitorTest, keeps_the_only_backend_no_longer_than_the_grace_if_its_agent_is_gone) {
    join(1);
    set_agent(1, PortAnswer::Refused);
    hear(Change::Failed, 1);
    pass(29s);
    EXPECT_EQ(routed(), 1U);
    pass(3s);
    EXPECT_EQ(routed(), 0U) << "the port may be a stranger's";
    EXPECT_FALSE(sight.guards());
}

TEST_F(UpstreamMonitorTest, keeps_the_only_backend_if_a_firewall_hides_its_agent) {
    join(1);
    set_agent(1, PortAnswer::Silent);
    hear(Change::Failed, 1);
    pass(1h);
    EXPECT_EQ(routed(), 1U) << "its port has answered all the time";
}

TEST_F(UpstreamMonitorTest, gives_no_grace_to_a_host_that_returns_without_its_agent) {
    for (const PortAnswer gossip_port : {PortAnswer::Refused, PortAnswer::Silent}) {
        join(1);
        set(1, PortAnswer::Silent);
        hear(Change::Failed, 1);
        pass(5s);
        ASSERT_EQ(routed(), 1U) << "the guard holds";
        set(1, PortAnswer::Open);
        set_agent(1, gossip_port);
        pass(3s);
        EXPECT_EQ(routed(), 0U);
    }
}

TEST_F(UpstreamMonitorTest, lets_no_port_back_in_that_opens_again_without_its_agent) {
    join(3);
    set(2, PortAnswer::Refused);
    hear(Change::Suspected, 2);
    pass(1s);
    ASSERT_EQ(routed(), 2U);
    const std::uint64_t revision = registry.table().revision;
    set(2, PortAnswer::Open);
    set_agent(2, PortAnswer::Refused);
    pass(5s);
    EXPECT_EQ(registry.table().revision, revision) << "not for a moment";
    hear(Change::Recovered, 2);
    pass(1s);
    EXPECT_EQ(routed(), 3U);
}

TEST_F(UpstreamMonitorTest, waits_for_a_returned_agent_to_rejoin_but_not_for_ever) {
    join(1);
    set(1, PortAnswer::Silent);
    hear(Change::Failed, 1);
    pass(1min);
    set(1, PortAnswer::Open);
    pass(rejoin_patience - 10s);
    EXPECT_EQ(routed(), 1U);
    pass(20s);
    EXPECT_EQ(routed(), 0U) << "it is the agent of another cluster";
}

TEST_F(UpstreamMonitorTest, keeps_those_whose_agents_are_not_heard_all_at_once_while_they_run) {
    join(10);
    for (int i = 1; i <= 10; ++i) {
        hear(Change::Failed, i);
        pass(500ms);
    }
    pass(120s);
    EXPECT_EQ(routed(), 10U);
    EXPECT_TRUE(sight.guards());
}

TEST_F(UpstreamMonitorTest, holds_nobody_back_whose_own_host_refuses) {
    join(10);
    for (int i = 1; i <= 10; ++i) {
        set(i, PortAnswer::Refused);
        hear(Change::Failed, i);
    }
    pass(1s);
    EXPECT_EQ(routed(), 0U);
}

TEST_F(UpstreamMonitorTest, never_loses_the_last_one_to_silence) {
    join(2);
    for (const int number : {1, 2}) {
        set(number, PortAnswer::Silent);
        hear(Change::Failed, number);
        pass(20s);
    }
    EXPECT_EQ(routed(), 1U);
}

}  // namespace
}  // namespace scrimp::service
