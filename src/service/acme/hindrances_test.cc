#include <cstdlib>

#include <gtest/gtest.h>

#include "service/acme/fake_authority_test.h"

namespace scrimp::service::acme_testing {
namespace {

class HinderedOrders : public testing::Test {
  protected:
    HinderedOrders() {
        balancer_.authority.trouble = [this](std::int64_t, const StepRequest& step) {
            const bool fails = step.step == OrderStep::Finish && refused_.contains(step.domain);
            return fails ? std::optional<StepResult>({StepFate::Refused, "no"}) : std::nullopt;
        };
    }

    /// `count` names that lead to somebody else.
    void add_foreign(int count) {
        for (int i = 0; i < count; ++i) {
            const std::string name = "a.foreign" + std::to_string(i) + ".org";
            balancer_.wanted[name];
            refused_.insert(name);
            balancer_.elsewhere.insert(name);
        }
    }

    void serve(const std::string& domain) {
        balancer_.wanted[domain];
        if (!balancer_.orders) balancer_.restart();
        balancer_.orders.value().set_wanted(balancer_.now, balancer_.wanted);
        balancer_.orders.value().hurry(domain);
        balancer_.run(2);
    }

    OrderStatus status_of(const std::string& domain) {
        return balancer_.orders.value().status_of(balancer_.now, domain).value();
    }
    [[nodiscard]] std::size_t placed() const { return balancer_.authority.orders.size(); }

