#include "service/acme/orders.h"

#include <gtest/gtest.h>

#include "service/acme/fake_authority_test.h"

namespace scrimp::service::acme_testing {
namespace {

using Trouble = std::optional<StepResult>;

/// For a whole day in every ten, by turns: down, refusing each validation, limiting the rate.
Trouble one_bad_day_in_ten(std::int64_t now, const StepRequest& step) {
    const std::int64_t days = (now - start) / day;
    if (days % 10 != 9) return std::nullopt;
    if (days / 10 % 3 == 0) return StepResult{StepFate::Unavailable, "down"};
    if (days / 10 % 3 == 1 && step.step == OrderStep::Finish)
        return StepResult{StepFate::Refused, "no"};
    if (days / 10 % 3 == 2 && step.step == OrderStep::Place && step.order.empty()) {
        return StepResult{StepFate::Limited, "slow down", 10 * minute_seconds};
    }
    return std::nullopt;
}

TEST(CertificateOrders, renews_for_a_year_before_any_warning) {
    for (const std::int64_t days : {90, 45, 6}) {
        for (const bool has_windows : {true, false}) {
            OrderingBalancer balancer{
                .authority = {.life = days * day, .has_windows = has_windows}};
            balancer.add(3, "example.org");
            balancer.run(365 * day);
            EXPECT_EQ(balancer.overdue, 0U) << days;
            const double share = has_windows || days > 10 ? 2.0 / 3 : 0.5;
            EXPECT_NEAR(static_cast<double>(balancer.authority.orders.size()) / 3,
                        0.5 + 365 / (share * static_cast<double>(days)), 1.5)
                << days;
        }
    }
}

TEST(CertificateOrders, lets_none_expire_in_a_year_of_outages_refusals_limits_and_restarts) {
    for (const std::int64_t days : {90, 45, 6}) {
        OrderingBalancer balancer{.authority = {.life = days * day, .trouble = one_bad_day_in_ten}};
        balancer.add(5, "example.org");
        Random random(3);
        balancer.dies = [&](const StepRequest& step) {
            return step.step == OrderStep::Finish && random.chance(0.2);
        };
        for (int week = 0; week < 53; ++week) {
            balancer.run(week_seconds);
            balancer.restart();
        }
        EXPECT_EQ(balancer.held(), 5) << days;
    }
}

TEST(CertificateOrders, orders_nothing_for_a_domain_until_it_leads_here) {
    OrderingBalancer balancer{.elsewhere = {"s0.example.org"}};
    balancer.add(1, "example.org");
    balancer.run(day);
    EXPECT_TRUE(balancer.authority.orders.empty());
    EXPECT_LT(balancer.checks, 200U);
    const OrderStatus status = balancer.orders->status_of(balancer.now, "s0.example.org").value();
    EXPECT_EQ(status.state, OrderStatus::State::NotOurs);
    EXPECT_EQ(status.reason, "no record");
    balancer.elsewhere.clear();
    balancer.run(10 * minute_seconds + 1);
    EXPECT_EQ(balancer.held(), 1);
}

TEST(CertificateOrders, keeps_refusals_over_restarts_and_new_announcements) {
    OrderingBalancer balancer;
    balancer.authority.trouble = [](std::int64_t, const StepRequest& step) {
        return step.step == OrderStep::Finish ? Trouble({StepFate::Refused, "CAA"}) : std::nullopt;
    };
    balancer.add(1, "example.org");
    for (int minutes = 0; minutes < 3 * 24 * 60; minutes += 5) {
        balancer.run(5 * minute_seconds);
        balancer.orders->set_wanted(balancer.now, {});
        balancer.disk = encode_ledger(balancer.orders->ledger());
        balancer.restart();
    }
    std::vector<std::int64_t> minutes;
    for (const auto& each : balancer.authority.orders) minutes.push_back((each.at - start) / 60);
    EXPECT_EQ(minutes, (std::vector<std::int64_t>{0, 15, 75, 315, 1035, 2475, 3915}));
    EXPECT_EQ(balancer.orders->status_of(balancer.now, "s0.example.org").value().reason, "CAA");
}

TEST(CertificateOrders, leaves_room_for_renewals_however_much_is_announced) {
    OrderingBalancer balancer{.authority = {.life = 6 * day}};
    balancer.add(2, "shop.org");
    balancer.run(3 * day);
    balancer.add(60, "many.org");
    for (int i = 0; i < 200; ++i) balancer.add(1, "d" + std::to_string(i) + ".org");
    balancer.restart();
    balancer.run(hour_seconds);
    EXPECT_EQ(balancer.held(), 2 + 150);
    balancer.run(2 * day);
    EXPECT_EQ(balancer.held(), 2 + 40 + 200);
    EXPECT_EQ(balancer.overdue, 0U);
}

TEST(CertificateOrders, orders_again_from_another_authority) {
    OrderingBalancer balancer;
    balancer.add(2, "example.org");
    balancer.run(day);
    balancer.settings.directory = "https://other.example.org";
    balancer.restart();
    balancer.run(day);
    EXPECT_EQ(balancer.authority.orders.size(), 4U);
}

TEST(CertificateOrders, renews_at_once_when_the_window_has_passed) {
    OrderingBalancer balancer;
    balancer.add(1, "example.org");
    balancer.run(10 * day);
    balancer.authority.trouble = [](std::int64_t, const StepRequest& step) {
        const bool is_revoked =
            step.step == OrderStep::Window && step.renewal_id == std::to_string(start);
        return is_revoked ? Trouble({.window_start = start, .window_end = start + 1})
                          : std::nullopt;
    };
    balancer.run(7 * hour_seconds);
    ASSERT_EQ(balancer.authority.orders.size(), 2U);
    EXPECT_TRUE(balancer.authority.orders.back().is_renewal);
}

TEST(OrderLedger, reads_version_1_and_refuses_other_types) {
    const OrderLedger read =
        parse_ledger(R"({"version":1,"account":"a","domains":{"a.org":{"order":"o","refusals":2,)"
                     R"("pause":{"until":5,"reason":"r"}}},"orders":[{"at":4,"domain":"a.org"}]})")
            .value();
    EXPECT_EQ(read.domains.at("a.org").pause.until, 5);
    EXPECT_EQ(read.orders.at(0).at, 4);
    for (const char* const text : {"", "[]", R"({"orders":{"a":1}})", R"({"account":1})"}) {
        EXPECT_FALSE(parse_ledger(text)) << text;
    }
}

TEST(OrderSteps, knows_names_that_the_internet_cannot_have) {
    for (const char* const name : {"nas.home.arpa", "a.internal", "a.lan", "nas", "10.0.0.1"}) {
        EXPECT_FALSE(is_public_name(name)) << name;
    }
    for (const char* const name : {"a.org", "lan.example.org", "a.land"}) {
        EXPECT_TRUE(is_public_name(name)) << name;
    }
}

}  // namespace
}  // namespace scrimp::service::acme_testing
