// Balancers that run the original Scrimp LB cannot answer. A fixed wait replaces their answers, and
// the report lists them. A balancer that leaves during a drain, or left shortly before, also gets
// that wait: its proxy may go on serving, and the balancer may come back and be asked again. If it
// does not come back, the report lists it as unheard. A balancer that joins during a drain is asked
// too. If no balancer is known, the drain waits for one to appear; if none does, the result is not
// safe.
#include "service/queries/drain.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "base/assert.h"
#include "base/machine.h"
#include "service/queries/balancer_list.h"
#include "service/queries/message.h"
#include "service/queries/message_fields.h"
#include "service/queries/retry.h"
#include "text/json.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

constexpr std::string_view question_word = "serving?";
constexpr std::string_view answer_word = "serving";

}  // namespace

Bytes encode_drain(const DrainMessage& message) {
    const auto* const question = std::get_if<ServingQuestion>(&message);
    JsonWriter json = begin_message(question != nullptr ? question_word : answer_word);
    if (question != nullptr) {
        write_name(json, "asker", question->asker);
    } else {
        write_name(json, "balancer", std::get<ServingAnswer>(message).balancer);
        write_name(json, "member", std::get<ServingAnswer>(message).member);
    }
    json.field("digest", std::visit([](const auto& each) { return each.digest.text(); }, message));
    return end_message(std::move(json));
}

std::optional<DrainMessage> decode_drain(ByteView payload) {
    const auto object =
        parse_message(text_of(payload), {.bytes_max = drain_message_bytes_max, .depth_max = 1});
    if (!object) return std::nullopt;
    const Json& word = value_at(*object, "message");
    const auto digest = read_digest(find_member(*object, "digest"));
    if (!digest) return std::nullopt;
    if (word == question_word) {
        auto asker = read_name(find_member(*object, "asker"));
        if (!asker) return std::nullopt;
        return ServingQuestion{*std::move(asker), *digest};
    }
    if (word != answer_word) return std::nullopt;
    auto balancer = read_name(find_member(*object, "balancer"));
    auto member = read_name(find_member(*object, "member"));
    if (!balancer || !member) return std::nullopt;
    return ServingAnswer{*std::move(balancer), *std::move(member), *digest};
}

namespace {

/// Announcements since the start of a drain for which answers count. Each check interval makes at
/// most one.
constexpr std::size_t digests_max = 16;

/// The state of a balancer that a drain waits for.
struct Open {
    bool answers = false;
    bool gone = false;
    Instant give_up_at{};
};

struct Round {
    DrainTimes times;
    Instant until{};
    std::deque<ListDigest> digests;
    std::map<std::string, Open> open;
    std::optional<Instant> unmet_until{};  ///< Set while no balancer is known.
    std::vector<std::string> acknowledged;
    std::vector<std::string> waited_out;
    std::vector<std::string> unheard;
};

}  // namespace

struct Drain::State {
    State(Instant now, std::string name) : self(std::move(name)), latest(now) {
        SCRIMP_ASSERT(is_plain_name(self));
    }

    void meet(const std::string& name, bool answers);
    void meet(Round& round, const std::string& name, bool answers);
    void forget(const std::string& name);
    void ask_what_is_due();
    void give_up_what_is_due();
    void report_progress(DrainId id, const Round& round);
    void end(DrainId id);
    void end_those_done();
    [[nodiscard]] bool is_asked(const std::string& name) const;

    std::string self;
    Instant latest;
    struct Gone {
        bool answers = false;
        Instant at{};
    };

    std::map<std::string, bool> balancers;  ///< Whether they answer questions.
    std::map<std::string, Gone> gone;       ///< Those that left recently.
    std::optional<ListDigest> announced;
    std::map<DrainId, Round> rounds;
    std::map<std::string, Retry> asking;  ///< By balancer; one question serves all drains.
    std::uint32_t last_id = 0;
    ActionQueue<DrainAction> actions;
};

bool Drain::State::is_asked(const std::string& name) const {
    return std::ranges::any_of(rounds, [&](const auto& each) {
        const auto found = each.second.open.find(name);
        return found != each.second.open.end() && found->second.answers && !found->second.gone;
    });
}

void Drain::State::meet(const std::string& name, bool answers) {
    balancers[name] = answers;
    gone.erase(name);
    for (auto& [id, round] : rounds) meet(round, name, answers);
}

void Drain::State::meet(Round& round, const std::string& name, bool answers) {
    const auto found = round.open.find(name);
    if (found != round.open.end() && !found->second.gone) return;
    const auto is_in = [&](const auto& names) {
        return std::ranges::find(names, name) != names.end();
    };
    if (is_in(round.acknowledged) || is_in(round.waited_out)) return;
    std::erase(round.unheard, name);
    round.unmet_until.reset();
    const Instant given_up = std::min(round.until, latest + round.times.wait);
    round.open[name] = {.answers = answers, .give_up_at = answers ? round.until : given_up};
    if (answers) asking.insert_or_assign(name, Retry(latest));
}

