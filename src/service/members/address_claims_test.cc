#include "service/members/address_claims.h"

#include <algorithm>

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using Names = std::vector<std::string>;

/// Members at addresses, of whom some answer there.
class AddressClaimsTest : public testing::Test {
  protected:
    void join(const std::string& name, const char* address) {
        claims.handle_member(now, name, *parse_endpoint(address));
    }
    /// The members that are asked now; those among `there` answer.
    Names ask(const Names& there) {
        Names asked;
        while (const auto question = claims.poll_action()) {
            asked.push_back(question->member_name);
            claims.handle_answer(now, question->member_name, question->endpoint,
                                 std::ranges::find(there, question->member_name) != there.end());
        }
        std::ranges::sort(asked);
        return asked;
    }
    void pass(Duration time) {
        now += time;
        claims.handle_deadline(now);
    }
    [[nodiscard]] std::string refusal(const std::string& name) const {
        return claims.refusal(name).value_or("none");
    }
    [[nodiscard]] bool refuses(const std::string& name, std::string_view why) const {
        return refusal(name).find(why) != std::string::npos;
    }
    void run_on(bool loopback, const std::vector<std::string>& addresses) {
        OwnHost host{.advertises_loopback = loopback};
        for (const std::string& each : addresses) host.addresses.push_back(*parse_ip(each));
        std::ranges::sort(host.addresses);
        claims.set_host(now, host);
    }

    Instant now{};
    AddressClaims claims;
};

TEST_F(AddressClaimsTest, refuse_what_is_no_address_of_one_host) {
    run_on(false, {"10.0.0.5"});
    for (const char* each : {"0.0.0.0:9999", "[::]:9999", "169.254.169.254:80", "[fe80::1]:9999",
                             "224.0.0.1:9999", "[ff02::1]:9999", "255.255.255.255:9999",
                             "[fd00:ec2::254]:80", "100.100.100.200:80", "168.63.129.16:80"}) {
        join("b1", each);
        join("b2", each);
        EXPECT_TRUE(refuses("b1", "requests cannot be sent to")) << each;
        EXPECT_EQ(ask({}), Names{}) << "no such address is ever connected to";
    }
    run_on(true, {});
    join("b1", "10.0.0.6:9999");
    EXPECT_EQ(refusal("b1"), "none");
    EXPECT_EQ(ask({}), Names{}) << "nothing is in question";
}

TEST_F(AddressClaimsTest, refuse_loopback_unless_the_balancer_is_there_itself) {
    join("b4", "127.0.0.1:9999");
    join("b6", "[::1]:9999");
    EXPECT_EQ(refusal("b4"), "none");
    run_on(false, {"127.0.0.1", "::1", "10.0.0.5"});
    EXPECT_TRUE(refuses("b4", "at 127.0.0.1 this balancer would reach its own machine"));
    EXPECT_TRUE(refuses("b6", "at ::1 this balancer would reach its own machine"));
    (void)ask({"b4", "b6"});
    EXPECT_TRUE(refuses("b4", "its own machine"))
        << "who answers there is of the same name at most";
}

TEST_F(AddressClaimsTest, refuse_the_balancers_own_addresses_to_who_does_not_run_there) {
    run_on(false, {"10.0.0.5", "172.17.0.1", "fd00::5"});
    join("here", "10.0.0.5:9998");
    join("here-too", "[fd00::5]:9998");
    join("elsewhere", "172.17.0.1:9999");
    EXPECT_EQ(refusal("here"), "") << "not before it has been asked";
    EXPECT_EQ(ask({"here", "here-too"}), (Names{"elsewhere", "here", "here-too"}));
    EXPECT_EQ(refusal("here"), "none");
    EXPECT_EQ(refusal("here-too"), "none");
    EXPECT_TRUE(refuses("elsewhere", "172.17.0.1 belongs to this balancer's own machine"));
    pass(6s);
    EXPECT_EQ(ask({"elsewhere"}), Names{"elsewhere"}) << "it may have been slow to start";
    EXPECT_EQ(refusal("elsewhere"), "none");
    EXPECT_EQ(claims.next_deadline(), never);
}

TEST_F(AddressClaimsTest, believe_the_balancer_itself_wherever_it_is) {
    for (const char* each : {"127.0.0.1:9999", "10.0.0.5:9999"}) {
        claims.handle_self(now, "lb", *parse_endpoint(each));
        EXPECT_EQ(refusal("lb"), "none") << each;
        run_on(false, {"10.0.0.5", each == std::string("10.0.0.5:9999") ? "10.0.0.7" : "10.0.0.6"});
        ask({});
        pass(100s);
        EXPECT_EQ(ask({}), Names{}) << each;
        EXPECT_EQ(refusal("lb"), "none") << each;
    }
}

