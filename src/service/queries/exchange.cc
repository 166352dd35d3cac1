// Every node has an exchange. A backend only answers; a balancer also asks, and answers with the
// lists that it has learned. Texts are opaque here; the Registry parses them.
//
// Limits. memberlist does not authenticate the sender of a message, so any node may ask in a
// balancer's name. That balancer then gets at most one copy of a text each answer_pause, and of all
// texts together at most answer_bytes_per_second. Only members known as load balancers are
// answered. The learned texts together stay below kept_bytes_max; a text beyond that is rejected,
// so the lists that came first stay. The Registry bounds the previous lists that it keeps in force.
// A text that no member announces any more is kept for unused_keep, within the same bound, and
// dropped first when space is needed. So a reboot or a false alarm costs no question, and the table
// never falls back to what metadata holds.
#include "service/queries/exchange.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "base/assert.h"
#include "base/backoff.h"
#include "base/machine.h"
#include "base/random.h"
#include "base/strings.h"
#include "service/queries/answer_limit.h"
#include "service/queries/list_cache.h"
#include "service/queries/message.h"
#include "service/queries/message_fields.h"
#include "text/json.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

/// The header is an object that holds a list.
constexpr std::size_t header_depth_max = 2;

Bytes encoded(const Question& question) {
    JsonWriter json = begin_message("query");
    json.field("asker", question.asker);
    json.field("digest", question.digest.text());
    return end_message(std::move(json));
}

Bytes encoded(const Call& call) {
    SCRIMP_ASSERT(call.digests.size() <= call_digests_max);
    JsonWriter json = begin_message("query");
    json.field("asker", call.asker);
    if (!call.digests.empty()) {
        json.begin_list("digests");
        for (const ListDigest& digest : call.digests) json.value(digest.text());
        json.end_list();
    }
    return end_message(std::move(json));
}

Bytes encoded(const Answer& answer) {
    JsonWriter json = begin_message("answer");
    json.field("digest", answer.digest.text());
    json.field("source", answer.source);
    json.end_object();
    return to_bytes(std::string_view(std::move(json).take().append(answer.text)));
}

std::optional<ExchangeMessage> read_query(const Json& header) {
    const auto asker = read_name(find_member(header, "asker"));
    if (!asker) return std::nullopt;
    if (const Json* digest = find_member(header, "digest")) {
        const auto wanted = read_digest(digest);
        return wanted ? std::optional(Question{*asker, *wanted}) : std::nullopt;
    }
    Call call{*asker, {}};
    const Json* list = find_member(header, "digests");
    if (list == nullptr) return call;
    if (!list->is_array() || list->empty() || list->size() > call_digests_max) return std::nullopt;
    for (const Json& entry : *list) {
        const auto wanted = read_digest(&entry);
        if (!wanted) return std::nullopt;
        call.digests.push_back(*wanted);
    }
    return call;
}

std::optional<ExchangeMessage> read_exchange_answer(const Json& header, std::string_view text) {
    const auto digest = read_digest(find_member(header, "digest"));
    const auto source = read_name(find_member(header, "source"));
    if (!digest || !source || text.empty() || text.size() > list_bytes_max) return std::nullopt;
    return Answer{*digest, *source, text};
}

}  // namespace

Bytes encode_exchange(const ExchangeMessage& message) {
    return std::visit([](const auto& each) { return encoded(each); }, message);
}

std::optional<ExchangeMessage> decode_exchange(ByteView payload) {
    const std::string_view whole = text_of(payload);
    const std::size_t newline = whole.substr(0, exchange_header_bytes_max + 1).find('\n');
    const auto header =
        parse_message(whole.substr(0, newline),
                      {.bytes_max = exchange_header_bytes_max, .depth_max = header_depth_max});
    if (!header) return std::nullopt;
    const Json& kind = value_at(*header, "message");
    if (kind == "query" && newline == std::string_view::npos) return read_query(*header);
    if (kind != "answer" || newline == std::string_view::npos) return std::nullopt;
    return read_exchange_answer(*header, whole.substr(newline + 1));
}

namespace {

/// Attempts before the first report in the log, some four seconds after the first question.
constexpr int told_first = 4;

/// A member that announces one list after another is asked for so many at once, and then for one
/// each retry_min. A script that adds applications one by one is not delayed.
constexpr int questions_in_burst = 20;

/// What the exchange needs to know of another member.
struct Peer {
    std::shared_ptr<const swim::Profile> profile;
    Role role = Role::Unknown;
    std::optional<ListDigest> announces;
    /// Limits the questions to a member that keeps announcing new lists.
    Instant may_ask_at = Instant::min();
};

/// A list that is announced and not known.
struct Want {
    std::set<std::string> announcers;  ///< Never empty.
    Instant ask_at{};
    int attempts = 0;
    int tell_at = told_first;
    bool to_call = true;  ///< Announced, or asked for, since the last broadcast.
    std::string reason = "nobody answers";
};

/// A question under way, and the time at which it no longer counts as such.
using Asked = std::pair<ListDigest, Instant>;

}  // namespace