void Drain::State::forget(const std::string& name) {
    const auto known = balancers.extract(name);
    if (!known) return;
    std::erase_if(gone, [this](const auto& each) { return each.second.at + gone_keep <= latest; });
    if (gone.size() >= gone_max) {
        gone.erase(
            std::ranges::min_element(gone, {}, [](const auto& each) { return each.second.at; }));
    }
    gone[name] = {.answers = known.mapped(), .at = latest};
    for (auto& [id, round] : rounds) {
        const auto found = round.open.find(name);
        if (found == round.open.end() || found->second.gone) continue;
        found->second.gone = true;
        found->second.give_up_at = std::min(round.until, latest + round.times.wait);
    }
}

void Drain::State::ask_what_is_due() {
    std::erase_if(asking, [this](const auto& each) { return !is_asked(each.first); });
    if (!announced) return;
    for (auto& [name, next] : asking) {
        if (!next.is_due(latest)) continue;
        actions.add(AskServing{name, encode_drain(ServingQuestion{self, *announced})});
        next.handle_asked(latest);
    }
}

void Drain::State::give_up_what_is_due() {
    for (auto& [id, round] : rounds) {
        std::vector<std::string> over;
        for (const auto& [name, open] : round.open) {
            if (open.give_up_at <= latest) over.push_back(name);
        }
        for (const std::string& name : over) {
            const Open open = round.open.extract(name).mapped();
            (open.answers || open.gone ? round.unheard : round.waited_out).push_back(name);
        }
        if (!over.empty() && !round.open.empty()) report_progress(id, round);
    }
    end_those_done();
}

void Drain::State::report_progress(DrainId id, const Round& round) {
    DrainProgress progress{id, round.acknowledged, {}, {}};
    for (const auto& [name, open] : round.open) {
        (open.answers ? progress.waiting : progress.silent).push_back(name);
    }
    std::ranges::sort(progress.acknowledged);
    actions.add(std::move(progress));
}

void Drain::State::end_those_done() {
    std::vector<DrainId> done;
    for (const auto& [id, round] : rounds) {
        if (round.open.empty() && round.unmet_until.value_or(latest) <= latest) done.push_back(id);
    }
    for (const DrainId id : done) end(id);
}

void Drain::State::end(DrainId id) {
    Round round = rounds.extract(id).mapped();
    for (auto* names : {&round.acknowledged, &round.waited_out, &round.unheard}) {
        std::ranges::sort(*names);
    }
    actions.add(DrainEnded{id, std::move(round.acknowledged), std::move(round.waited_out),
                           std::move(round.unheard), round.unmet_until.has_value()});
}

Drain::Drain(Instant now, std::string self)
    : state_(std::make_unique<State>(now, std::move(self))) {}

Drain::~Drain() = default;

void Drain::handle_event(Instant now, const swim::MemberEvent& event) {
    State& state = *state_;
    advance(state.latest, now);
    const std::string& name = event.member.profile->name;
    if (const std::optional<bool> answers = answering_balancer(event)) {
        state.meet(name, *answers);
    } else {
        state.forget(name);
    }
    state.ask_what_is_due();
}

void Drain::handle_blackout(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    while (!state.balancers.empty()) state.forget(std::string(state.balancers.begin()->first));
}

void Drain::set_announced(Instant now, const ListDigest& digest) {
    State& state = *state_;
    advance(state.latest, now);
    if (state.announced == digest) return;
    state.announced = digest;
    for (auto& [id, round] : state.rounds) {
        round.digests.push_back(digest);
        if (round.digests.size() > digests_max) round.digests.pop_front();
    }
    for (auto& [name, next] : state.asking) next = Retry(now);
    state.ask_what_is_due();
}

std::optional<DrainId> Drain::begin(Instant now, const DrainTimes& times) {
    State& state = *state_;
    advance(state.latest, now);
    if (state.rounds.size() >= drains_max) return std::nullopt;
    const DrainId id{++state.last_id};
    Round& round = state.rounds[id];
    round.times = times;
    round.until = now + times.timeout;
    if (state.announced) round.digests.push_back(*state.announced);
    for (const auto& [name, answers] : state.balancers) {
        round.open[name] = {
            .answers = answers,
            .give_up_at = answers ? round.until : now + std::min(times.wait, times.timeout)};
        if (answers) state.asking.insert_or_assign(name, Retry(now));
    }
    const Instant given_up = now + std::min(times.wait, times.timeout);
    for (const auto& [name, gone] : state.gone) {
        if (gone.at + gone_keep <= now) continue;
        round.open[name] = {.answers = gone.answers, .gone = true, .give_up_at = given_up};
    }
    if (round.open.empty() && times.expects_balancers) round.unmet_until = given_up;
    if (!round.open.empty() || round.unmet_until) state.report_progress(id, round);
    state.ask_what_is_due();
    state.give_up_what_is_due();
    return id;
}

void Drain::cancel(Instant now, DrainId id) {
    advance(state_->latest, now);
    state_->rounds.erase(id);
    state_->ask_what_is_due();
}

