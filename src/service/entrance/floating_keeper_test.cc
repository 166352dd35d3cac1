#include "service/entrance/floating_keeper.h"

#include <gtest/gtest.h>

#include "service/entrance/readiness.h"

namespace scrimp::service {
namespace {

/// Balancer "b", whose probes are answered by `holder`.
class Floating : public testing::Test {
  protected:
    void run_for(int seconds) {
        for (; seconds > 0; --seconds) {
            now_ += std::chrono::seconds{1};
            keeper_.handle_facts(now_, facts_);
            while (const auto action = keeper_.poll_action()) take(*action);
        }
    }
    void take(const FloatingAction& action) {
        if (std::holds_alternative<ProbeAddress>(action)) keeper_.handle_probed(now_, holder_);
        is_handed_over_ = is_handed_over_ || std::holds_alternative<HandedOver>(action);
        if (!std::holds_alternative<TakeAddress>(action)) return;
        ++attempts_;
        if (failure_.empty()) holder_ = "b";
        keeper_.handle_taken(now_, failure_);
    }

    Instant now_{std::chrono::hours{1}};
    FloatingKeeper keeper_{"192.0.2.1", "b"};
    BalancerFacts facts_{.is_proxy_up = true, .living = {"c"}};
    std::string holder_ = "c";
    std::string failure_;
    int attempts_ = 0;
    bool is_handed_over_ = false;
};

TEST_F(Floating, stays_with_a_holder_that_answers_whatever_gossip_says) {
    facts_.living = {};
    run_for(600);
    EXPECT_EQ(attempts_, 0);
}

TEST_F(Floating, is_taken_when_gossip_and_three_probes_agree) {
    run_for(10);
    holder_ = "";
    run_for(30);
    EXPECT_EQ(attempts_, 0);
    facts_.living = {};
    run_for(4);
    EXPECT_EQ(holder_, "b");
}

TEST_F(Floating, a_balancer_before_us_has_the_first_turn) {
    run_for(10);
    facts_.living = {"a"};
    holder_ = "";
    run_for(15);
    EXPECT_EQ(attempts_, 0);
    run_for(10);
    EXPECT_EQ(attempts_, 1);
}

TEST_F(Floating, is_taken_from_a_holder_that_hands_over) {
    run_for(10);
    facts_.leaving = {"c"};
    run_for(1);
    EXPECT_EQ(holder_, "b");
}

TEST_F(Floating, is_taken_from_a_holder_that_is_cut_off_by_a_balancer_that_reaches_backends) {
    Readiness readiness;
    readiness.handle_answer(
        "c", parse_struct<Readiness::Peer>(R"({"leaving":false,"cut-off":true})").value());
    for (const bool lacks_backends : {true, false}) {
        facts_ = readiness.update(now_, {true, true, "", lacks_backends, {"c"}});
        facts_.is_proxy_up = true;
        run_for(20);
        EXPECT_EQ(holder_, lacks_backends ? "c" : "b");
    }
}

TEST_F(Floating, a_holder_stops_once_another_has_it) {
    holder_ = "b";
    run_for(10);
    keeper_.hand_over(now_);
    run_for(20);
    EXPECT_FALSE(is_handed_over_);
    holder_ = "c";
    run_for(2);
    EXPECT_TRUE(is_handed_over_);
}

TEST_F(Floating, a_holder_that_stops_just_after_its_start_waits_for_a_successor) {
    holder_ = "b";
    facts_.living = {};
    keeper_.hand_over(now_);
    run_for(3);
    facts_.living = {"c"};
    run_for(20);
    EXPECT_FALSE(is_handed_over_);
    holder_ = "c";
    run_for(2);
    EXPECT_TRUE(is_handed_over_);
}

TEST_F(Floating, a_lone_holder_that_stops_just_after_its_start_waits_six_seconds) {
    holder_ = "b";
    facts_.living = {};
    keeper_.hand_over(now_);
    run_for(6);
    EXPECT_TRUE(is_handed_over_);
}

TEST_F(Floating, a_balancer_without_the_address_stops_after_its_first_probe) {
    keeper_.hand_over(now_);
    run_for(1);
    EXPECT_TRUE(is_handed_over_);
}

TEST_F(Floating, a_split_moves_it_ever_less_often) {
    facts_.living = {};
    for (int i = 0; i < 360; ++i) {
        holder_ = "";  // The other side has taken it back.
        run_for(10);
    }
    EXPECT_LE(attempts_, 6);
}

TEST_F(Floating, a_failed_command_is_told_and_repeated) {
    holder_ = "";
    failure_ = "no token";
    run_for(30);
    EXPECT_EQ(keeper_.view().failure, "no token");
    EXPECT_EQ(attempts_, 2);
}

}  // namespace
}  // namespace scrimp::service