struct Exchange::State {
    State(Instant now, ExchangeConfig given, std::uint64_t seed)
        : config(std::move(given)),
          random(seed),
          latest(now),
          kept(config.kept_bytes_max, config.unused_keep),
          answer_limit(config, random) {
        SCRIMP_ASSERT(is_plain_name(config.self) && config.asked_max > 0);
        SCRIMP_ASSERT(config.retry_min > Duration::zero());
    }

    ExchangeConfig config;
    Random random;
    Instant latest;
    ActionQueue<ExchangeAction> actions;
    ExchangeStats stats;

    std::map<std::string, Peer> peers;
    std::set<std::string> balancers;  ///< The peers that are load balancers.
    std::size_t turn = 0;             ///< Selects the next balancer to ask, in turns.

    std::map<ListDigest, Want> wants;
    std::set<std::pair<Instant, ListDigest>> agenda;  ///< When to ask for each wanted list.
    std::vector<Asked> asked;
    Instant call_at = never;
    Instant may_call_at = Instant::min();
    bool called_for_all = false;
    ListDigest called_last;

    ListTexts remembered;  ///< From restore(), until the first event adds them to `kept`.
    ListCache kept;
    AnswerLimit answer_limit;
    std::string own_text;
    ListDigest own_digest;

    void meet(const std::shared_ptr<const swim::Profile>& profile, const Announcement& announced);
    void forget(const std::string& name);
    void announce(const std::string& name, Peer& peer);
    void unannounce(const std::string& name, const ListDigest& digest);
    void erase_want(const ListDigest& digest);
    void set_ask_at(const ListDigest& digest, Want& want, Instant at);

    void ask_what_is_due();
    void ask(const ListDigest& digest, Want& want);
    [[nodiscard]] std::string choose_whom(const Want& want);
    void plan_call();
    void call();

    void handle(const Question& question);
    [[nodiscard]] bool answer(const Question& question);
    void handle(const Call& call);
    void handle(const Answer& answer);
    void answer_calls();
    void send_list(const std::string& asker, const ListDigest& digest, std::string_view text);
};

void Exchange::State::meet(const std::shared_ptr<const swim::Profile>& profile,
                           const Announcement& announced) {
    Peer& peer = peers[profile->name];
    peer.profile = profile;
    peer.role = announced.role;
    if (peer.role == Role::LoadBalancer) {
        balancers.insert(profile->name);
        for (const Question& held : answer_limit.take_held(latest, profile->name))
            (void)answer(held);
    } else {
        balancers.erase(profile->name);
    }
    std::optional<ListDigest> announces;
    if (config.role == Role::LoadBalancer && announced.rest) announces = announced.rest->digest;
    if (announces == peer.announces) return;
    if (peer.announces) unannounce(profile->name, *peer.announces);
    peer.announces = announces;
    if (announces) announce(profile->name, peer);
}

void Exchange::State::forget(const std::string& name) {
    const auto found = peers.find(name);
    if (found == peers.end()) return;
    if (found->second.announces) unannounce(name, *found->second.announces);
    balancers.erase(name);
    peers.erase(found);
}

void Exchange::State::announce(const std::string& name, Peer& peer) {
    const ListDigest& digest = *peer.announces;
    if (const CachedList* list = kept.find(digest)) {
        kept.use(digest);
        actions.add(ListLearned{name, digest, list->text, list->source});
        return;
    }
    const auto [place, is_new] = wants.try_emplace(digest);
    Want& want = place->second;
    want.announcers.insert(name);
    // The new announcer may have a list that the others did not send.
    Instant at = std::max(latest, peer.may_ask_at);
    const auto under_way = std::ranges::find(asked, digest, &Asked::first);
    if (under_way != asked.end()) at = std::max(at, under_way->second);
    if (is_new || at < want.ask_at) set_ask_at(digest, want, at);
    if (is_new) plan_call();
}

void Exchange::State::unannounce(const std::string& name, const ListDigest& digest) {
    const auto found = wants.find(digest);
    if (found == wants.end()) return kept.release(latest, digest);
    found->second.announcers.erase(name);
    if (found->second.announcers.empty()) erase_want(digest);
}