void Drain::handle_answer(Instant now, const ServingAnswer& answer) {
    State& state = *state_;
    advance(state.latest, now);
    if (answer.member != state.self) return;
    for (auto& [id, round] : state.rounds) {
        if (std::ranges::find(round.digests, answer.digest) == round.digests.end()) continue;
        if (round.open.erase(answer.balancer) == 0) continue;
        round.acknowledged.push_back(answer.balancer);
        if (!round.open.empty()) state.report_progress(id, round);
    }
    state.end_those_done();
    state.ask_what_is_due();
}

void Drain::handle_deadline(Instant now) {
    advance(state_->latest, now);
    state_->give_up_what_is_due();
    state_->ask_what_is_due();
}

std::optional<DrainAction> Drain::poll_action() {
    return state_->actions.take();
}

Instant Drain::next_deadline() const {
    Instant next = never;
    for (const auto& [name, asking] : state_->asking) next = std::min(next, asking.at());
    for (const auto& [id, round] : state_->rounds) {
        for (const auto& [name, open] : round.open) next = std::min(next, open.give_up_at);
        if (round.unmet_until) next = std::min(next, *round.unmet_until);
    }
    return next;
}

namespace {

struct Held {
    ListDigest digest;
    Instant until{};
    std::optional<std::uint64_t> revision{};  ///< The first table that includes the announcement.
    std::optional<ListDigest> next{};  ///< The digest of a newer question that arrived meanwhile.
    bool open = true;                  ///< Not answered since the last question.
    Instant may_answer_at = Instant::min();

    /// Continues with the newer question, if there is one.
    void go_on() {
        if (!next) return;
        digest = *std::exchange(next, std::nullopt);
        revision.reset();
        open = true;
    }
};

}  // namespace

struct DrainResponder::State {
    State(Instant now, std::string name) : self(std::move(name)), latest(now) {
        SCRIMP_ASSERT(is_plain_name(self));
    }

    void make_room();
    void answer_what_is_served();

    std::string self;
    Instant latest;
    std::optional<std::uint64_t> served;
    std::map<std::string, Held> held;
    ActionQueue<SendServing> actions;
};

void DrainResponder::State::make_room() {
    if (held.size() < questions_held_max) return;
    held.erase(
        std::ranges::min_element(held, {}, [](const auto& each) { return each.second.until; }));
}

void DrainResponder::State::answer_what_is_served() {
    if (!served) return;
    for (auto& [member, question] : held) {
        const bool is_served = question.revision && *question.revision <= *served;
        if (!question.open || !is_served || latest < question.may_answer_at) continue;
        question.open = false;
        question.may_answer_at = latest + serving_pause;
        actions.add({member, encode_drain(ServingAnswer{self, member, question.digest})});
        question.go_on();
    }
}

DrainResponder::DrainResponder(Instant now, std::string self)
    : state_(std::make_unique<State>(now, std::move(self))) {}

DrainResponder::~DrainResponder() = default;

void DrainResponder::handle_question(Instant now, const ServingQuestion& question) {
    State& state = *state_;
    advance(state.latest, now);
    if (!state.held.contains(question.asker)) state.make_room();
    Held& held = state.held[question.asker];
    held.until = now + question_keep;
    held.next.reset();
    if (held.open && held.revision) {
        if (held.digest != question.digest) held.next = question.digest;
    } else {
        held.revision.reset();
        held.digest = question.digest;
        held.open = true;
    }
    state.answer_what_is_served();
}

std::vector<std::pair<std::string, ListDigest>> DrainResponder::unplaced() const {
    std::vector<std::pair<std::string, ListDigest>> unplaced;
    for (const auto& [member, question] : state_->held) {
        if (!question.revision) unplaced.emplace_back(member, question.digest);
    }
    return unplaced;
}

std::vector<std::pair<std::string, ListDigest>> DrainResponder::placed() const {
    std::vector<std::pair<std::string, ListDigest>> placed;
    for (const auto& [member, question] : state_->held) {
        if (question.open && question.revision) placed.emplace_back(member, question.digest);
    }
    return placed;
}

void DrainResponder::handle_placed(Instant now, const std::string& member, const ListDigest& digest,
                                   std::uint64_t revision) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.held.find(member);
    if (found == state.held.end() || found->second.digest != digest) return;
    found->second.revision = revision;
    state.answer_what_is_served();
}

void DrainResponder::handle_displaced(Instant now, const std::string& member) {
    advance(state_->latest, now);
    const auto found = state_->held.find(member);
    if (found == state_->held.end() || !found->second.open) return;
    found->second.revision.reset();
    found->second.go_on();
}

void DrainResponder::handle_served(Instant now, std::optional<std::uint64_t> revision) {
    State& state = *state_;
    advance(state.latest, now);
    state.served = revision;
    state.answer_what_is_served();
}

void DrainResponder::handle_deadline(Instant now) {
    advance(state_->latest, now);
    std::erase_if(state_->held, [now](const auto& each) { return each.second.until <= now; });
    state_->answer_what_is_served();
}

std::optional<SendServing> DrainResponder::poll_action() {
    return state_->actions.take();
}

Instant DrainResponder::next_deadline() const {
    Instant next = never;
    for (const auto& [member, question] : state_->held) next = std::min(next, question.until);
    return next;
}

}  // namespace scrimp::service
