#include "app/cluster/name_conflicts.h"

#include <memory>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

const Endpoint low = *parse_endpoint("10.0.0.5:9999");
const Endpoint high = *parse_endpoint("10.0.0.9:9999");

swim::Member member(const std::string& name, const Endpoint& endpoint) {
    auto profile = std::make_shared<swim::Profile>();
    profile->name = name;
    profile->endpoint = endpoint;
    return {.profile = profile, .state = swim::State::Alive};
}

/// A node called "web" in virtual time. Whoever is in `there` answers to the name that is asked
/// for.
struct Place {
    explicit Place(const Endpoint& self, bool is_configured = false)
        : endpoint(self), names("web", self, is_configured) {}

    void meet() {
        names.handle_event(now,
                           {swim::Change::Joined, member("lb", *parse_endpoint("10.0.0.1:1"))});
    }
    void hear_of(const std::string& name, const Endpoint& holder, const Endpoint& claimant) {
        names.handle_conflict(now, {member(name, holder), claimant});
        run_for(Duration::zero());
    }
    void run_for(Duration duration) {
        const Instant end = now + duration;
        while (true) {
            names.handle_deadline(now);
            take_actions();
            const Instant next = std::max(names.next_deadline(), now + milliseconds{1});
            if (next > end) break;
            now = next;
        }
        now = end;
    }
    void take_actions() {
        while (const auto action = names.poll_action()) {
            if (const auto* ask = std::get_if<AskForName>(&*action)) {
                names.handle_answer(now, {ask->name, ask->endpoint, answer, false});
            } else if (std::holds_alternative<SyncWithMember>(*action)) {
                if (is_repeated) names.handle_conflict(now, {member("web", endpoint), high});
            } else if (std::holds_alternative<ReportConflict>(*action)) {
                ++told;
            } else if (const auto* way = std::get_if<TakeOtherName>(&*action)) {
                gave_way_to.push_back(way->holder);
            } else {
                ++met;
            }
        }
    }

    Instant now{};
    Endpoint endpoint;
    NameConflicts names;
    std::optional<bool> answer = true;
    bool is_repeated = false;
    int told = 0;
    int met = 0;
    std::vector<Endpoint> gave_way_to;
};

TEST(NameConflicts, are_solved_by_the_new_machine_of_an_image) {
    Place second(high);
    second.hear_of("web", high, low);
    EXPECT_EQ(second.gave_way_to, std::vector{low});
    EXPECT_EQ(second.told, 0);
}

TEST(NameConflicts, between_machines_that_start_at_once_are_solved_by_one) {
    Place lower(low);
    lower.hear_of("web", low, high);
    EXPECT_TRUE(lower.gave_way_to.empty());
    lower.answer = false;  // The other one has another name now.
    lower.run_for(seconds{60});
    EXPECT_TRUE(lower.gave_way_to.empty());
    EXPECT_EQ(lower.names.next_deadline(), never);

    Place beside_an_old_node(low);
    beside_an_old_node.hear_of("web", low, high);
    beside_an_old_node.run_for(NameConflicts::lower_waits);
    EXPECT_EQ(beside_an_old_node.gave_way_to, std::vector{high});
}

TEST(NameConflicts, do_not_take_the_name_of_a_node_that_others_know) {
    Place known(high);
    known.meet();
    known.run_for(NameConflicts::new_for);
    known.hear_of("web", high, low);
    known.run_for(seconds{60});
    EXPECT_TRUE(known.gave_way_to.empty());
    EXPECT_EQ(known.told, 1);
    ASSERT_NE(known.names.standing(), nullptr);
    known.answer = false;
    known.run_for(NameConflicts::ask_again);
    known.run_for(2 * NameConflicts::heard_within);
    EXPECT_EQ(known.names.standing(), nullptr);
}

TEST(NameConflicts, of_a_configured_name_are_told_on_both_machines) {
    Place node(high, true);
    node.hear_of("web", high, low);
    EXPECT_EQ(node.met, 1) << "so that the other one hears of it";
    EXPECT_EQ(node.told, 0) << "a new machine of an image gives way meanwhile";
    node.run_for(NameConflicts::told_after);
    EXPECT_EQ(node.told, 1);
    node.run_for(seconds{60});
    EXPECT_EQ(node.told, 1);
    EXPECT_TRUE(node.gave_way_to.empty());
}

TEST(NameConflicts, with_the_earlier_life_of_this_machine_are_none) {
    Place moved(high);
    moved.answer = std::nullopt;
    moved.hear_of("web", high, low);
    moved.run_for(seconds{90});
    EXPECT_TRUE(moved.gave_way_to.empty());
    EXPECT_EQ(moved.names.next_deadline(), never);
}

TEST(NameConflicts, are_real_if_gossip_repeats_them_though_a_firewall_hides_the_other) {
    Place lower(low);
    lower.answer = false;
    lower.is_repeated = true;
    lower.hear_of("web", low, high);
    lower.run_for(NameConflicts::hidden_after - seconds{1});
    EXPECT_TRUE(lower.gave_way_to.empty());
    lower.run_for(2 * NameConflicts::heard_within);
    EXPECT_EQ(lower.gave_way_to, std::vector{high});
}

TEST(NameConflicts, of_others_are_told_while_they_last) {
    Place balancer(*parse_endpoint("10.0.0.1:9999"));
    balancer.hear_of("db", low, high);
    EXPECT_EQ(balancer.told, 0);
    balancer.run_for(NameConflicts::told_after);
    EXPECT_EQ(balancer.told, 1);
    balancer.names.handle_event(balancer.now, {swim::Change::Joined, member("db", high)});
    EXPECT_EQ(balancer.names.standing(), nullptr) << "it has the name now";
}

TEST(NameConflicts, a_name_is_kept_on_request_only_while_it_is_not_contested) {
    Place first(high);
    first.meet();
    first.names.keep_name();
    first.hear_of("web", high, low);
    first.run_for(NameConflicts::told_after);
    EXPECT_TRUE(first.gave_way_to.empty());
    EXPECT_TRUE(first.names.status().is_permanent);

    Place second(low);
    second.meet();
    second.hear_of("web", low, high);
    EXPECT_EQ(second.names.status().contested_by, "10.0.0.9");
    second.names.keep_name();
    second.run_for(NameConflicts::lower_waits);
    EXPECT_FALSE(second.gave_way_to.empty());
}

TEST(NameConflicts, cost_no_more_memory_than_a_few) {
    Place node(low);
    for (int i = 0; i < 1000; ++i) {
        node.names.handle_conflict(node.now, {member("n" + std::to_string(i), low), high});
    }
    node.run_for(NameConflicts::told_after);
    EXPECT_EQ(node.told, static_cast<int>(NameConflicts::conflicts_max));
}

}  // namespace
}  // namespace scrimp::app
