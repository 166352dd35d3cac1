#include "app/daemon/lifecycle.h"

#include <algorithm>
#include <functional>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

using enum LifecycleStep;
using Actions = std::vector<LifecycleAction>;
using Notice = LifecycleNotice;

constexpr Instant start{std::chrono::seconds{100}};
constexpr Instant later = start + std::chrono::seconds{5};

OwnAddress address(int host) {
    return {.endpoint = *parse_ip("10.0.0." + std::to_string(host), 7946), .origin = "eth0"};
}

Notice moved(int from, int to) {
    return {"our address was " + address(from).endpoint.text() + " and is " +
            address(to).endpoint.text() +
            " now (eth0): leaving the cluster to rejoin with the new address"};
}

Actions taken(Lifecycle& node) {
    Actions actions;
    while (auto action = node.poll_action()) actions.push_back(*std::move(action));
    return actions;
}

Lifecycle joined(bool has_applications) {
    Lifecycle node(has_applications);
    node.handle_address(address(1));
    node.handle_checked();
    taken(node);
    return node;
}

Lifecycle balancer() {
    return joined(false);
}

Lifecycle backend() {
    return joined(true);
}

/// The node, waiting for handle_left on its way to address 2.
Lifecycle moving(Lifecycle node) {
    node.handle_address(address(2));
    taken(node);
    return node;
}

Lifecycle signalled(Lifecycle node) {
    node.handle_stop_signal(start, "SIGTERM");
    taken(node);
    return node;
}

Lifecycle with_entrance() {
    Lifecycle node(true, true);
    node.handle_address(address(1));
    node.handle_checked();
    taken(node);
    return node;
}

TEST(Lifecycle, hands_visitors_over_before_it_drains) {
    Lifecycle node = with_entrance();
    node.handle_stop_signal(start, "SIGTERM");
    EXPECT_EQ(taken(node),
              (Actions{StopWatching,
                       Notice{"SIGTERM: handing visitors over to the other balancers"}, HandOver}));
    node.handle_handed_over(later);
    EXPECT_EQ(taken(node), (Actions{Notice{"draining"}, Drain}));
}

TEST(Lifecycle, hands_nothing_over_before_a_restart) {
    Lifecycle node = with_entrance();
    node.handle_stop_signal(start, "SIGINT");
    EXPECT_EQ(taken(node), (Actions{StopWatching, Notice{"SIGINT: draining"}, Drain}));
}

TEST(Lifecycle, a_second_signal_ends_the_hand_over) {
    Lifecycle node = signalled(with_entrance());
    node.handle_stop_signal(later, "SIGTERM");
    EXPECT_EQ(taken(node).back(), LifecycleAction(LeaveCluster));
    node.handle_handed_over(later);
    EXPECT_EQ(taken(node), Actions());
}

TEST(Lifecycle, joins_at_its_first_address_without_applications) {
    Lifecycle node(false);
    node.handle_address(address(1));
    EXPECT_EQ(taken(node), (Actions{RouteAtAddress, Join}));
    EXPECT_EQ(node.next_deadline(), never);
}

TEST(Lifecycle, joins_after_the_first_checks_at_the_latest_address) {
    Lifecycle node(true);
    node.handle_address(address(1));
    node.handle_address(address(2));
    EXPECT_EQ(taken(node),
              (Actions{RouteAtAddress, CheckAtAddress, RouteAtAddress, CheckAtAddress}));
    node.handle_checked();
    EXPECT_EQ(taken(node), Actions{Join});
    EXPECT_EQ(node.address().endpoint, address(2).endpoint);
}

TEST(Lifecycle, stays_in_the_cluster_if_only_the_local_address_changes) {
    Lifecycle node = backend();
    OwnAddress translated = address(1);
    translated.local = address(9).endpoint;
    node.handle_address(translated);
    EXPECT_EQ(taken(node), Actions{CheckAtAddress});
    EXPECT_EQ(node.address().local, translated.local);
}

