#include "service/queries/deliveries.h"

#include <gtest/gtest.h>

#include "problems/catalogue.h"
#include "problems/proxy_kinds.h"
#include "service/queries/drain_test.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

const Problem lb1_is_pinned{&problems::config_pinned, "lb1", "lb1 is pinned.", "Unpin it."};
const Problem port_is_taken{&problems::port_in_use, "shop", "The port is in use."};

/// A backend whose balancer lb1 answers with `report`. Any other balancer serves everything.
class DeliveriesTest : public testing::Test {
  protected:
    using enum Delivery::State;

    DeliveriesTest() {
        tell(swim::Change::Joined);
        announce();
    }
    void tell(swim::Change change, int level = balancer_level, const std::string& number = "1") {
        const std::string text =
            R"({"type":"load-balancer","scrimplb":)" + std::to_string(level) + "}";
        deliveries.handle_event(now,
                                event_of(change, "lb" + number, "10.0.0." + number, pack(text)));
    }
    void announce() { deliveries.set_announced(now, backend_digest(++announced)); }
    void answer(const AskDelivery& ask) {
        retries += ask.wants_retry ? 1 : 0;
        if (ask.way == AskDelivery::Way::Probe) {
            deliveries.handle_probed(now, ask.balancer, proxy_runs);
        } else if (ask.balancer != "lb1") {
            deliveries.handle_report(now, ask.balancer, {Delivery{}});
        } else {
            report ? deliveries.handle_report(now, "lb1", *report)
                   : deliveries.handle_no_report(now, "lb1");
        }
    }
    void pass(Duration time) {
        for (const Instant end = now + time; now < end; now += 50ms) {
            if (deliveries.next_deadline() <= now) deliveries.handle_deadline(now);
            while (const auto ask = deliveries.poll_action()) answer(*ask);
        }
    }
    /// Waits as a command does, for 30 s at most.
    Delivery command(const DeliveryScope& scope = std::nullopt) {
        const Instant since = now;
        while (deliveries.outcome(since, scope).is_pending() && now < since + 30s) {
            deliveries.handle_waiting(now, since);
            pass(50ms);
        }
        return deliveries.outcome(since, scope);
    }

    Instant now = Instant{} + 1h;
    Deliveries deliveries{""};
    std::optional<DeliveryReport> report = DeliveryReport{Delivery{}};
    bool proxy_runs = true;
    int announced = 0;
    int retries = 0;
};

TEST_F(DeliveriesTest, nothing_is_asked_once_all_is_served) {
    EXPECT_EQ(command(), Delivery{});
    EXPECT_EQ(deliveries.next_deadline(), never);
}

TEST_F(DeliveriesTest, each_command_asks_again_and_gets_the_reason) {
    EXPECT_EQ(command().state, Served);
    report->delivery = {Stuck, lb1_is_pinned};
    EXPECT_EQ(command(), (Delivery{Stuck, lb1_is_pinned}));
    announce();
    EXPECT_EQ(deliveries.problems(), std::vector{lb1_is_pinned});
    report->delivery = Delivery{};
    deliveries.handle_news(now, "lb1");
    pass(1s);
    EXPECT_TRUE(deliveries.problems().empty());
}

TEST_F(DeliveriesTest, a_slow_balancer_is_a_fault_only_when_overdue_and_a_command_retries_once) {
    report->delivery = pending_delivery("lb1 is loading the change.");
    pass(delivery_overdue_after);
    EXPECT_TRUE(deliveries.problems().empty());
    EXPECT_EQ(command().state, Pending);
    EXPECT_EQ(deliveries.problems().at(0).code(), "change-pending");
    EXPECT_EQ(deliveries.problems().at(0).subject, "lb1");
    EXPECT_EQ(retries, 1);
}

TEST_F(DeliveriesTest, an_answer_about_an_earlier_announcement_does_not_count) {
    deliveries.handle_waiting(now, now);
    deliveries.handle_deadline(now);
    const AskDelivery earlier = deliveries.poll_action().value();
    announce();
    answer(earlier);
    report.reset();
    EXPECT_EQ(command().state, Silent);
}

