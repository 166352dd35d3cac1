// Backends that reach only the hubs, whose names begin with "lb".
#include <algorithm>
#include <set>

#include "base/random.h"
#include "swim/cluster_test.h"

namespace scrimp::swim {
namespace {

using std::chrono::minutes;

class Star {
  public:
    using Peer = TestCluster::Peer;
    static constexpr int first_backend = 10;

    TestCluster cluster;
    std::vector<Peer*> hubs;
    std::vector<Peer*> backends;
    std::set<std::pair<int, int>> cuts;  ///< Host of a hub, host of a backend.
    double loss = 0;

    /// Returns once all know each other. Their events so far are dropped.
    explicit Star(std::uint64_t seed, int hub_count = 1, int backend_count = 12,
                  Config config = lan_profile(), const std::string& hub_prefix = "lb")
        : cluster(telling_doubts(std::move(config)), seed * 1000), random_(seed) {
        cluster.hub_prefix = hub_prefix;
        cluster.reaches = [this](const Endpoint& from, const Endpoint& to) {
            const int low = std::min(from.ip[15], to.ip[15]);
            const int high = std::max(from.ip[15], to.ip[15]);
            return low < first_backend && !cuts.contains({low, high});
        };
        cluster.packets_pass = [this](auto&, auto&) { return !random_.chance(loss); };
        for (int i = 1; i <= hub_count; ++i) {
            hubs.push_back(&cluster.start("lb" + std::to_string(i), i));
            if (i > 1) cluster.join(*hubs.back(), *hubs.front());
        }
        for (int i = 0; i < backend_count; ++i) add_backend();
        cluster.run(minutes{2});
        early_deaths = count(Change::Failed);
        for (Peer* peer : all()) {
            peer->events.clear();
            peer->doubts = 0;
        }
    }

    Peer& add_backend() {
        const int number = static_cast<int>(backends.size());
        backends.push_back(&cluster.start("b" + std::to_string(number), first_backend + number));
        cluster.join(*backends.back(), *hubs.front());
        cluster.run(milliseconds{50});
        return *backends.back();
    }
    [[nodiscard]] std::vector<Peer*> all() const {
        std::vector<Peer*> peers = hubs;
        peers.insert(peers.end(), backends.begin(), backends.end());
        return peers;
    }
    /// Events of this kind on all nodes, about members other than these.
    [[nodiscard]] int count(Change change, const std::set<std::string>& except = {}) const {
        int found = 0;
        for (const Peer* peer : all()) {
            for (const MemberEvent& event : peer->events) {
                if (event.change == change && !except.contains(event.member.profile->name)) ++found;
            }
        }
        return found;
    }
    /// Running nodes that have this member alive or suspect.
    [[nodiscard]] std::size_t believers(const std::string& name) const {
        return static_cast<std::size_t>(std::ranges::count_if(all(), [&](const Peer* peer) {
            const Member* const member = TestCluster::view(*peer, name);
            return peer->up && member != nullptr && !is_gone(member->state);
        }));
    }

    int early_deaths = 0;

  private:
    static Config telling_doubts(Config config) {
        config.tells_doubts = true;
        return config;
    }

