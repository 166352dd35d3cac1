#include "service/queries/survey.h"

#include <string_view>

#include <gtest/gtest.h>

#include "service/queries/survey_limit.h"
#include "wire/keyring.h"

namespace scrimp::service {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;
using Names = std::vector<std::string>;

const NodeFacts facts{.version = "1.2.0", .keys = {"9f9f5111", "46c2a1b0"}, .seals = true};

TEST(SurveyMessage, comes_back_as_it_was_and_is_written_as_documented) {
    const SurveyQuestion question{"lb1", 71, Way::Packet};
    const SurveyAnswer answer{.member = "b1",
                              .number = 71,
                              .asked_by = Way::Packet,
                              .by = Way::Stream,
                              .clock = ClockReading(1'795'457'551'000'000),
                              .facts = facts};
    SurveyAnswer longest{.member = std::string(255, '"'),
                         .number = survey_number_max,
                         .asked_by = Way::Packet,
                         .by = Way::Packet,
                         .clock = clamped_clock(ClockReading::max()),
                         .facts = {.version = std::string(32, 'v'), .keys = {}, .seals = false}};
    longest.facts.keys.assign(wire::Keyring::keys_max, "01234567");
    for (const SurveyMessage& message :
         {SurveyMessage(question), SurveyMessage(answer), SurveyMessage(longest)}) {
        const Bytes payload = encode_survey(message);
        EXPECT_LE(payload.size(), survey_bytes_max);
        EXPECT_EQ(decode_survey(payload), message);
    }
    EXPECT_EQ(text_of(encode_survey(question)),
              R"({"scrimplb":1,"message":"survey?","asker":"lb1","number":71,"by":"packet"})");
    EXPECT_EQ(text_of(encode_survey(answer)),
              R"({"scrimplb":1,"message":"survey","member":"b1","number":71,"asked-by":"packet",)"
              R"("by":"stream","clock":1795457551000000,"version":"1.2.0",)"
              R"("keys":["9f9f5111","46c2a1b0"],"seals":true})");
}

TEST(SurveyMessage, of_others_making_is_none) {
    const std::string well =
        R"({"scrimplb":1,"message":"survey","member":"b1","number":71,"asked-by":"packet",)"
        R"("by":"stream","clock":5,"version":"1.2.0","keys":["9f9f5111"],"seals":true})";
    ASSERT_TRUE(decode_survey(to_bytes(std::string_view(well))));
    const std::pair<const char*, const char*> faults[] = {
        {R"("scrimplb":1)", R"("scrimplb":2)"},
        {R"("member":"b1")", R"("member":"b 1")"},
        {R"("number":71)", R"("number":-71)"},
        {R"("number":71)", R"("number":9007199254740992)"},
        {R"("number":71)", R"("number":"71")"},
        {R"("asked-by":"packet")", R"("asked-by":"pigeon")"},
        {R"("by":"stream",)", ""},
        {R"("clock":5)", R"("clock":5.5)"},
        {R"("clock":5)", R"("clock":4102444800000001)"},
        {R"("version":"1.2.0")", R"("version":"1 2")"},
        {R"("version":"1.2.0")", R"("version":"")"},
        {R"("keys":["9f9f5111"])", R"("keys":["9f9f511G"])"},
        {R"("keys":["9f9f5111"])", R"("keys":"9f9f5111")"},
        {R"("keys":["9f9f5111"])", R"("keys":[["9f9f5111"]])"},
        {R"("seals":true)", R"("seals":1)"},
    };
    for (const auto& [good, bad] : faults) {
        std::string text = well;
        text.replace(text.find(good), std::string_view(good).size(), bad);
        EXPECT_EQ(decode_survey(to_bytes(std::string_view(text))), std::nullopt) << text;
    }
    for (const char* text : {"", "7", "{}", R"({"scrimplb":1,"message":"survey?","number":71})"}) {
        EXPECT_EQ(decode_survey(to_bytes(std::string_view(text))), std::nullopt) << text;
    }
}

/// A survey by lb1, and a test that is all the others.
struct Surveying : testing::Test {
    struct Asked {
        std::string member;
        SurveyQuestion question;
    };

    Instant now{};
    Survey survey{Instant{}, "lb1", 7};
    std::vector<Asked> asked;
    std::vector<SurveyEnded> ended;

    [[nodiscard]] ClockReading clock() const {
        return std::chrono::duration_cast<ClockReading>(hours{24} + now.time_since_epoch());
    }
    void take() {
        while (const auto action = survey.poll_action()) {
            if (const auto* end = std::get_if<SurveyEnded>(&*action)) ended.push_back(*end);
            const auto* ask = std::get_if<AskMember>(&*action);
            if (ask == nullptr) continue;
            const auto message = decode_survey(ask->payload);
            ASSERT_TRUE(message);
            asked.push_back({ask->member, std::get<SurveyQuestion>(*message)});
            EXPECT_EQ(asked.back().question.by, ask->by);
        }
    }
    void wish(const Names& members = {"b1"}) {
        survey.handle_wish(now, members);
        take();
    }
    void pass(Duration duration) {
        const Instant end = now + duration;
        for (; survey.next_deadline() <= end; take()) {
            now = std::max(now, survey.next_deadline());
            survey.handle_deadline(now);
        }
        now = end;
    }
    /// Made when the member's clock was `ahead` of ours, and here now.
    void answer(const Asked& to, Way by, Duration ahead = {}) {
        survey.handle_answer(now, clock(),
                             {.member = to.member,
                              .number = to.question.number,
                              .asked_by = to.question.by,
                              .by = by,
                              .clock = clock() + std::chrono::duration_cast<ClockReading>(ahead),
                              .facts = facts});
        take();
    }
    /// To each question heard so far that went this way.
    void answer_all(Way asked_by, Way by) {
        const std::vector<Asked> questions = asked;
        for (const Asked& each : questions) {
            if (each.question.by == asked_by) answer(each, by);
        }
    }
    const Surveyed& only() {
        EXPECT_EQ(ended.size(), 1U);
        EXPECT_EQ(ended.at(0).members.size(), 1U);
        return ended.at(0).members.at(0);
    }
};

TEST_F(Surveying, ends_as_soon_as_every_way_has_been_proved) {
    wish();
    ASSERT_EQ(asked.size(), 2U);
    EXPECT_EQ(asked[0].question.asker, "lb1");
    pass(milliseconds{3});
    answer(asked[0], Way::Packet);
    EXPECT_TRUE(ended.empty());
    answer(asked[1], Way::Stream);
    const Surveyed& found = only();
    EXPECT_TRUE(found.answered && found.to.both() && found.from.both());
    EXPECT_EQ(found.round_trip, milliseconds{3});
    EXPECT_EQ(found.facts, facts);
    EXPECT_EQ(survey.next_deadline(), never);
}

TEST_F(Surveying, takes_half_a_round_trip_off_the_difference_of_clocks) {
    wish();
    pass(milliseconds{40});
    // It wrote its answer 20 ms ago, with a clock that is 5 s ahead.
    answer(asked[0], Way::Packet, seconds{5} - milliseconds{20});
    pass(seconds{2});
    EXPECT_EQ(only().clock_offset, seconds{5});
}

TEST_F(Surveying, measures_by_streams_where_no_packet_passes) {
    wish();
    // Three crossings of 10 ms there, and three back; written 30 ms ago.
    pass(milliseconds{60});
    answer(asked[1], Way::Stream, -milliseconds{30});
    pass(seconds{2});
    EXPECT_EQ(only().round_trip, milliseconds{20});
    EXPECT_EQ(only().clock_offset, Duration{});
}

TEST_F(Surveying, believes_the_quickest_answer_of_the_shortest_way) {
    wish();
    pass(milliseconds{8});
    answer(asked[0], Way::Packet);
    answer(asked[0], Way::Stream);
    pass(milliseconds{500});
    answer(asked[2], Way::Packet);
    pass(seconds{2});
    EXPECT_EQ(only().round_trip, milliseconds{8});
}

TEST_F(Surveying, finds_the_way_that_is_blocked) {
    struct Case {
        OpenWays to;
        OpenWays from;
    };
    for (const auto& [to, from] :
         {Case{{false, true}, {true, true}}, Case{{true, false}, {true, true}},
          Case{{true, true}, {false, true}}, Case{{true, true}, {true, false}},
          Case{{true, false}, {false, true}}}) {
        asked.clear();
        ended.clear();
        wish();
        for (int step = 0; step < 20; ++step) {
            for (const Way there : both_ways) {
                for (const Way back : both_ways) {
                    const bool passes = (there == Way::Packet ? to.packet : to.stream) &&
                                        (back == Way::Packet ? from.packet : from.stream);
                    if (passes) answer_all(there, back);
                }
            }
            pass(milliseconds{100});
        }
        EXPECT_EQ(only().to, to);
        EXPECT_EQ(only().from, from);
        pass(survey_keep);
    }
}

TEST_F(Surveying, asks_again_where_a_packet_was_lost) {
    wish();
    answer(asked[1], Way::Stream);
    pass(milliseconds{500});
    ASSERT_EQ(asked.size(), 4U);
    EXPECT_NE(asked[2].question.number, asked[0].question.number);
    pass(milliseconds{4});
    answer(asked[2], Way::Packet);
    EXPECT_TRUE(only().to.both() && only().from.both());
    EXPECT_EQ(only().round_trip, milliseconds{4});
}

TEST_F(Surveying, gives_up_who_does_not_answer_and_keeps_who_does) {
    wish({"b1", "go"});
    answer(asked[0], Way::Packet);
    answer(asked[1], Way::Stream);
    pass(survey_patience - milliseconds{1});
    EXPECT_TRUE(ended.empty());
    EXPECT_EQ(asked.size(), 8U) << "b1 is asked once, the other three times, each by two ways";
    pass(milliseconds{1});
    ASSERT_EQ(ended.size(), 1U);
    ASSERT_EQ(ended[0].members.size(), 2U);
    EXPECT_TRUE(ended[0].members[0].answered);
    EXPECT_EQ(ended[0].members[1], (Surveyed{.member = "go"}));
}

TEST_F(Surveying, passes_over_what_answers_no_question_of_this_survey) {
    wish();
    const Asked before = asked[0];
    pass(survey_patience);
    EXPECT_FALSE(only().answered);
    answer(before, Way::Packet);
    EXPECT_EQ(ended.size(), 1U) << "too late";

    pass(survey_keep);
    wish();
    answer(before, Way::Packet);
    Asked forged = asked.back();
    forged.member = "stranger";
    answer(forged, Way::Packet);
    forged = asked.back();
    forged.question.number += 1;  // Of a question that was not asked yet.
    answer(forged, Way::Packet);
    forged.question.number -= 2;
    answer(forged, Way::Packet);
    pass(survey_patience);
    ASSERT_EQ(ended.size(), 2U);
    EXPECT_EQ(ended[1].members, (std::vector{Surveyed{.member = "b1"}}));
}

TEST_F(Surveying, is_shared_by_all_who_wish_to_know_at_about_the_same_time) {
    wish();
    wish();
    EXPECT_EQ(asked.size(), 2U);
    answer(asked[0], Way::Packet);
    answer(asked[1], Way::Stream);
    EXPECT_EQ(ended.size(), 1U);

    pass(survey_keep - milliseconds{1});
    wish({"b1", "b2"});
    ASSERT_EQ(ended.size(), 2U);
    EXPECT_EQ(ended[1], ended[0]);
    EXPECT_EQ(asked.size(), 2U);

    pass(milliseconds{1});
    wish({"b1", "b2"});
    EXPECT_EQ(asked.size(), 6U);
    EXPECT_EQ(ended.size(), 2U);
}

TEST_F(Surveying, of_nobody_ends_at_once) {
    wish({});
    ASSERT_EQ(ended.size(), 1U);
    EXPECT_TRUE(ended[0].members.empty());
}

TEST_F(Surveying, asks_a_few_at_a_time_and_not_more_than_it_may) {
    Names crowd;
    for (std::size_t i = 0; i < surveyed_max + 10; ++i) crowd.push_back("b" + std::to_string(i));
    wish(crowd);
    EXPECT_EQ(asked.size(), 2 * surveyed_at_once);
    pass(survey_pause);
    EXPECT_EQ(asked.size(), 4 * surveyed_at_once);
    pass(seconds{10} - survey_pause);
    ASSERT_EQ(ended.size(), 1U) << "while the command line waits";
    EXPECT_EQ(ended[0].members.size(), surveyed_max);
}

TEST(SurveyLimit, answers_each_way_of_an_asker_only_so_often) {
    SurveyLimit desk;
    const SurveyQuestion question{"lb1", 71, Way::Packet};
    const SurveyQuestion by_stream{"lb1", 71, Way::Stream};
    EXPECT_TRUE(desk.may_answer(Instant{}, question));
    EXPECT_TRUE(desk.may_answer(Instant{}, by_stream));
    EXPECT_FALSE(desk.may_answer(Instant{} + surveyed_pause - milliseconds{1}, question));
    EXPECT_TRUE(desk.may_answer(Instant{} + surveyed_pause, question));
}

TEST(SurveyLimit, has_a_budget_that_nobody_exceeds_by_changing_names) {
    SurveyLimit desk;
    Instant now{hours{1}};
    int answered = 0;
    const auto flood = [&](Duration time) {
        const Instant end = now + time;
        for (int i = 0; now < end; now += milliseconds{1}) {
            for (int k = 0; k < 2; ++k, ++i) {
                answered += desk.may_answer(now, {"forged" + std::to_string(i), 1, Way::Stream});
            }
        }
    };
    flood(seconds{5});
    EXPECT_NEAR(answered, survey_answers_burst + 500, 1);
    answered = 0;
    flood(seconds{1});
    EXPECT_NEAR(answered, 100, 1);
}

}  // namespace
}  // namespace scrimp::service