TEST_F(DeliveriesTest, nothing_is_served_between_a_reload_and_its_announcement) {
    deliveries.expect_announcement();
    EXPECT_EQ(command().state, Pending);
    announce();
    EXPECT_EQ(command().state, Served);
}

TEST_F(DeliveriesTest, a_refusal_counts_for_the_applications_in_scope) {
    report->refused = {{"Shop", port_is_taken}};
    EXPECT_EQ(command(), (Delivery{Refused, port_is_taken}));
    EXPECT_EQ(command(scope_of("shop")).state, Refused);
    EXPECT_EQ(command(scope_of("blog")).state, Served);
    report->refused = {{"", port_is_taken}};
    EXPECT_EQ(command(scope_of("blog")).state, Refused);
    EXPECT_EQ(command(scope_of_removal).state, Served);
}

TEST_F(DeliveriesTest, a_silent_balancer_keeps_what_it_has_confirmed) {
    EXPECT_EQ(command().state, Served);
    report.reset();
    EXPECT_EQ(command().state, Served);
    tell(swim::Change::Failed);
    EXPECT_EQ(command().state, Served);
    announce();
    EXPECT_EQ(command().state, Silent);
    EXPECT_EQ(deliveries.problems().at(0).code(), "balancer-silent");
}

TEST_F(DeliveriesTest, an_offline_balancer_counts_while_its_proxy_runs_or_it_is_the_last) {
    tell(swim::Change::Left);
    proxy_runs = false;
    EXPECT_EQ(command().state, Silent);
    tell(swim::Change::Joined, balancer_level, "2");
    proxy_runs = true;
    EXPECT_EQ(command().state, Silent);
    proxy_runs = false;
    EXPECT_EQ(command(),
              (Delivery{Served, {}, "lb1 is offline, and gets the change when it returns"}));
    deliveries.handle_forgotten("lb1");
    EXPECT_EQ(command(), Delivery{});
}

TEST_F(DeliveriesTest, the_original_is_named_and_not_asked) {
    tell(swim::Change::Joined, 0);
    report.reset();
    EXPECT_EQ(command(),
              (Delivery{Served, {}, "lb1 runs the original Scrimp LB, which cannot confirm it"}));
}

TEST_F(DeliveriesTest, each_state_survives_a_message_and_an_unknown_one_is_not_served) {
    for (const Delivery::State state : {Refused, Silent, Stuck, Pending}) {
        const Delivery sent{state, lb1_is_pinned};
        EXPECT_EQ(read_struct<Delivery>(struct_json(sent)), sent);
    }
    const Delivery served{.note = "why"};
    EXPECT_EQ(read_struct<Delivery>(struct_json(served)), served);
    Json newer = struct_json(Delivery{Silent, lb1_is_pinned});
    newer["state"] = "new";
    EXPECT_EQ(read_struct<Delivery>(newer).value().state, Stuck);
}

TEST_F(DeliveriesTest, a_combined_delivery_contains_every_problem_and_has_the_deciding_code) {
    const std::vector<Delivery> parts{{Refused, port_is_taken}, {}, {Stuck, lb1_is_pinned}};
    const Delivery whole = combined(parts);
    EXPECT_EQ(whole.problem.code(), "config-pinned");
    EXPECT_EQ(whole.problem.text(), "The port is in use. lb1 is pinned. Unpin it.");
}

TEST_F(DeliveriesTest, a_dry_run_notices_a_balancer_that_has_stopped_since_it_confirmed) {
    const auto dry_run = [this] {
        const Instant since = now;
        deliveries.handle_dry_run();
        EXPECT_EQ(command().state, Served);
        EXPECT_TRUE(deliveries.problems().empty());
        return deliveries.outcome_of_next_change(since, std::nullopt).state;
    };
    tell(swim::Change::Joined, balancer_level, "2");
    EXPECT_EQ(dry_run(), Served);
    report.reset();
    EXPECT_EQ(dry_run(), Silent);
    tell(swim::Change::Left);
    EXPECT_EQ(dry_run(), Silent);
    proxy_runs = false;
    EXPECT_EQ(dry_run(), Served);
}

}  // namespace
}  // namespace scrimp::service
