#include "service/queries/served_tables.h"

#include <gtest/gtest.h>

#include "problems/proxy_kinds.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

/// The proxy serves table 1.
class ServedTablesTest : public testing::Test {
  protected:
    using enum Delivery::State;

    ServedTablesTest() {
        tables.handle_accepted(now, 1, "a");
        pass(2s);
    }
    void pass(Duration time) { tables.handle_deadline(now += time); }
    [[nodiscard]] Delivery::State of(std::optional<std::uint64_t> first) const {
        return tables.of_table(first, proxy).state;
    }

    Instant now{};
    ServedTables tables{2s};
    ProxyCondition proxy;
    const Problem failure{&problems::proxy_check_failed, "lb", "The check fails."};
    const Problem pin{&problems::config_pinned, "lb", "lb is pinned."};
};

TEST_F(ServedTablesTest, a_table_is_served_after_the_overlap_which_later_tables_do_not_extend) {
    tables.handle_accepted(now, 2, "b");
    pass(1s);
    tables.handle_accepted(now, 3, "c");
    EXPECT_EQ(of(2), Pending);
    EXPECT_EQ(tables.next_deadline(), now + 1s);
    pass(1s);
    EXPECT_EQ(of(2), Served);
    EXPECT_EQ(of(3), Pending);
    EXPECT_EQ(of(std::nullopt), Pending);
}

TEST_F(ServedTablesTest, a_change_waits_until_old_workers_take_no_request) {
    const Instant begun = now - 1s;
    tables.handle_accepted(now, 2, "b", {Replacement::Kind::Changes, begun});
    tables.handle_accepted(now, 3, "b");
    for (const bool take_requests : {true, false}) {
        while (tables.poll_action()) continue;
        pass(2s);
        EXPECT_EQ(std::get<CheckReplacedWorkers>(tables.poll_action().value()).begun_at, begun);
        EXPECT_EQ(of(2), Pending);
        EXPECT_EQ(tables.revision(proxy), 1U);
        tables.handle_workers(now, take_requests, "for a minute");
    }
    EXPECT_EQ(tables.of_table(3, proxy), Delivery());
}

TEST_F(ServedTablesTest, a_tightened_guard_names_the_time_of_late_requests) {
    proxy.balancer = "lb";
    tables.handle_accepted(now, 2, "b", {Replacement::Kind::TightensGuards, now});
    pass(2s);
    tables.handle_workers(now, false, "for a minute");
    EXPECT_EQ(tables.of_table(2, proxy).note,
              "on lb, connections that were already open can pass the former guard for a minute");
    pass(1min);
    EXPECT_EQ(tables.of_table(2, proxy), Delivery());
}

TEST_F(ServedTablesTest, the_same_text_needs_no_overlap_of_its_own) {
    tables.handle_accepted(now, 2, "a");
    EXPECT_EQ(of(2), Served);
    tables.handle_accepted(now, 3, "b");
    tables.handle_accepted(now, 4, "b");
    EXPECT_EQ(of(4), Pending);
}

TEST_F(ServedTablesTest, a_failure_concerns_only_changes_that_were_tried_and_not_accepted) {
    tables.handle_accepted(now, 2, "b");
    tables.handle_failed(3, failure);
    EXPECT_EQ(of(1), Served);
    EXPECT_EQ(of(2), Pending);
    EXPECT_EQ(of(3), Stuck);
    EXPECT_EQ(of(4), Pending);
    EXPECT_EQ(tables.of_table(3, proxy).problem, failure);
    tables.handle_retry();
    EXPECT_EQ(tables.of_table(3, proxy).problem, failure);
    EXPECT_EQ(of(3), Pending);
}

TEST_F(ServedTablesTest, a_pin_counts_until_its_workers_accept_no_more) {
    proxy = {.pinned = "z", .serves_pinned = true, .pin = pin};
    EXPECT_EQ(of(1), Stuck);
    tables.handle_accepted(now, std::nullopt, "z");
    proxy = {};
    tables.handle_accepted(now, 1, "a");
    EXPECT_EQ(of(1), Pending);
    pass(2s);
    EXPECT_EQ(of(1), Served);
}

TEST_F(ServedTablesTest, a_rollback_is_judged_by_its_generation) {
    proxy = {.pinned = "z", .serves_pinned = true, .pin = pin};
    tables.handle_failed(1, failure);
    EXPECT_EQ(tables.of_generation("z", proxy).state, Stuck);
    tables.handle_accepted(now, std::nullopt, "z");
    EXPECT_EQ(tables.of_generation("z", proxy).state, Pending);
    pass(2s);
    EXPECT_EQ(tables.of_generation("z", proxy).state, Served);
    EXPECT_EQ(tables.of_generation("y", proxy).state, Refused);
}

TEST_F(ServedTablesTest, a_served_table_is_pending_while_rejected_applications_are_rechecked) {
    proxy.is_rechecking = true;
    EXPECT_EQ(of(1), Pending);
    proxy.pin = pin;
    EXPECT_EQ(of(1), Stuck) << "the result of the check cannot end a pin";
    proxy = {};
    EXPECT_EQ(of(1), Served);
}

TEST_F(ServedTablesTest, a_failure_does_not_decide_until_the_requested_attempt_has_ended) {
    tables.handle_failed(2, failure);
    tables.handle_retry();
    EXPECT_TRUE(tables.is_failing());
    proxy.is_rechecking = true;
    tables.handle_failed(2, failure);
    EXPECT_EQ(of(2), Pending);
    EXPECT_EQ(tables.of_table(2, proxy).problem, failure);
    proxy.pinned = "z";
    EXPECT_EQ(tables.of_generation("z", proxy).state, Pending);
    proxy = {};
    EXPECT_EQ(of(2), Stuck);
}

TEST_F(ServedTablesTest, a_stopped_proxy_serves_nothing) {
    proxy.silence = {&problems::proxy_not_running};
    EXPECT_EQ(of(1), Stuck);
}

}  // namespace
}  // namespace scrimp::service