void Exchange::State::erase_want(const ListDigest& digest) {
    const auto found = wants.find(digest);
    agenda.erase({found->second.ask_at, digest});
    wants.erase(found);
    std::erase_if(asked, [&](const auto& entry) { return entry.first == digest; });
}

void Exchange::State::set_ask_at(const ListDigest& digest, Want& want, Instant at) {
    agenda.erase({want.ask_at, digest});
    want.ask_at = at;
    agenda.emplace(at, digest);
}

void Exchange::State::ask_what_is_due() {
    std::erase_if(asked, [this](const auto& entry) { return latest >= entry.second; });
    while (asked.size() < config.asked_max && !agenda.empty() && agenda.begin()->first <= latest) {
        const ListDigest digest = agenda.begin()->second;
        ask(digest, wants.at(digest));
    }
}

void Exchange::State::ask(const ListDigest& digest, Want& want) {
    if (want.attempts == want.tell_at) {
        want.tell_at *= 2;
        const std::string& first = *want.announcers.begin();
        actions.add(ListMissing{first, want.attempts, want.reason});
    }
    const std::string whom = choose_whom(want);
    Instant& may_ask_at = peers.at(whom).may_ask_at;
    const Instant earliest = latest - (questions_in_burst - 1) * config.retry_min;
    may_ask_at = std::clamp(may_ask_at, earliest, latest) + config.retry_min;
    actions.add(SendMessage{whom, encode_exchange(Question{config.self, digest})});
    ++stats.questions_sent;
    const Duration wait = Backoff{config.retry_min, config.retry_max}.doubled(want.attempts / 2);
    ++want.attempts;
    set_ask_at(digest, want, latest + with_jitter(wait, random));
    std::erase_if(asked, [&](const auto& entry) { return entry.first == digest; });
    asked.emplace_back(digest, latest + config.answer_wait);
    want.to_call = true;
    plan_call();
}

void Exchange::State::plan_call() {
    if (call_at == never) call_at = std::max(latest + config.broadcast_delay, may_call_at);
}

/// Announcers and balancers take turns, since either may be out of reach.
std::string Exchange::State::choose_whom(const Want& want) {
    const bool hearsay = want.attempts % 2 != 0 && !balancers.empty();
    const std::set<std::string>& names = hearsay ? balancers : want.announcers;
    const std::size_t index = hearsay ? turn++ : random.below(names.size());
    return *std::next(names.begin(), static_cast<std::ptrdiff_t>(index % names.size()));
}

void Exchange::State::call() {
    call_at = never;
    std::vector<ListDigest> open;
    for (const auto& [digest, want] : wants) {
        if (want.to_call) open.push_back(digest);
    }
    if (open.empty()) return;
    // The first broadcast may ask for all lists. Later ones name some lists in turns, so that
    // members do not send the same lists again and again.
    const bool for_all = open.size() > call_digests_max && !std::exchange(called_for_all, true);
    Call call{config.self, {}};
    if (!for_all) {
        std::ranges::rotate(open, std::ranges::upper_bound(open, called_last));
        open.resize(std::min(open.size(), call_digests_max));
        called_last = open.back();
        call.digests = open;
    }
    for (const ListDigest& digest : open) wants.at(digest).to_call = false;
    actions.add(BroadcastMessage{encode_exchange(call)});
    ++stats.broadcasts_sent;
    may_call_at = latest + config.broadcast_pause;
    if (std::ranges::any_of(wants, [](const auto& each) { return each.second.to_call; })) {
        plan_call();
    }
}

void Exchange::State::handle(const Question& question) {
    ++stats.questions_received;
    if (answer(question)) return;
    ++stats.ignored;
    if (!peers.contains(question.asker)) answer_limit.hold(latest, question);
}

bool Exchange::State::answer(const Question& question) {
    const auto& [asker, digest] = question;
    const bool is_own = !own_text.empty() && digest == own_digest;
    const CachedList* list = is_own ? nullptr : kept.find(digest);
    if (!balancers.contains(asker) || (!is_own && list == nullptr)) return false;
    const std::string_view text = is_own ? own_text : *list->text;
    if (!answer_limit.may_answer(latest, asker, digest, text.size(), config.answer_pause))
        return false;
    send_list(asker, digest, text);
    return true;
}

/// Answers with our own list only. If balancers answered too, the asker would get many copies.
void Exchange::State::handle(const Call& call) {
    ++stats.questions_received;
    const bool is_meant = !own_text.empty() && (call.digests.empty() ||
                                                std::ranges::count(call.digests, own_digest) > 0);
    if (!is_meant || !balancers.contains(call.asker) || !answer_limit.plan(latest, call.asker)) {
        ++stats.ignored;
    }
}