TEST(Lifecycle, moves_by_leaving_and_rejoins_only_from_its_deadline) {
    Lifecycle node = balancer();
    node.handle_address(address(2));
    EXPECT_EQ(taken(node), (Actions{RouteAtAddress, moved(1, 2), RememberMembers, LeaveCluster}));
    node.handle_left(start);
    EXPECT_EQ(taken(node), Actions{});
    ASSERT_EQ(node.next_deadline(), start);
    node.handle_deadline(start);
    EXPECT_EQ(taken(node), Actions{Rejoin});
    EXPECT_EQ(node.next_deadline(), never);
}

TEST(Lifecycle, leaves_once_if_the_address_changes_during_a_move) {
    Lifecycle node = moving(balancer());
    node.handle_address(address(3));
    node.handle_left(start);
    node.handle_address(address(4));
    node.handle_deadline(start);
    EXPECT_EQ(taken(node),
              (Actions{RouteAtAddress, moved(2, 3), RouteAtAddress, moved(3, 4), Rejoin}));
}

TEST(Lifecycle, leaves_without_a_drain_if_it_has_no_applications) {
    Lifecycle node = balancer();
    node.handle_stop_signal(start, "SIGINT");
    EXPECT_EQ(taken(node), (Actions{StopWatching, Notice{"SIGINT: leaving the cluster"},
                                    ReportLeaving, CloseState, LeaveCluster}));
    node.handle_left(later);
    EXPECT_EQ(taken(node), Actions{Finish});
    EXPECT_FALSE(node.restarts());
}

TEST(Lifecycle, drains_without_a_deadline_and_then_leaves) {
    Lifecycle node = backend();
    node.handle_leave_request(start);
    EXPECT_EQ(taken(node), (Actions{StopWatching, Notice{"an operator: draining"}, Drain}));
    EXPECT_TRUE(node.is_stopping());
    EXPECT_EQ(node.next_deadline(), never);
    node.handle_drained(later);
    EXPECT_EQ(taken(node),
              (Actions{Notice{"leaving the cluster"}, ReportLeaving, CloseState, LeaveCluster}));
    EXPECT_EQ(node.next_deadline(), later + Lifecycle::stop_longest);
}

TEST(Lifecycle, ends_the_drain_at_a_second_signal_and_only_logs_a_third) {
    Lifecycle node = signalled(backend());
    node.handle_stop_signal(start, "SIGINT");
    EXPECT_EQ(taken(node), (Actions{Notice{"SIGINT: waiting no longer, leaving the cluster"},
                                    ReportLeaving, CloseState, LeaveCluster}));
    node.handle_drained(later);
    node.handle_stop_signal(later, "SIGTERM");
    EXPECT_EQ(taken(node), Actions{Notice{"SIGTERM: already leaving"}});
    EXPECT_EQ(node.next_deadline(), start + Lifecycle::stop_longest);
}

TEST(Lifecycle, ignores_requests_addresses_and_name_conflicts_while_it_drains) {
    Lifecycle node = signalled(backend());
    node.handle_leave_request(later);
    node.handle_hangup();
    node.handle_address(address(2));
    node.handle_name_taken(later, address(9).endpoint);
    EXPECT_EQ(taken(node), Actions{});
    EXPECT_EQ(node.address().endpoint, address(1).endpoint);
}

TEST(Lifecycle, reloads_at_a_hangup_even_before_it_has_an_address) {
    Lifecycle node(true);
    node.handle_hangup();
    EXPECT_EQ(taken(node), (Actions{Notice{"SIGHUP: reading the configuration again"}, Reload}));
}

TEST(Lifecycle, finishes_at_once_and_never_joins_if_stopped_during_the_first_checks) {
    Lifecycle node(true);
    node.handle_address(address(1));
    taken(node);
    node.handle_stop_signal(start, "SIGTERM");
    node.handle_checked();
    EXPECT_EQ(taken(node), (Actions{StopWatching, Notice{"SIGTERM: leaving the cluster"},
                                    ReportLeaving, CloseState, Finish}));
}

TEST(Lifecycle, uses_the_leave_of_a_move_for_a_stop) {
    Lifecycle node = moving(balancer());
    node.handle_stop_signal(start, "SIGTERM");
    EXPECT_EQ(taken(node), (Actions{StopWatching, Notice{"SIGTERM: leaving the cluster"},
                                    ReportLeaving, CloseState}));
    node.handle_left(later);
    EXPECT_EQ(taken(node), Actions{Finish});
}

