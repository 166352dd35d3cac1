#include "swim/cluster_test.h"

namespace scrimp::swim {
namespace {

/// What the first of two nodes hears, asking at the second's address for `name`.
std::optional<bool> ask(TestCluster& cluster, TestCluster::Peer& asker, const std::string& name,
                        int host) {
    asker.names.clear();
    asker.node->ask_name(cluster.now(), name, at_host(host));
    cluster.drain(asker);
    cluster.run(seconds{15});
    EXPECT_EQ(asker.names.size(), 1U);
    EXPECT_EQ(asker.names.front().name, name);
    EXPECT_EQ(asker.names.front().endpoint, at_host(host));
    return asker.names.front().is_there;
}

TEST(NameCheck, tells_the_member_at_an_address_from_one_that_was_there_before) {
    TestCluster cluster;
    TestCluster::Peer& asker = cluster.start("a", 1);
    TestCluster::Peer& other = cluster.start("b", 2);
    EXPECT_EQ(ask(cluster, asker, "b", 2), true);
    EXPECT_EQ(ask(cluster, asker, "former", 2), false);
    cluster.crash(other);
    EXPECT_EQ(ask(cluster, asker, "b", 2), false) << "nobody listens there";
    EXPECT_TRUE(asker.events.empty()) << "nobody is suspected for it";
}

TEST(NameCheck, answers_only_the_latest_of_equal_questions) {
    TestCluster cluster;
    TestCluster::Peer& asker = cluster.start("a", 1);
    cluster.start("b", 2);
    asker.node->ask_name(cluster.now(), "b", at_host(2));
    EXPECT_EQ(ask(cluster, asker, "b", 2), true) << "and no other answer";
}

TEST(NameCheck, takes_itself_for_no_other_member_of_its_name) {
    TestCluster cluster;
    TestCluster::Peer& asker = cluster.start("a", 1);
    TestCluster::Peer& twin = cluster.start("a", 2);
    EXPECT_EQ(ask(cluster, asker, "a", 1), false) << "by the address that it has itself";
    EXPECT_EQ(ask(cluster, asker, "a", 2), true);
    EXPECT_EQ(ask(cluster, twin, "a", 1), true);
}

TEST(NameCheck, concludes_nothing_from_silence) {
    TestCluster cluster;
    TestCluster::Peer& asker = cluster.start("a", 1);
    (void)cluster.start("b", 2);
    cluster.reaches = [](auto&, auto&) { return false; };
    EXPECT_EQ(ask(cluster, asker, "b", 2), std::nullopt);
}

}  // namespace
}  // namespace scrimp::swim