void Exchange::State::answer_calls() {
    for (const std::string& asker : answer_limit.take_due(latest)) {
        if (own_text.empty() || !balancers.contains(asker)) continue;
        // An asker that also asked directly already has the list.
        if (answer_limit.may_answer(latest, asker, own_digest, own_text.size(),
                                    config.broadcast_pause)) {
            send_list(asker, own_digest, own_text);
        }
    }
}

void Exchange::State::send_list(const std::string& asker, const ListDigest& digest,
                                std::string_view text) {
    actions.add(SendMessage{asker, encode_exchange(Answer{digest, config.self, text})});
    ++stats.answers_sent;
}

void Exchange::State::handle(const Answer& answer) {
    const auto found = wants.find(answer.digest);
    if (found == wants.end() || digest_of(answer.text) != answer.digest) {
        ++stats.ignored;
        return;
    }
    Want& want = found->second;
    auto text = std::make_shared<const std::string>(answer.text);
    if (!kept.add(latest, answer.digest, std::move(text), answer.source)) {
        ++stats.ignored;
        want.reason = "its " + std::to_string(answer.text.size()) +
                      " bytes would exceed the limit of " + std::to_string(config.kept_bytes_max) +
                      " bytes for all application lists together";
        set_ask_at(answer.digest, want, latest + config.retry_max);
        return;
    }
    ++stats.lists_learned;
    const CachedList& list = *kept.find(answer.digest);
    for (const std::string& name : want.announcers) {
        kept.use(answer.digest);
        actions.add(ListLearned{name, answer.digest, list.text, list.source});
    }
    erase_want(ListDigest(answer.digest));
}

Exchange::Exchange(Instant now, ExchangeConfig config, std::uint64_t seed)
    : state_(std::make_unique<State>(now, std::move(config), seed)) {}

Exchange::~Exchange() = default;

void Exchange::set_own_list(Instant now, std::string list_text) {
    SCRIMP_ASSERT(list_text.size() <= list_bytes_max);
    advance(state_->latest, now);
    state_->own_digest = digest_of(list_text);
    state_->own_text = std::move(list_text);
}

void Exchange::restore(Instant now, const std::vector<SnapshotMember>& members) {
    advance(state_->latest, now);
    state_->remembered = lists_of(members);
}

void Exchange::handle_event(Instant now, const swim::MemberEvent& event) {
    State& state = *state_;
    advance(state.latest, now);
    SCRIMP_ASSERT(event.member.profile != nullptr);
    const std::shared_ptr<const swim::Profile>& profile = event.member.profile;
    SCRIMP_ASSERT(profile->name != state.config.self);
    for (const auto& [digest, text] : std::exchange(state.remembered, {})) {
        // If there is no room for a list, it is asked for when a member announces it.
        (void)state.kept.add(now, digest, text, std::string(source_memory));
    }
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed) {
        return state.forget(profile->name);
    }
    const auto known = state.peers.find(profile->name);
    if (known != state.peers.end() && known->second.profile->metadata == profile->metadata) return;
    state.meet(profile, decode_metadata(profile->metadata).value_or(Announcement{}));
}

void Exchange::handle_message(Instant now, ByteView payload) {
    State& state = *state_;
    advance(state.latest, now);
    const std::optional<ExchangeMessage> message = decode_exchange(payload);
    if (!message) {
        ++state.stats.ignored;
        return;
    }
    std::visit([&state](const auto& each) { state.handle(each); }, *message);
}

void Exchange::handle_deadline(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    state.kept.handle_deadline(now);
    state.ask_what_is_due();
    if (now >= state.call_at) state.call();
    state.answer_calls();
}

std::optional<ExchangeAction> Exchange::poll_action() {
    return state_->actions.take();
}

Instant Exchange::next_deadline() const {
    const State& state = *state_;
    Instant ask_at = state.agenda.empty() ? never : state.agenda.begin()->first;
    if (state.asked.size() >= state.config.asked_max) {
        Instant free_at = never;
        for (const auto& [digest, until] : state.asked) free_at = std::min(free_at, until);
        ask_at = std::max(ask_at, free_at);
    }
    return std::min(
        {ask_at, state.call_at, state.kept.next_deadline(), state.answer_limit.next_deadline()});
}

std::shared_ptr<const std::string> Exchange::list_of(const std::string& member) const {
    const auto peer = state_->peers.find(member);
    if (peer == state_->peers.end() || !peer->second.announces) return nullptr;
    const CachedList* list = state_->kept.find(*peer->second.announces);
    return list == nullptr ? nullptr : list->text;
}

std::size_t Exchange::missing() const {
    return state_->wants.size();
}

const ExchangeStats& Exchange::stats() const {
    return state_->stats;
}

}  // namespace scrimp::service
