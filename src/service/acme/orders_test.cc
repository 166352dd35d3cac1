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

TEST(CertificateOrders, orders_nothing_for_a_domain_until_it_has_a_record) {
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
        balancer.disk = balancer.orders->ledger();
        balancer.restart();
    }
    std::vector<std::int64_t> minutes;
    for (const auto& each : balancer.authority.orders) minutes.push_back((each.at - start) / 60);
    EXPECT_EQ(minutes, (std::vector<std::int64_t>{0, 1, 16, 76, 316, 1036, 2476, 3916}));
    EXPECT_EQ(balancer.orders->status_of(balancer.now, "s0.example.org").value().reason, "CAA");
}

TEST(CertificateOrders, forgets_the_open_order_of_a_removed_domain_after_a_week) {
    OrderingBalancer balancer;
    balancer.add(1, "example.org");
    balancer.dies = [&](const StepRequest& step) {
        if (step.step == OrderStep::Finish) balancer.wanted.clear();
        return balancer.wanted.empty();
    };
    balancer.run(day);
    balancer.orders->set_wanted(start + 6 * day, {});
    EXPECT_EQ(balancer.orders->ledger().domains.size(), 1U);
    balancer.orders->set_wanted(start + 8 * day, {});
    EXPECT_TRUE(balancer.orders->ledger().domains.empty());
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

class DnsOrders : public testing::Test {
  protected:
    OrderStatus status_of(const std::string& domain) {
        return balancer_.orders.value().status_of(balancer_.now, domain).value();
    }

    /// The authority refuses each validation of this kind.
    void refuse(Validation refused) {
        balancer_.authority.trouble = [refused](std::int64_t, const StepRequest& step) {
            const bool fails = step.step == OrderStep::Finish &&
                               step.txt_name.empty() == (refused == Validation::Http);
            return fails ? Trouble({StepFate::Refused, "no"}) : std::nullopt;
        };
    }

    OrderingBalancer balancer_{.zone = {"rfc2136", "example.org"}};
};

TEST_F(DnsOrders, ask_no_provider_for_a_name_that_http_validates) {
    balancer_.add(2, "example.org");
    balancer_.run(day);
    EXPECT_EQ(balancer_.validations, "hh");
    EXPECT_EQ(balancer_.provider.calls, 0U);
}

TEST_F(DnsOrders, certify_a_name_that_leads_elsewhere_and_report_its_address_until_it_is_right) {
    balancer_.elsewhere = {"s0.example.org", "s0.other.org"};
    balancer_.add(1, "example.org");
    balancer_.add(1, "other.org");
    balancer_.run(day);
    balancer_.restart();
    EXPECT_EQ(balancer_.orders->address_fault_of("s0.example.org"), std::nullopt);
    balancer_.run(day);
    EXPECT_EQ(balancer_.validations, "d");
    EXPECT_EQ(status_of("s0.other.org").state, OrderStatus::State::NotOurs);
    EXPECT_EQ(balancer_.orders->address_fault_of("s0.example.org"), "no record");
    balancer_.elsewhere.clear();
    balancer_.run(hour_seconds);
    EXPECT_EQ(balancer_.orders->address_fault_of("s0.example.org"), "");
    const std::size_t checks = balancer_.checks;
    balancer_.run(week_seconds);
    EXPECT_EQ(balancer_.checks, checks);
}

TEST_F(DnsOrders, follow_at_once_when_the_authority_cannot_reach_port_80) {
    refuse(Validation::Http);
    balancer_.add(1, "example.org");
    balancer_.run(1);
    EXPECT_EQ(balancer_.validations, "hd");
    EXPECT_EQ(balancer_.held(), 1);
}

TEST_F(DnsOrders, give_way_to_http_behind_nat_when_the_provider_or_the_validation_fails) {
    balancer_.failed_check = StepFate::Uncertain;
    balancer_.elsewhere = {"s0.example.org", "s1.example.org"};
    refuse(Validation::Dns);
    balancer_.add(1, "example.org");
    balancer_.run(minute_seconds);
    balancer_.restart();
    balancer_.run(hour_seconds);
    EXPECT_EQ(balancer_.validations, "dh");
    balancer_.provider.refusal = "bad token";
    balancer_.add(2, "example.org");
    balancer_.restart();
    balancer_.run(minute_seconds);
    EXPECT_EQ(balancer_.held(), 2);
    EXPECT_EQ(balancer_.authority.orders.size(), 3U);
}

TEST_F(DnsOrders, keep_one_order_open_while_the_provider_refuses) {
    balancer_.provider.refusal = "bad token";
    balancer_.wanted["*.example.org"];
    balancer_.run(day);
    EXPECT_EQ(status_of("*.example.org").state, OrderStatus::State::Paused);
    EXPECT_EQ(status_of("*.example.org").reason, "bad token");
    EXPECT_LT(balancer_.provider.calls, 200U);
    balancer_.provider.refusal.clear();
    balancer_.run(10 * minute_seconds + 1);
    EXPECT_EQ(balancer_.held(), 1);
    EXPECT_EQ(balancer_.authority.orders.size(), 1U);
    EXPECT_TRUE(balancer_.provider.values.empty());
}

TEST_F(DnsOrders, report_name_servers_that_are_slow) {
    balancer_.wanted["*.example.org"];
    balancer_.restart();
    for (int i = 0; i < 2; ++i) balancer_.perform(balancer_.orders->poll_step(start).value());
    EXPECT_EQ(balancer_.orders->poll_step(start).value().step, OrderStep::Publish);
    EXPECT_EQ(status_of("*.example.org").state, OrderStatus::State::UnderWay);
    balancer_.now += 20;
    EXPECT_EQ(status_of("*.example.org").state, OrderStatus::State::Publishing);
}

TEST_F(DnsOrders, leave_no_value_behind_in_a_year_of_refusals_and_kills) {
    balancer_.authority = {.life = 6 * day, .trouble = one_bad_day_in_ten};
    balancer_.wanted = {{"*.example.org", {}}, {"example.org", {}}};
    balancer_.elsewhere = {"example.org"};
    Random random(5);
    balancer_.dies = [&](const StepRequest& step) {
        return step.step != OrderStep::Place && random.chance(0.2);
    };
    for (int week = 0; week < 53; ++week) {
        balancer_.run(week_seconds);
        EXPECT_TRUE(balancer_.provider.values.empty()) << week;
    }
    EXPECT_EQ(balancer_.held(), 2);
    EXPECT_TRUE(balancer_.orders->ledger().published.empty());
}

TEST_F(DnsOrders, remove_the_value_of_a_domain_that_is_gone_after_a_kill) {
    balancer_.wanted["*.example.org"];
    balancer_.dies = [this](const StepRequest& step) {
        if (step.step != OrderStep::Publish) return false;
        balancer_.wanted.clear();
        balancer_.provider.refusal = "down";
        return true;
    };
    balancer_.run(day);
    EXPECT_EQ(balancer_.provider.values.size(), 1U);
    balancer_.provider.refusal.clear();
    balancer_.run(day);
    EXPECT_TRUE(balancer_.provider.values.empty());
}

TEST_F(DnsOrders, order_nothing_under_a_wildcard_until_its_renewal_has_failed_for_long) {
    balancer_.wanted["*.example.org"];
    balancer_.add(3, "example.org");
    balancer_.add(1, "deeper.example.org");
    balancer_.run(day);
    EXPECT_EQ(balancer_.validations, "dh");
    EXPECT_EQ(status_of("s0.example.org").state, OrderStatus::State::Held);
    balancer_.provider.refusal = "bad token";
    balancer_.run(70 * day);
    EXPECT_EQ(balancer_.held(), 2);
    EXPECT_EQ(status_of("s0.example.org").reason, "bad token");
    balancer_.run(2 * day);
    EXPECT_EQ(balancer_.held(), 5);
}

TEST_F(DnsOrders, let_names_order_their_own_when_the_first_wildcard_fails) {
    balancer_.provider.refusal = "bad token";
    balancer_.wanted["*.example.org"];
    balancer_.add(2, "example.org");
    balancer_.run(1);
    EXPECT_EQ(balancer_.validations, "hh");
}

TEST(OrderSteps, write_only_at_challenge_names_in_the_zone) {
    const DnsZone zone{"rfc2136", "example.org"};
    EXPECT_EQ(challenge_name_of("*.example.org"), challenge_name_of("example.org"));
    EXPECT_TRUE(is_challenge_name(challenge_name_of("*.a.example.org"), zone));
    for (const char* const name :
         {"example.org", "_scrimplb.lb.example.org", "a._acme-challenge.example.org",
          "_acme-challenge.notexample.org", "_acme-challenge.a/b.example.org",
          "_acme-challenge.a\\.example.org"}) {
        EXPECT_FALSE(is_challenge_name(name, zone)) << name;
    }
    EXPECT_FALSE(is_challenge_name("_acme-challenge.example.org", {}));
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
