#include "service/queries/acme.h"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "base/ascii.h"
#include "base/assert.h"
#include "base/machine.h"
#include "service/admission/permit.h"
#include "service/queries/balancer_list.h"
#include "service/queries/message.h"
#include "service/queries/message_fields.h"
#include "service/queries/retry.h"
#include "text/json.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

constexpr std::string_view told_word = "challenge";
constexpr std::string_view over_word = "challenge-over";
constexpr std::string_view held_word = "challenge-held";
constexpr std::string_view refused_word = "challenge-refused";

constexpr std::array refusals = {
    std::pair{ChallengeRefusal::Denied, std::string_view("denied")},
    std::pair{ChallengeRefusal::Full, std::string_view("full")},
    std::pair{ChallengeRefusal::Taken, std::string_view("taken")},
};

bool is_base64url(std::string_view text) {
    return ascii::is_alphanumeric_or("-_", text);
}

std::optional<ChallengeMessage> decode_reply(const Json& object, bool refused) {
    auto balancer = read_name(find_member(object, "balancer"));
    auto member = read_name(find_member(object, "member"));
    std::string token = plain_text_at(object, "token");
    if (!balancer || !member || !is_token(token)) return std::nullopt;
    ChallengeReply reply{*std::move(balancer), *std::move(member), std::move(token), {}};
    if (!refused) return reply;
    const std::string why = plain_text_at(object, "why");
    const auto found =
        std::ranges::find_if(refusals, [&](const auto& each) { return each.second == why; });
    if (found == refusals.end()) return std::nullopt;
    reply.refusal = found->first;
    return reply;
}

}  // namespace

std::string_view name_of(ChallengeRefusal why) {
    const auto found =
        std::ranges::find_if(refusals, [why](const auto& each) { return each.first == why; });
    SCRIMP_ASSERT(found != refusals.end());
    return found->second;
}

bool is_token(std::string_view text) {
    return text.size() >= token_chars_min && text.size() <= token_chars_max && is_base64url(text);
}

Result<Challenge> make_challenge(std::string_view token, std::string_view answer) {
    if (!is_token(token)) {
        return fail("a token has " + std::to_string(token_chars_min) + " to " +
                    std::to_string(token_chars_max) +
                    " characters of base64url: letters, digits, '-' and '_'");
    }
    const bool fits = answer.size() == token.size() + 1 + thumbprint_chars &&
                      answer.starts_with(token) && answer[token.size()] == '.' &&
                      is_base64url(answer.substr(token.size() + 1));
    if (!fits) {
        return fail("a key authorization is the token, a dot and the " +
                    std::to_string(thumbprint_chars) +
                    " characters of base64url that stand for the account's key");
    }
    return Challenge{std::string(token), std::string(answer)};
}

Bytes encode_challenge(const ChallengeMessage& message) {
    return end_message(std::visit(Overloaded{[](const ChallengePublished& told) {
                                                 JsonWriter json = begin_message(told_word);
                                                 write_name(json, "asker", told.asker);
                                                 json.field("token", told.challenge.token);
                                                 json.field("answer", told.challenge.answer);
                                                 return json;
                                             },
                                             [](const ChallengeWithdrawn& over) {
                                                 JsonWriter json = begin_message(over_word);
                                                 write_name(json, "asker", over.asker);
                                                 json.field("token", over.token);
                                                 return json;
                                             },
                                             [](const ChallengeReply& reply) {
                                                 JsonWriter json = begin_message(
                                                     reply.refusal ? refused_word : held_word);
                                                 write_name(json, "balancer", reply.balancer);
                                                 write_name(json, "member", reply.member);
                                                 json.field("token", reply.token);
                                                 if (reply.refusal)
                                                     json.field("why", name_of(*reply.refusal));
                                                 return json;
                                             }},
                                  message));
}