TEST(Lifecycle, does_not_rejoin_if_stopped_between_leaving_and_rejoining) {
    Lifecycle node = moving(balancer());
    node.handle_left(start);
    node.handle_stop_signal(start, "SIGTERM");
    node.handle_deadline(start);
    EXPECT_EQ(taken(node), (Actions{StopWatching, Notice{"SIGTERM: leaving the cluster"},
                                    ReportLeaving, CloseState, Finish}));
}

TEST(Lifecycle, completes_a_move_during_a_drain_and_leaves_again_after_it) {
    Lifecycle node = signalled(moving(backend()));
    node.handle_left(start);
    node.handle_deadline(start);
    node.handle_drained(later);
    EXPECT_EQ(taken(node), (Actions{Rejoin, Notice{"leaving the cluster"}, ReportLeaving,
                                    CloseState, LeaveCluster}));
}

TEST(Lifecycle, exits_at_the_deadline_if_leaving_hangs) {
    Lifecycle node = signalled(balancer());
    node.handle_deadline(later);
    EXPECT_EQ(taken(node), Actions{});
    node.handle_deadline(start + Lifecycle::stop_longest);
    EXPECT_EQ(taken(node), Actions{ExitNow});
}

TEST(Lifecycle, restarts_under_another_name_without_drain_or_leave) {
    Lifecycle node = backend();
    const Endpoint holder = address(9).endpoint;
    node.handle_name_taken(start, holder);
    EXPECT_EQ(taken(node), (Actions{TakeOtherName{holder}, StopWatching, CloseState, Finish}));
    node.handle_leave_request(later);
    node.handle_deadline(start + Lifecycle::stop_longest);
    EXPECT_EQ(taken(node), Actions{ExitNow});
    EXPECT_TRUE(node.restarts());
}

TEST(Lifecycle, does_not_restart_if_a_signal_follows_the_rename) {
    Lifecycle node = backend();
    node.handle_name_taken(start, address(9).endpoint);
    taken(node);
    node.handle_stop_signal(later, "SIGTERM");
    EXPECT_EQ(taken(node), Actions{Notice{"SIGTERM: already leaving"}});
    EXPECT_FALSE(node.restarts());
}

TEST(Lifecycle, finishes_once_if_renamed_during_a_move) {
    Lifecycle node = moving(balancer());
    node.handle_name_taken(start, address(9).endpoint);
    taken(node);
    node.handle_left(later);
    node.handle_deadline(later);
    EXPECT_EQ(taken(node), Actions{});
}

TEST(Lifecycle, closes_and_finishes_once_in_every_order_of_events) {
    const std::vector<std::function<void(Lifecycle&)>> events = {
        [](Lifecycle& node) { node.handle_address(address(2)); },
        [](Lifecycle& node) { node.handle_stop_signal(start, "SIGTERM"); },
        [](Lifecycle& node) { node.handle_drained(start); },
        [](Lifecycle& node) { node.handle_left(start); },
        [](Lifecycle& node) { node.handle_deadline(start); },
        [](Lifecycle& node) { node.handle_name_taken(start, address(9).endpoint); }};
    for (const bool has_applications : {false, true}) {
        std::vector<std::size_t> order = {0, 1, 2, 3, 4, 5};
        do {
            Lifecycle node = joined(has_applications);
            for (const std::size_t event : order) events[event](node);
            node.handle_drained(start);
            node.handle_left(start);
            const Actions actions = taken(node);
            for (const LifecycleAction once : {StopWatching, CloseState, Finish}) {
                ASSERT_EQ(std::ranges::count(actions, once), 1) << testing::PrintToString(order);
            }
            const auto closed = std::ranges::find(actions, LifecycleAction{CloseState});
            ASSERT_EQ(std::count(closed, actions.end(), LifecycleAction{Rejoin}), 0);
            ASSERT_EQ(node.next_deadline(), start + Lifecycle::stop_longest);
        } while (std::ranges::next_permutation(order).found);
    }
}

}  // namespace
}  // namespace scrimp::app
