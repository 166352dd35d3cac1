#include "admin/views/survey.h"

#include <gtest/gtest.h>

#include "text/json.h"

namespace scrimp::admin {
namespace {

constexpr std::int64_t now = 1795457551;  // 2026-11-23T18:12:31Z
constexpr SurveyWays all_open{true, true, true, true};

SurveyRow answering(const std::string& name, std::int64_t round_trip_us) {
    return {.name = name,
            .address = "10.0.0.7:9999",
            .port = 9999,
            .role = service::Role::Backend,
            .state = swim::State::Alive,
            .answered = true,
            .ways = all_open,
            .round_trip_us = round_trip_us,
            .clock_offset_us = 150,
            .version = "1.2.0",
            .keys = {"9f9f5111"},
            .seals = true};
}
SurveyRow silent(const std::string& name, Pinged pinged) {
    return {.name = name, .address = "10.0.0.9:9999", .port = 9999, .pinged = pinged};
}

/// lb1 asks b1 and b2, and all is well.
SurveyView a_survey() {
    SurveyRow self = answering("lb1", 0);
    self.self = true;
    self.answered = false;
    self.ways = {};
    self.round_trip_us = self.clock_offset_us = std::nullopt;
    return {.now = now,
            .own_port = 7946,
            .own_key = "9f9f5111",
            .members = {answering("b1", 12'345), answering("b2", 214), self}};
}

/// The hints, a line each.
std::string hints(const SurveyView& view) {
    std::string text;
    for (const Hint& hint : hints_of(view)) text += hint.about + ": " + hint.sentence + "\n";
    return text;
}

TEST(SurveyViews, tell_that_every_way_is_open) {
    SurveyView view = a_survey();
    view.members[1].clock_offset_us = -7'400;
    EXPECT_EQ(hints(view), "");
    EXPECT_EQ(reachability_text(view),
              "NAME  ADDRESS        UDP TO  UDP FROM  TCP TO  TCP FROM  CLOCK  VERSION\n"
              "b1    10.0.0.7:9999  open    open      open    open      0 ms   1.2.0\n"
              "b2    10.0.0.7:9999  open    open      open    open      -7 ms  1.2.0\n"
              "nothing is blocked, and no clock is wrong\n");
    const Json json = parse_json(survey_json(view)).value();
    EXPECT_EQ(json["degraded"], false);
    EXPECT_EQ(json["members"][0]["rtt_ms"], 12.345);
    EXPECT_EQ(json["members"][0]["clock_offset_ms"], 0.15);
    EXPECT_EQ(json["members"][0]["ways"]["tcp_from"], true);
    EXPECT_EQ(json["members"][2]["ways"]["tcp_from"], nullptr)
        << "of ourselves nothing is measured";
    EXPECT_EQ(json["members"][2]["version"], "1.2.0");
}

TEST(SurveyViews, say_which_port_to_open_and_where) {
    struct Case {
        SurveyWays ways;
        const char* sentence;
    };
    const std::vector<Case> cases{
        {{false, true, true, true},
         "UDP from this node to that node is blocked, TCP works: open UDP port 9999 in the "
         "firewall or the "
         "security group of b1"},
        {{true, false, true, true},
         "UDP from that node to this node is blocked, TCP works: open UDP port 7946 in the "
         "firewall or the "
         "security group of this node"},
        {{true, true, false, false},
         "TCP is blocked both ways, UDP works: open TCP port 9999 in the firewall or the security "
         "group of b1, and TCP port 7946 in the firewall or the security group of this node"}};
    for (const Case& each : cases) {
        SurveyView view = a_survey();
        view.members[0].ways = each.ways;
        EXPECT_EQ(hints(view), "b1: " + std::string(each.sentence) + "\n");
        EXPECT_NE(reachability_text(view).find("BLOCKED"), std::string::npos);
        EXPECT_EQ(parse_json(survey_json(view)).value()["degraded"], true);
    }
}

TEST(SurveyViews, tell_a_node_that_is_alone_where_to_look) {
    SurveyView view = a_survey();
    view.members = {view.members.back()};
    view.alone = true;
    EXPECT_EQ(reachability_text(view),
              "this node: No other machine is connected. Run `scrimplb status` to see why.\n");
}

TEST(SurveyViews, tell_another_program_from_a_member_that_is_not_reached) {
    SurveyView view = a_survey();
    view.members.push_back(silent("go", Pinged::Answered));
    view.members.push_back(silent("new", Pinged::NotYet));
    EXPECT_EQ(hints(view), "");
    const std::string text = reachability_text(view);
    EXPECT_NE(text.find("go: responds to UDP pings, but not to this query"), std::string::npos)
        << text;
    EXPECT_NE(
        text.find("new: no response to this query, and no gossip ping has been sent to it yet"),
        std::string::npos);

    view.members.push_back(silent("lost", Pinged::Unanswered));
    EXPECT_EQ(hints(view),
              "lost: no response over UDP or TCP, or to the latest gossip ping: check that the "
              "node is running, and open UDP and TCP port 9999 in the firewall or the security "
              "group of lost, and "
              "port 7946 in this node's firewall; also check that it has this node's gossip key, "
              "9f9f5111\n");
    // What it sends arrives and cannot be opened: that is why.
    view.unreadable.push_back({.address = "10.0.0.9:9999",
                               .member = "lost",
                               .reason = "undecryptable",
                               .sentence = "packets from 10.0.0.9:9999 cannot be opened",
                               .times = 12,
                               .at = now - 3});
    EXPECT_EQ(hints(view), "lost: packets from 10.0.0.9:9999 cannot be opened, the last 3 s ago\n");
    const Json json = parse_json(survey_json(view)).value();
    EXPECT_EQ(json["unreadable"][0]["at"], "2026-11-23T18:12:28Z");
    EXPECT_EQ(json["members"][3]["note"],
              "responds to UDP pings, but not to this query: it cannot reach this node, or it runs "
              "another "
              "program or an older version");
}

TEST(SurveyViews, tell_few_keys_however_many_are_made_up) {
    SurveyView view{.members = {{.name = "b1", .keys = {"0badcafe"}, .seals = true},
                                {.name = "b2", .keys = {"0badcafe"}, .seals = true}}};
    for (int i = 0; i < 100; ++i) {
        view.members.push_back({.name = "x" + std::to_string(i), .keys = {std::to_string(i)}});
    }
    const std::vector<KeyRow> keys = keys_of(view);
    ASSERT_EQ(keys.size(), keys_told_max);
    EXPECT_EQ(keys.front().fingerprint, "0badcafe");
    EXPECT_EQ(keys.front().lacked_by.size(), 100u);
}

TEST(SurveyViews, blame_the_clock_that_differs_from_most) {
    SurveyView view = a_survey();
    view.members[0].clock_offset_us = -999'000;
    EXPECT_EQ(hints(view), "") << "within a second";
    view.members[0].clock_offset_us = -75'000'000;
    EXPECT_EQ(hints(view),
              "b1: its clock is 75 s behind that of this node: permits and certificates need the "
              "correct time; synchronise the clock with NTP\n");
    view.members[1].clock_offset_us = -75'000'200;
    EXPECT_EQ(hints(view),
              "lb1: its clock is 75 s ahead of those of most others: permits and certificates need "
              "the correct time; synchronise the clock with NTP\n");
    view.members.erase(view.members.begin());
    EXPECT_EQ(hints(view).substr(0, 2), "b2") << "of two that differ, ours is believed";
}

TEST(SurveyViews, show_the_nearest_first) {
    SurveyView view = a_survey();
    view.members.push_back(silent("lost", Pinged::Unanswered));
    EXPECT_FALSE(is_timed(view));
    view.members.push_back(silent("go", Pinged::Answered));
    view.members.back().round_trip_us = 400;
    EXPECT_EQ(rtt_text(view),
              "NAME  ADDRESS        ROUND TRIP  MEASURED\n"
              "b2    10.0.0.7:9999  0.214 ms    now\n"
              "go    10.0.0.9:9999  0.400 ms    by gossip's latest ping\n"
              "b1    10.0.0.7:9999  12.345 ms   now\n"
              "lost  10.0.0.9:9999  ?           no answer\n");
    EXPECT_TRUE(is_timed(a_survey()));
    EXPECT_EQ(rtt_text({}), "there is no other member\n");
}

TEST(SurveyKeys, are_counted_by_who_holds_them_and_who_seals) {
    SurveyView view = a_survey();
    view.members[0].keys = {"9f9f5111", "46c2a1b0"};
    EXPECT_EQ(keys_text(view),
              "KEY       HELD BY  ENCRYPTS AT  MISSING AT\n"
              "9f9f5111  3 of 3   3 of 3\n"
              "46c2a1b0  1 of 3   0 of 3       b2, lb1\n");
    EXPECT_TRUE(are_keys_shared(view));
    EXPECT_TRUE(are_keys_shared(view, "9f9f5111"));
    EXPECT_FALSE(are_keys_shared(view, "46c2a1b0")) << "not to be used yet";
    EXPECT_FALSE(are_keys_shared(view, "00000000")) << "nobody has it";

    view.members[0].keys = {"46c2a1b0", "9f9f5111"};
    EXPECT_FALSE(are_keys_shared(view)) << "b1 seals with what the others lack";
    const Json json = parse_json(survey_json(view)).value();
    EXPECT_EQ(json["keys"][1]["seals"], 1);
    EXPECT_EQ(json["keys"][1]["members"], 3);
    EXPECT_EQ(json["keys"][1]["lacked_by"], Json({"b2", "lb1"}));
}

TEST(SurveyKeys, of_who_does_not_answer_are_not_taken_for_granted) {
    SurveyView view = a_survey();
    view.members.push_back(silent("lost", Pinged::Unanswered));
    view.members[1].seals = false;
    EXPECT_FALSE(are_keys_shared(view));
    EXPECT_EQ(keys_text(view),
              "KEY       HELD BY  ENCRYPTS AT  MISSING AT\n"
              "9f9f5111  3 of 4   2 of 4       lost\n"
              "no answer: lost\n"
              "has a key, but sends unencrypted gossip: b2\n");
}

TEST(SurveyKeys, of_who_cannot_be_understood_are_others) {
    SurveyView view = a_survey();
    view.unreadable.push_back({.address = "10.0.0.9", .member = "late", .sentence = "connections"});
    EXPECT_FALSE(are_keys_shared(view));
    EXPECT_TRUE(are_keys_shared(view, "9f9f5111")) << "strangers decide nothing about a key";
    EXPECT_EQ(keys_text(view),
              "KEY       HELD BY  ENCRYPTS AT  MISSING AT\n"
              "9f9f5111  3 of 3   3 of 3\n"
              "not understood: late: connections\n");
}

TEST(SurveyKeys, may_be_none_at_all) {
    SurveyView view = a_survey();
    for (SurveyRow& member : view.members) member.keys.clear();
    EXPECT_EQ(keys_text(view), "gossip is not encrypted: no member has a key\n");
    EXPECT_TRUE(are_keys_shared(view));
}

}  // namespace
}  // namespace scrimp::admin