std::optional<ChallengeMessage> decode_challenge(ByteView payload) {
    const auto object =
        parse_message(text_of(payload), {.bytes_max = challenge_bytes_max, .depth_max = 1});
    if (!object) return std::nullopt;
    const std::string word = plain_text_at(*object, "message");
    if (word == held_word || word == refused_word) return decode_reply(*object, word != held_word);
    if (word != told_word && word != over_word) return std::nullopt;
    auto asker = read_name(find_member(*object, "asker"));
    std::string token = plain_text_at(*object, "token");
    if (!asker || !is_token(token)) return std::nullopt;
    if (word == over_word) return ChallengeWithdrawn{*std::move(asker), std::move(token)};
    auto challenge = make_challenge(token, plain_text_at(*object, "answer"));
    if (!challenge) return std::nullopt;
    return ChallengePublished{*std::move(asker), *std::move(challenge)};
}

namespace {

/// The state of one challenge at one balancer.
struct Told {
    enum class Stand : std::uint8_t { Open, Held, Refused };
    Stand stand = Stand::Open;
    ChallengeRefusal why{};
    Retry next;
};

struct Course {
    std::string answer;
    Instant until{};
    std::optional<Instant> settle_by{};  ///< Empty once ChallengeOutcome is out.
    std::map<std::string, Told> told;
};

}  // namespace

struct AcmePublisher::State {
    State(Instant now, std::string name, bool is_balancer) : self(std::move(name)), latest(now) {
        SCRIMP_ASSERT(is_plain_name(self));
        if (is_balancer) balancers[self] = true;
    }

    void send_due();
    void report_due_outcomes();
    void report_outcome(const std::string& token, Course& course);

    std::string self;
    Instant latest;
    std::map<std::string, bool> balancers;  ///< Whether the balancer can hold answers.
    std::map<std::string, Course> courses;  ///< By token.
    ActionQueue<ChallengeAction> actions;
};

void AcmePublisher::State::send_due() {
    for (auto& [token, course] : courses) {
        for (auto& [name, told] : course.told) {
            if (!told.next.is_due(latest)) continue;
            actions.add(SendChallenge{name, ChallengePublished{self, {token, course.answer}}});
            const bool is_open = told.stand == Told::Stand::Open && course.settle_by.has_value();
            told.next.handle_asked(latest);
            if (!is_open) told.next.wait(latest, challenge_repeat);
        }
    }
}

void AcmePublisher::State::report_due_outcomes() {
    for (auto& [token, course] : courses) {
        if (!course.settle_by) continue;
        const bool waits = std::ranges::any_of(
            course.told, [](const auto& each) { return each.second.stand == Told::Stand::Open; });
        if (!waits || *course.settle_by <= latest) report_outcome(token, course);
    }
}

void AcmePublisher::State::report_outcome(const std::string& token, Course& course) {
    course.settle_by.reset();
    ChallengeOutcome settled{token, {}, {}, {}, {}};
    for (const auto& [name, told] : course.told) {
        if (told.stand == Told::Stand::Held) settled.held.push_back(name);
        if (told.stand == Told::Stand::Open) settled.unheard.push_back(name);
        if (told.stand == Told::Stand::Refused) settled.refused.emplace_back(name, told.why);
    }
    for (const auto& [name, is_able] : balancers) {
        if (!is_able) settled.unable.push_back(name);
    }
    actions.add(std::move(settled));
}

AcmePublisher::AcmePublisher(Instant now, std::string self, bool is_balancer)
    : state_(std::make_unique<State>(now, std::move(self), is_balancer)) {}

AcmePublisher::~AcmePublisher() = default;

void AcmePublisher::handle_event(Instant now, const swim::MemberEvent& event) {
    State& state = *state_;
    advance(state.latest, now);
    const swim::Profile& profile = *event.member.profile;
    if (profile.name == state.self) return;
    if (const std::optional<bool> is_able = answering_balancer(event)) {
        state.balancers[profile.name] = *is_able;
        for (auto& [token, course] : state.courses) {
            if (*is_able) course.told.try_emplace(profile.name, Told{.next = Retry(now)});
        }
    } else {
        state.balancers.erase(profile.name);
        for (auto& [token, course] : state.courses) course.told.erase(profile.name);
    }
    state.send_due();
    state.report_due_outcomes();
}