    Random random_;
};

class Hub : public testing::TestWithParam<std::uint64_t> {};
INSTANTIATE_TEST_SUITE_P(OneSeed, Hub, testing::Values(1));
// ./dev test --all runs these, as swim_hubs_long.
INSTANTIATE_TEST_SUITE_P(DISABLED_ManySeeds, Hub, testing::Range<std::uint64_t>(2, 21));

TEST(NoHub, lets_backends_in_a_star_declare_each_other_dead) {
    EXPECT_GT(Star(1, 1, 12, lan_profile(), "").early_deaths, 0);
}

TEST_P(Hub, keeps_twelve_backends_unsuspected_for_ten_minutes) {
    Star star(GetParam());
    star.cluster.run(minutes{10});
    EXPECT_EQ(star.early_deaths, 0);
    EXPECT_EQ(star.count(Change::Suspected), 0);
    EXPECT_EQ(star.hubs[0]->doubts, 0);
    for (const Star::Peer* peer : star.all()) {
        EXPECT_EQ(peer->node->alive_count(), 13u);
        EXPECT_EQ(peer->node->stats().probes_failed, 0u);
        EXPECT_EQ(peer->node->stats().health_score, 0);
    }
}

TEST_P(Hub, keeps_all_alive_when_one_packet_in_ten_is_lost) {
    Star star(GetParam());
    star.loss = 0.1;
    star.cluster.run(minutes{3});
    EXPECT_GT(star.count(Change::Suspected), 0);
    EXPECT_EQ(star.count(Change::Failed), 0);
}

TEST_P(Hub, and_its_backends_notice_a_dead_backend) {
    Star star(GetParam());
    star.cluster.crash(*star.backends[3]);
    star.cluster.run(seconds{15});
    EXPECT_EQ(TestCluster::state(*star.hubs[0], "b3"), "dead");
    EXPECT_GT(star.hubs[0]->doubts, 0);
    star.cluster.run(seconds{15});
    EXPECT_EQ(star.believers("b3"), 0u);
    EXPECT_EQ(star.count(Change::Suspected, {"b3"}), 0);
}

TEST_P(Hub, hears_news_at_once_and_lets_no_backend_take_a_leave_for_a_failure) {
    Star star(GetParam());
    ASSERT_TRUE(star.backends[2]->node->set_metadata(star.cluster.now(), to_bytes("new")));
    star.cluster.run(milliseconds{5});
    EXPECT_EQ(TestCluster::story(*star.hubs[0]), "updated b2");
    star.backends[3]->node->leave(star.cluster.now());
    star.cluster.drain(*star.backends[3]);
    star.cluster.run(seconds{30});
    EXPECT_EQ(star.believers("b3"), 0u);
    EXPECT_EQ(star.count(Change::Failed), 0);
}

TEST_P(Hub, makes_a_new_backend_known_to_all) {
    Star star(GetParam());
    star.add_backend();
    star.cluster.run(seconds{50});
    EXPECT_EQ(star.believers("b12"), 14u);
    EXPECT_EQ(star.count(Change::Suspected), 0);
}

TEST_P(Hub, hears_no_accusation_from_a_backend_whose_line_was_down) {
    Star star(GetParam());
    for (const int down : {2, 5, 9, 20}) {
        star.cuts.insert({1, Star::first_backend});
        star.cluster.run(seconds{down});
        star.cuts.clear();
        star.cluster.run(seconds{25});
        EXPECT_EQ(TestCluster::state(*star.hubs[0], "b0"), "alive") << down;
    }
    EXPECT_EQ(star.count(Change::Suspected, {"b0", "lb1"}), 0);
}

TEST_P(Hub, is_missed_by_all_backends_within_seconds) {
    Star star(GetParam());
    star.cluster.crash(*star.hubs[0]);
    star.cluster.run(seconds{12});
    EXPECT_EQ(star.believers("lb1"), 0u);
    star.hubs.push_back(&star.cluster.start("lb1", 1));
    star.cluster.run(seconds{60});
    EXPECT_EQ(star.hubs[1]->node->alive_count(), 13u);
    EXPECT_EQ(star.count(Change::Suspected, {"lb1"}), 0);
}

TEST_P(Hub, stands_in_for_another_that_is_unreachable_or_dead) {
    Star star(GetParam(), 2);
    star.cuts.insert({2, Star::first_backend});
    star.cluster.run(minutes{1});
    EXPECT_EQ(star.count(Change::Failed), 0);
    star.cluster.crash(*star.hubs[1]);
    star.cluster.run(minutes{1});
    EXPECT_EQ(star.believers("lb2"), 0u);
    EXPECT_EQ(star.count(Change::Failed, {"lb2"}), 0);
}

TEST_P(Hub, works_with_the_timers_of_a_wan) {
    Star star(GetParam(), 1, 12, wan_profile());
    star.cluster.crash(*star.backends[3]);
    star.cluster.run(minutes{3});
    EXPECT_EQ(star.believers("b3"), 0u);
    EXPECT_EQ(star.early_deaths + star.count(Change::Suspected, {"b3"}), 0);
}

}  // namespace
}  // namespace scrimp::swim