    const std::string shop_ = "shop.other.org";
    const std::string wildcard_ = "*.example.org";
    std::set<std::string> refused_;
    OrderingBalancer balancer_{.zone = {"exec", "example.org"}, .failed_check = StepFate::NotOurs};
};

TEST_F(HinderedOrders, a_failed_check_stops_neither_the_first_order_nor_a_renewal) {
    balancer_.elsewhere = {shop_};
    serve(shop_);
    EXPECT_EQ(balancer_.held(), 1);
    balancer_.failed_check = StepFate::NoRecord;
    balancer_.run(70 * day);
    EXPECT_EQ(placed(), 2U);
}

TEST_F(HinderedOrders, a_corrected_record_ends_the_pause_even_after_a_restart) {
    refused_ = balancer_.elsewhere = {shop_};
    serve(shop_);
    balancer_.run(day);
    EXPECT_EQ(placed(), 6U);
    EXPECT_EQ(status_of(shop_).state, OrderStatus::State::NotOurs);
    EXPECT_EQ(status_of(shop_).reason, "no record; no");
    refused_ = balancer_.elsewhere = {};
    balancer_.restart();
    balancer_.run(1);
    EXPECT_EQ(balancer_.held(), 1);
}

TEST_F(HinderedOrders, serve_ends_a_pause_and_leaves_one_order_for_the_corrected_record) {
    refused_ = balancer_.elsewhere = {shop_};
    for (int i = 0; i < 20; ++i) serve(shop_);
    EXPECT_EQ(placed(), 4U);
    balancer_.elsewhere = {};
    for (int i = 0; i < 20; ++i) serve(shop_);
    EXPECT_EQ(placed(), 5U);
    EXPECT_NE(status_of(shop_).reason.find("no; this balancer limits itself to 5"),
              std::string::npos);
}

TEST_F(HinderedOrders, a_rate_limit_holds_only_its_name_and_serve_does_not_end_it) {
    balancer_.authority.trouble = [this](std::int64_t now, const StepRequest& step) {
        const bool is_limited = step.domain == shop_ && now < start + day;
        return is_limited ? std::optional<StepResult>({StepFate::Limited, "", day}) : std::nullopt;
    };
    serve(shop_);
    serve(shop_);
    serve("blog.other.org");
    EXPECT_EQ(balancer_.held(), 1);
    balancer_.run(day);
    EXPECT_EQ(balancer_.held(), 2);
}

TEST_F(HinderedOrders, an_order_outlives_a_lagging_replica_and_a_limit_on_reading_it) {
    balancer_.authority.trouble = [](std::int64_t now,
                                     const StepRequest& step) -> std::optional<StepResult> {
        if (step.step != OrderStep::Finish || now > start + 120) return std::nullopt;
        return StepResult{now < start + 60 ? StepFate::Lagging : StepFate::Limited};
    };
    serve(shop_);
    balancer_.run(hour_seconds);
    EXPECT_EQ(balancer_.held(), 1);
    EXPECT_EQ(placed(), 1U);
}

TEST_F(HinderedOrders, names_that_never_validate_leave_room_for_others) {
    add_foreign(200);
    balancer_.run(2 * minute_seconds);
    EXPECT_EQ(placed(), 50U);
    balancer_.add(30, "good.org");
    balancer_.elsewhere.insert(shop_);
    serve(shop_);
    EXPECT_EQ(balancer_.held(), 31);
}

TEST_F(HinderedOrders, slow_name_servers_get_their_time_across_a_restart) {
    balancer_.provider.delay = hour_seconds;
    serve(wildcard_);
    balancer_.run(40 * minute_seconds);
    EXPECT_EQ(status_of(wildcard_).progress,
              "its TXT record was added 40 min ago, and none shows it");
    balancer_.restart();
    balancer_.run(21 * minute_seconds);
    EXPECT_EQ(balancer_.held(), 1);
    EXPECT_EQ(placed(), 1U);
}

TEST_F(HinderedOrders, name_servers_that_cannot_be_asked_get_more_time_at_each_try) {
    balancer_.provider.is_hidden = true;
    serve(wildcard_);
    balancer_.run(10);
    EXPECT_EQ(balancer_.held(), 1);
    balancer_.provider.delay = hour_seconds;
    serve("*.slow.example.org");
    balancer_.run(3 * hour_seconds);
    EXPECT_EQ(balancer_.held(), 2);
}

TEST_F(HinderedOrders, orders_take_turns_at_a_provider_with_one_value) {
    balancer_.provider = {.delay = minute_seconds, .keeps_one = true};
    balancer_.elsewhere = {wildcard_, "example.org", "*.lab.example.org"};
    for (const std::string& name : balancer_.elsewhere) balancer_.wanted[name];
    balancer_.run(4 * minute_seconds);
    EXPECT_EQ(balancer_.validations, "ddd");
    EXPECT_EQ(balancer_.held(), 3);
    EXPECT_TRUE(balancer_.provider.values.empty());
}

TEST_F(HinderedOrders, the_weekly_limit_is_that_of_each_registered_domain) {
    balancer_.add(45, "one.co.uk");
    balancer_.add(5, "two.co.uk");
    balancer_.run(1);
    EXPECT_EQ(balancer_.held(), 40 + 5);
}

/// The fake authority fails the test at each limit, and the balancer at each expiry. A hundred
/// foreign names are a million checks, so only `./dev test --all` has that many.
TEST_F(HinderedOrders, none_expires_in_a_year_with_all_hindrances) {
    const char* const asked = std::getenv("SCRIMP_FOREIGN_NAMES");
    add_foreign(asked == nullptr ? 1 : std::stoi(asked));
    // Four in five pass the check, and are refused all the same.
    std::erase_if(balancer_.elsewhere,
                  [count = 0](const auto&) mutable { return count++ % 5 != 0; });
    balancer_.authority.life = 6 * day;
    balancer_.provider = {.delay = 30 * minute_seconds, .keeps_one = true};
    const std::string closed = "closed.other.org";
    for (const std::string& name : {shop_, closed, wildcard_, std::string("example.org")})
        balancer_.wanted[name];
    balancer_.elsewhere.insert({shop_, "example.org"});
    Random random(11);
    balancer_.authority.trouble = [&, usual = balancer_.authority.trouble](
                                      std::int64_t now,
                                      const StepRequest& step) -> std::optional<StepResult> {
        if (step.step != OrderStep::Finish) return std::nullopt;
        if (random.chance(0.2)) return StepResult{StepFate::Lagging};
        if (step.domain == closed && now / day % 3 == 0)
            return StepResult{StepFate::Refused, "port 80"};
        return usual(now, step);
    };
    for (int month = 0; month < 12; ++month) {
        balancer_.run(31 * day);
        EXPECT_EQ(balancer_.held(), 4) << month;
        balancer_.restart();
    }
}

}  // namespace
}  // namespace scrimp::service::acme_testing