Result<void> AcmePublisher::begin(Instant now, const Challenge& challenge) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.courses.find(challenge.token);
    if (found == state.courses.end() && state.courses.size() >= challenges_told_max) {
        return fail("this node publishes " + std::to_string(challenges_told_max) +
                    " challenges already; remove the finished challenges");
    }
    if (found != state.courses.end() && found->second.answer != challenge.answer) {
        return fail(
            "this node already publishes a different response for the token; remove it first");
    }
    Course& course = state.courses[challenge.token];
    course = {.answer = challenge.answer,
              .until = now + challenge_longest,
              .settle_by = now + challenge_settle_longest,
              .told = {}};
    for (const auto& [name, is_able] : state.balancers) {
        if (is_able) course.told.emplace(name, Told{.next = Retry(now)});
    }
    state.send_due();
    state.report_due_outcomes();
    return {};
}

void AcmePublisher::end(Instant now, const std::string& token) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.courses.find(token);
    if (found != state.courses.end()) {
        if (found->second.settle_by) state.report_outcome(token, found->second);
        state.courses.erase(found);
    }
    for (const auto& [name, is_able] : state.balancers) {
        if (is_able) state.actions.add(SendChallenge{name, ChallengeWithdrawn{state.self, token}});
    }
}

void AcmePublisher::handle_reply(Instant now, const ChallengeReply& reply) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.courses.find(reply.token);
    if (reply.member != state.self || found == state.courses.end()) return;
    const auto told = found->second.told.find(reply.balancer);
    if (told == found->second.told.end()) return;
    told->second.stand = reply.refusal ? Told::Stand::Refused : Told::Stand::Held;
    if (reply.refusal) told->second.why = *reply.refusal;
    told->second.next.wait(now, challenge_repeat);
    state.report_due_outcomes();
}

void AcmePublisher::handle_deadline(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    std::erase_if(state.courses, [now](const auto& each) { return each.second.until <= now; });
    state.send_due();
    state.report_due_outcomes();
}

std::optional<ChallengeAction> AcmePublisher::poll_action() {
    return state_->actions.take();
}

Instant AcmePublisher::next_deadline() const {
    Instant next = never;
    for (const auto& [token, course] : state_->courses) {
        next = std::min({next, course.until, course.settle_by.value_or(never)});
        for (const auto& [name, told] : course.told) next = std::min(next, told.next.at());
    }
    return next;
}

namespace {

struct HeldAnswer {
    std::string answer;
    std::string asker;
    Instant since{};
    Instant until{};
    Instant may_reply_at{};
};

}  // namespace

struct AcmeStore::State {
    State(Instant now, std::string name, ChallengePolicy allowed)
        : self(std::move(name)), policy(std::move(allowed)), latest(now), members{self} {
        SCRIMP_ASSERT(is_plain_name(self));
    }

    [[nodiscard]] std::optional<ChallengeRefusal> take(const ChallengePublished& told);
    [[nodiscard]] bool make_room_for(const std::string& asker);
    void forget(std::map<std::string, HeldAnswer, std::less<>>::iterator entry);
    void refuse(const ChallengePublished& told, ChallengeRefusal why);

    std::string self;
    ChallengePolicy policy;
    Instant latest;
    std::set<std::string> members;
    std::map<std::string, HeldAnswer, std::less<>> held;  ///< By token.
    std::map<std::string, std::size_t> counts;            ///< By asker, none is 0.
    std::map<std::string, Instant> refused;               ///< By member: time of the last refusal.
    ActionQueue<ChallengeReply> actions;
};

void AcmeStore::State::forget(std::map<std::string, HeldAnswer, std::less<>>::iterator entry) {
    const auto count = counts.find(entry->second.asker);
    if (--count->second == 0) counts.erase(count);
    held.erase(entry);
}