TEST_F(AddressClaimsTest, await_the_first_answer_of_a_new_member) {
    run_on(false, {"10.0.0.5"});
    join("b1", "10.0.0.6:9999");
    join("typo", "10.0.0.1:9999");
    EXPECT_TRUE(claims.is_awaited("b1"));
    EXPECT_EQ(ask({"b1"}), (Names{"b1", "typo"}));
    EXPECT_EQ(refusal("b1"), "none");
    EXPECT_TRUE(refuses("typo", "does not answer at 10.0.0.1:9999; correct its advertise-address"));
    claims.handle_suspected("b1");
    join("b1", "10.0.0.6:9999");
    EXPECT_EQ(refusal("b1"), "none") << "it has answered";
    join("b1", "10.0.0.7:9999");
    EXPECT_EQ(refusal("b1"), "") << "not there";
    EXPECT_EQ(ask({}), Names{"b1"});
    pass(80s);
    EXPECT_EQ(ask({"typo", "b1"}), (Names{"b1", "typo"}));
    EXPECT_EQ(refusal("typo"), "none");
}

TEST_F(AddressClaimsTest, take_a_probe_for_an_answer_where_no_connection_passes) {
    run_on(false, {"10.0.0.5"});
    for (const char* name : {"dropped", "rejected"}) join(name, "10.0.0.6:9999");
    while (const auto question = claims.poll_action()) {
        const auto heard =
            question->member_name == "rejected" ? std::optional(false) : std::nullopt;
        claims.handle_answer(now, question->member_name, question->endpoint, heard, true);
    }
    EXPECT_TRUE(claims.take_changed());
    EXPECT_EQ(refusal("dropped"), "none");
    claims.handle_gone("dropped");
    EXPECT_EQ(refusal("rejected"), "none");
}

TEST_F(AddressClaimsTest, trust_who_was_served_before_a_restart_and_nobody_else) {
    run_on(false, {"10.0.0.5"});
    claims.handle_member(now, "served", *parse_endpoint("10.0.0.6:9999"), false);
    claims.handle_member(now, "refused", *parse_endpoint("10.0.0.1:9999"), false);
    claims.distrust(now, "refused");
    EXPECT_EQ(refusal("served"), "none");
    EXPECT_EQ(refusal("refused"), "");
    EXPECT_EQ(ask({}), Names{"refused"});
    join("served", "10.0.0.6:9999");
    EXPECT_EQ(refusal("served"), "none");
    EXPECT_TRUE(refuses("refused", "does not answer"));
}

TEST_F(AddressClaimsTest, follow_the_addresses_that_come_and_go) {
    run_on(false, {"10.0.0.5"});
    join("b1", "172.17.0.1:9999");
    (void)ask({"b1"});
    EXPECT_EQ(refusal("b1"), "none");
    (void)claims.take_changed();
    run_on(false, {"10.0.0.5", "172.17.0.1"});
    EXPECT_TRUE(claims.take_changed());
    EXPECT_EQ(refusal("b1"), "");
    EXPECT_EQ(ask({}), Names{"b1"});
    EXPECT_TRUE(refuses("b1", "this balancer's own machine"));
    run_on(false, {"10.0.0.5"});
    EXPECT_EQ(refusal("b1"), "none");
}

TEST_F(AddressClaimsTest, give_an_address_to_the_newcomer_that_answers_there) {
    join("old", "10.0.0.6:9999");
    join("new", "10.0.0.6:9999");
    EXPECT_EQ(refusal("old"), "none") << "it may be the newcomer that is wrong";
    EXPECT_EQ(ask({"new"}), (Names{"new", "old"}));
    EXPECT_EQ(refusal("old"), "address: 10.0.0.6:9999 belongs to 'new' now");
    EXPECT_EQ(refusal("new"), "none");
    EXPECT_TRUE(claims.is_displaced("old"));
    for (int i = 0; i < 3; ++i) {
        join("new", "10.0.0.6:9999");
        pass(80s);
        EXPECT_EQ(ask({"new"}), Names{"old"}) << "who answered is not asked again";
    }
    claims.handle_gone("new");
    EXPECT_EQ(refusal("old"), "none");
}

TEST_F(AddressClaimsTest, let_a_newcomer_in_when_it_is_known_who_has_the_address) {
    run_on(true, {});
    join("old", "127.0.2.1:9999");
    join("new", "127.0.2.1:9999");
    EXPECT_EQ(refusal("new"), "") << "a table with both would lead requests for one to the other";
    claims.handle_answer(now, "new", *parse_endpoint("127.0.2.1:9999"), true);
    EXPECT_TRUE(refuses("old", "belongs to 'new' now")) << "its own question may take long";
    EXPECT_EQ(refusal("new"), "none");
}

