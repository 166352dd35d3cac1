// Requests share a survey: one that arrives during a survey waits for its end, and one that arrives
// shortly after gets the same result. Members are asked a few at a time, so that their answers stay
// within the limits on incoming connections.
//
// Time. A packet crosses the network once; a stream crosses it three times before its first byte
// arrives (SYN, SYN-ACK, data). So each answer yields the time of one crossing, and the answer with
// the fewest crossings yields the best one. The clock in the answer, corrected by the time of its
// way back, gives the clock offset.
#include "service/queries/survey.h"

#include <algorithm>
#include <array>
#include <deque>
#include <limits>
#include <map>
#include <string_view>
#include <utility>

#include "base/ascii.h"
#include "base/assert.h"
#include "base/machine.h"
#include "base/random.h"
#include "service/queries/message.h"
#include "service/queries/message_fields.h"
#include "swim/deadlines.h"
#include "text/json.h"
#include "text/json_fields.h"
#include "wire/keyring.h"

namespace scrimp::service {
namespace {

constexpr std::string_view survey_question_word = "survey?";
constexpr std::string_view survey_answer_word = "survey";

constexpr std::size_t version_chars_max = 32;
constexpr std::size_t fingerprint_chars = 8;
constexpr ClockReading clock_max = std::chrono::seconds{4'102'444'800};  // 2100

std::string_view name_of(Way way) {
    return way == Way::Packet ? "packet" : "stream";
}

bool is_fingerprint(std::string_view text) {
    return text.size() == fingerprint_chars && std::ranges::all_of(text, [](char c) {
               return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
           });
}

JsonWriter written(const SurveyQuestion& question) {
    JsonWriter json = begin_message(survey_question_word);
    write_name(json, "asker", question.asker);
    json.field("number", question.number);
    json.field("by", name_of(question.by));
    return json;
}

JsonWriter written(const SurveyAnswer& answer) {
    SCRIMP_ASSERT(is_version_text(answer.facts.version));
    SCRIMP_ASSERT(answer.facts.keys.size() <= wire::Keyring::keys_max);
    SCRIMP_ASSERT(std::ranges::all_of(answer.facts.keys, is_fingerprint));
    JsonWriter json = begin_message(survey_answer_word);
    write_name(json, "member", answer.member);
    json.field("number", answer.number);
    json.field("asked-by", name_of(answer.asked_by));
    json.field("by", name_of(answer.by));
    json.field("clock", clamped_clock(answer.clock).count());
    json.field("version", answer.facts.version);
    json.list_field("keys", answer.facts.keys);
    json.field("seals", answer.facts.seals);
    return json;
}

std::optional<std::uint64_t> read_natural(const Json* value, std::uint64_t most) {
    if (value == nullptr || !value->is_number_unsigned()) return std::nullopt;
    const auto number = value->get<std::uint64_t>();
    return number <= most ? std::optional(number) : std::nullopt;
}

std::optional<Way> read_way(const Json* value) {
    if (value == nullptr) return std::nullopt;
    for (const Way way : both_ways) {
        if (*value == name_of(way)) return way;
    }
    return std::nullopt;
}

std::optional<NodeFacts> read_facts(const Json& object) {
    const Json& keys = value_at(object, "keys");
    const Result<bool> seals = read_bool(value_at(object, "seals"));
    if (!seals || !keys.is_array() || keys.size() > wire::Keyring::keys_max) return std::nullopt;
    NodeFacts facts{.version = string_at(object, "version"), .keys = {}, .seals = *seals};
    if (!is_version_text(facts.version)) return std::nullopt;
    for (const Json& key : keys) {
        facts.keys.push_back(plain_text_of(key));
        if (!is_fingerprint(facts.keys.back())) return std::nullopt;
    }
    return facts;
}

std::optional<SurveyMessage> read_survey_answer(const Json& object, std::uint64_t number, Way by) {
    auto member = read_name(find_member(object, "member"));
    const auto asked_by = read_way(find_member(object, "asked-by"));
    const auto clock =
        read_natural(find_member(object, "clock"), static_cast<std::uint64_t>(clock_max.count()));
    auto facts = read_facts(object);
    if (!member || !asked_by || !clock || !facts) return std::nullopt;
    return SurveyAnswer{.member = *std::move(member),
                        .number = number,
                        .asked_by = *asked_by,
                        .by = by,
                        .clock = ClockReading(static_cast<ClockReading::rep>(*clock)),
                        .facts = *std::move(facts)};
}

}  // namespace

ClockReading clamped_clock(ClockReading clock) {
    return std::clamp(clock, ClockReading{}, clock_max);
}

bool is_version_text(std::string_view text) {
    return !text.empty() && text.size() <= version_chars_max && ascii::is_visible(text, "\"\\");
}

Bytes encode_survey(const SurveyMessage& message) {
    const auto write = [](const auto& each) {
        SCRIMP_ASSERT(each.number <= survey_number_max);
        return written(each);
    };
    return end_message(std::visit(write, message));
}

std::optional<SurveyMessage> decode_survey(ByteView payload) {
    const auto object =
        parse_message(scrimp::text_of(payload), {.bytes_max = survey_bytes_max, .depth_max = 2});
    if (!object) return std::nullopt;
    const Json& word = value_at(*object, "message");
    const auto number = read_natural(find_member(*object, "number"), survey_number_max);
    const auto by = read_way(find_member(*object, "by"));
    if (!number || !by) return std::nullopt;
    if (word == survey_answer_word) return read_survey_answer(*object, *number, *by);
    auto asker = read_name(find_member(*object, "asker"));
    if (word != survey_question_word || !asker) return std::nullopt;
    return SurveyQuestion{*std::move(asker), *number, *by};
}

namespace {

/// The pauses between questions, and from the last one until the member is given up. If one packet
/// in ten is lost, all three in one direction are lost once in a thousand times.
constexpr std::array waits{Duration(std::chrono::milliseconds{500}),
                           Duration(std::chrono::milliseconds{500}),
                           Duration(std::chrono::seconds{1})};
static_assert(waits[0] + waits[1] + waits[2] == survey_patience);

constexpr int crossings_of(Way way) {
    return way == Way::Packet ? 1 : 3;
}

bool& passage(OpenWays& open, Way way) {
    return way == Way::Packet ? open.packet : open.stream;
}

struct SurveySubject {
    Surveyed found{};
    std::array<Instant, waits.size()> asked_at{};
    std::size_t asked = 0;  ///< Number of questions sent each way.
    /// Both ways of the answer that gave the times.
    int crossings = std::numeric_limits<int>::max();
};

}  // namespace

struct Survey::State {
    State(Instant now, std::string name, std::uint64_t seed)
        : self(std::move(name)), latest(now), random(seed) {
        SCRIMP_ASSERT(is_plain_name(self));
    }