bool AcmeStore::State::make_room_for(const std::string& asker) {
    if (held.size() < challenges_held_max) return true;
    const auto count = counts.find(asker);
    const std::size_t own = count == counts.end() ? 0 : count->second;
    const auto most =
        std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; });
    if (most->second <= own + 1) return false;
    auto oldest = held.end();
    for (auto each = held.begin(); each != held.end(); ++each) {
        if (each->second.asker != most->first) continue;
        if (oldest == held.end() || each->second.since < oldest->second.since) oldest = each;
    }
    forget(oldest);
    return true;
}

std::optional<ChallengeRefusal> AcmeStore::State::take(const ChallengePublished& told) {
    const bool is_own = policy.takes_own && told.asker == self;
    if (!is_own && !policy.takes(told.asker)) return ChallengeRefusal::Denied;
    if (const auto found = held.find(told.challenge.token); found != held.end()) {
        if (found->second.answer != told.challenge.answer) return ChallengeRefusal::Taken;
        found->second.until = latest + challenge_keep;
        return std::nullopt;
    }
    const auto count = counts.find(told.asker);
    if (count != counts.end() && count->second >= challenges_of_member_max) {
        return ChallengeRefusal::Full;
    }
    if (!make_room_for(told.asker)) return ChallengeRefusal::Full;
    held.emplace(told.challenge.token, HeldAnswer{.answer = told.challenge.answer,
                                                  .asker = told.asker,
                                                  .since = latest,
                                                  .until = latest + challenge_keep,
                                                  .may_reply_at = latest});
    ++counts[told.asker];
    return std::nullopt;
}

void AcmeStore::State::refuse(const ChallengePublished& told, ChallengeRefusal why) {
    const auto [last, is_first] = refused.try_emplace(told.asker, latest);
    if (!is_first && latest < last->second + challenge_reply_pause) return;
    last->second = latest;
    actions.add({self, told.asker, told.challenge.token, why});
}

bool ChallengePolicy::takes(std::string_view node) const {
    return !nodes.empty() && matches_any(nodes, node);
}

AcmeStore::AcmeStore(Instant now, std::string self, ChallengePolicy policy)
    : state_(std::make_unique<State>(now, std::move(self), std::move(policy))) {}

AcmeStore::~AcmeStore() = default;

void AcmeStore::set_policy(ChallengePolicy policy) {
    state_->policy = std::move(policy);
}

void AcmeStore::handle_event(Instant now, const swim::MemberEvent& event) {
    State& state = *state_;
    advance(state.latest, now);
    const std::string& name = event.member.profile->name;
    const bool is_gone = event.change == swim::Change::Left || event.change == swim::Change::Failed;
    if (!is_gone) {
        state.members.insert(name);
    } else if (name != state.self) {
        state.members.erase(name);
        state.refused.erase(name);
    }
}

void AcmeStore::handle_told(Instant now, const ChallengePublished& told) {
    State& state = *state_;
    advance(state.latest, now);
    if (!state.members.contains(told.asker)) return;
    if (const auto why = state.take(told)) return state.refuse(told, *why);
    HeldAnswer& held = state.held.find(told.challenge.token)->second;
    if (now < held.may_reply_at) return;
    held.may_reply_at = now + challenge_reply_pause;
    state.actions.add({state.self, told.asker, told.challenge.token, std::nullopt});
}

void AcmeStore::handle_over(Instant now, const ChallengeWithdrawn& over) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.held.find(over.token);
    if (found != state.held.end() && found->second.asker == over.asker) state.forget(found);
}

std::optional<std::string_view> AcmeStore::find(Instant now, std::string_view token) const {
    const auto found = state_->held.find(token);
    if (found == state_->held.end() || found->second.until <= now) return std::nullopt;
    return found->second.answer;
}

std::size_t AcmeStore::count() const {
    return state_->held.size();
}

void AcmeStore::handle_deadline(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    for (auto each = state.held.begin(); each != state.held.end();) {
        const auto entry = each++;
        if (entry->second.until <= now) state.forget(entry);
    }
}

std::optional<ChallengeReply> AcmeStore::poll_action() {
    return state_->actions.take();
}

Instant AcmeStore::next_deadline() const {
    Instant next = never;
    for (const auto& [token, held] : state_->held) next = std::min(next, held.until);
    return next;
}

}  // namespace scrimp::service