TEST_F(AddressClaimsTest, let_a_newcomer_wait_for_no_answer_that_never_comes) {
    run_on(true, {});
    join("old", "127.0.2.1:9999");
    join("new", "127.0.2.1:9999");
    (void)claims.take_changed();
    pass(5s);
    EXPECT_TRUE(claims.take_changed());
    EXPECT_EQ(refusal("new"), "none");
    EXPECT_EQ(refusal("old"), "none");
}

TEST_F(AddressClaimsTest, ask_again_when_the_machine_that_was_asked_is_gone_already) {
    join("old", "10.0.0.6:9999");
    join("brief", "10.0.0.6:9999");
    while (claims.poll_action()) {
    }  // The machine of "brief" takes these questions with it.
    now += 300ms;
    join("new", "10.0.0.6:9999");
    EXPECT_EQ(ask({"new"}), Names{"new"});
    pass(1s);
    EXPECT_EQ(ask({"new"}), (Names{"brief", "old"}));
    EXPECT_TRUE(refuses("old", "belongs to 'new' now"));
    EXPECT_TRUE(refuses("brief", "belongs to 'new' now"));
}

TEST_F(AddressClaimsTest, believe_no_answer_that_was_under_way_when_the_next_member_came) {
    run_on(false, {"10.0.0.5"});
    join("brief", "10.0.0.6:9999");
    const AskName late = claims.poll_action().value_or(AskName{});
    join("new", "10.0.0.6:9999");
    EXPECT_EQ(ask({"new"}), Names{"new"});
    claims.handle_answer(now, late.member_name, late.endpoint, true);
    EXPECT_TRUE(refuses("brief", "belongs to 'new' now"));
    EXPECT_EQ(ask({"new"}), Names{"brief"});
    EXPECT_TRUE(refuses("brief", "belongs to 'new' now"));
    EXPECT_EQ(refusal("new"), "none");
}

TEST_F(AddressClaimsTest, leave_an_address_to_who_answers_there_whoever_else_announces_it) {
    join("old", "10.0.0.6:9999");
    join("liar", "10.0.0.6:9999");
    (void)ask({"old"});
    EXPECT_EQ(refusal("old"), "none");
    EXPECT_TRUE(refuses("liar", "belongs to 'old' now"));
}

TEST_F(AddressClaimsTest, wait_for_no_answer_from_who_is_suspected_or_only_remembered) {
    join("suspect", "10.0.0.6:9999");
    claims.handle_suspected("suspect");
    claims.handle_member(now, "remembered", *parse_endpoint("10.0.0.7:9999"), false);
    EXPECT_EQ(refusal("suspect"), "none");
    EXPECT_EQ(refusal("remembered"), "none");
    join("new-6", "10.0.0.6:9999");
    join("new-7", "10.0.0.7:9999");
    EXPECT_TRUE(refuses("suspect", "belongs to 'new-6' now"));
    EXPECT_TRUE(refuses("remembered", "belongs to 'new-7' now"));
}

TEST_F(AddressClaimsTest, tell_two_that_are_only_remembered_by_their_answers) {
    for (const char* name : {"old", "new"}) {
        claims.handle_member(now, name, *parse_endpoint("10.0.0.6:9999"), false);
    }
    EXPECT_EQ(ask({"new"}), (Names{"new", "old"}));
    EXPECT_TRUE(refuses("old", "belongs to 'new' now"));
    EXPECT_EQ(refusal("new"), "none");
}

TEST_F(AddressClaimsTest, take_a_suspicion_for_an_answer_where_no_connection_passes) {
    join("old", "10.0.0.6:9999");
    join("new", "10.0.0.6:9999");
    while (const auto question = claims.poll_action()) {
        claims.handle_answer(now, question->member_name, question->endpoint, std::nullopt);
    }
    EXPECT_EQ(refusal("old"), "none");
    claims.handle_suspected("old");
    EXPECT_TRUE(refuses("old", "belongs to 'new' now"));
    join("old", "10.0.0.6:9999");
    EXPECT_EQ(refusal("old"), "none") << "it has refuted";
}

TEST_F(AddressClaimsTest, ask_each_once_though_a_thousand_come_to_one_address) {
    for (int i = 0; i < 1000; ++i) join("b" + std::to_string(i), "172.17.0.1:9999");
    EXPECT_EQ(ask({}).size(), 1000U);
    pass(6s);
    EXPECT_EQ(ask({}).size(), 1000U);
    pass(6s);
    EXPECT_EQ(ask({}).size(), 0U) << "more and more rarely";
}

TEST_F(AddressClaimsTest, know_a_member_that_moves_by_its_new_address_only) {
    join("b1", "10.0.0.6:9999");
    join("b2", "10.0.0.6:9999");
    (void)ask({"b2"});
    join("b1", "10.0.0.7:9999");
    EXPECT_EQ(refusal("b1"), "none");
    EXPECT_EQ(refusal("b2"), "none");
}

}  // namespace
}  // namespace scrimp::service