    void begin(const std::vector<std::string>& members);
    void ask_what_is_due();
    void measure(SurveySubject& subject, ClockReading clock, const SurveyAnswer& answer);
    void end_if_done();

    std::string self;
    Instant latest;
    Random random;
    std::uint64_t number = 0;  ///< Of the first questions; repeated ones count up from it.
    std::map<std::string, SurveySubject> subjects;
    /// When to ask each member, to repeat the question, or to give up.
    swim::Deadlines<std::string> steps;
    bool running = false;
    std::optional<Instant> ended_at;
    std::vector<Surveyed> outcome;  ///< The latest result, for requests within survey_keep.
    ActionQueue<SurveyAction> actions;
};

void Survey::State::begin(const std::vector<std::string>& members) {
    running = true;
    number = random.below(survey_number_max - waits.size());
    subjects.clear();
    const std::size_t count = std::min(members.size(), surveyed_max);
    for (std::size_t i = 0; i < count; ++i) {
        subjects[members[i]].found.member = members[i];
        steps.set(members[i],
                  latest + survey_pause * static_cast<Duration::rep>(i / surveyed_at_once));
    }
}

void Survey::State::ask_what_is_due() {
    while (const auto name = steps.take_due(latest)) {
        SurveySubject& subject = subjects.at(*name);
        if (subject.asked == waits.size()) continue;  // Given up.
        for (const Way by : both_ways) {
            actions.add(AskMember{*name, by,
                                  encode_survey(SurveyQuestion{self, number + subject.asked, by})});
        }
        steps.set(*name, latest + waits[subject.asked]);
        subject.asked_at[subject.asked++] = latest;
    }
    end_if_done();
}

/// Uses the answer with the fewest crossings, and the fastest of those.
void Survey::State::measure(SurveySubject& subject, ClockReading clock,
                            const SurveyAnswer& answer) {
    const Duration took = latest - subject.asked_at[answer.number - number];
    const int there = crossings_of(answer.asked_by);
    const int crossings = there + crossings_of(answer.by);
    const Duration crossing = took / crossings;
    Surveyed& found = subject.found;
    const bool is_better = crossings < subject.crossings ||
                           (crossings == subject.crossings && 2 * crossing < found.round_trip);
    if (!is_better) return;
    subject.crossings = crossings;
    found.round_trip = 2 * crossing;
    found.clock_offset = (answer.clock - clamped_clock(clock)) + (took - there * crossing);
}

void Survey::State::end_if_done() {
    if (!running || !steps.empty()) return;
    running = false;
    ended_at = latest;
    outcome.clear();
    for (auto& [name, subject] : subjects) outcome.push_back(std::move(subject.found));
    subjects.clear();
    actions.add(SurveyEnded{outcome});
}

Survey::Survey(Instant now, std::string self, std::uint64_t seed)
    : state_(std::make_unique<State>(now, std::move(self), seed)) {}

Survey::~Survey() = default;

void Survey::handle_wish(Instant now, const std::vector<std::string>& members) {
    State& state = *state_;
    advance(state.latest, now);
    if (state.running) return;
    if (state.ended_at && now < *state.ended_at + survey_keep) {
        state.actions.add(SurveyEnded{state.outcome});
        return;
    }
    state.begin(members);
    state.ask_what_is_due();
}

void Survey::handle_answer(Instant now, ClockReading clock, const SurveyAnswer& answer) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.subjects.find(answer.member);
    if (found == state.subjects.end()) return;
    SurveySubject& subject = found->second;
    // An answer to an earlier survey: a smaller number wraps round to a large one.
    if (answer.number - state.number >= subject.asked) return;
    subject.found.answered = true;
    subject.found.facts = answer.facts;
    passage(subject.found.to, answer.asked_by) = true;
    passage(subject.found.from, answer.by) = true;
    state.measure(subject, clock, answer);
    if (!subject.found.to.both() || !subject.found.from.both()) return;
    state.steps.cancel(answer.member);
    state.end_if_done();
}

void Survey::handle_deadline(Instant now) {
    advance(state_->latest, now);
    state_->ask_what_is_due();
}

std::optional<SurveyAction> Survey::poll_action() {
    return state_->actions.take();
}

Instant Survey::next_deadline() const {
    return state_->steps.next();
}

}  // namespace scrimp::service
