// What is quicker than memberlist:
// - the patience follows the round trips that were measured (Config::probe_timeout_min). Where two
//   fit into memberlist's, a second ping goes before others are asked: it makes good for one lost
//   packet at a tenth of the bytes. What is left of the time is not waited for;
// - a packet that the target's own host refuses widens the probe at once, and begins one if none
//   was under way. Such a refusal can be forged, so it hurries us and proves nothing;
// - if the host refuses the stream too, nobody listens where a member must. The probe then ends as
//   soon as every other asked has said that it got no answer either, and the suspicion has a short
//   time of its own (Config::suspicion_after_refusal).
// What is more patient: a target whose host took our stream, but which did not answer, is slow or
// stopped, not gone. It is suspected, but that is no confirmation of what others say.
//
// Beside the probe of the round there are checks, out of turn: of members whose host refused a
// packet, and of those whom others suspect (suspicion_check.h); the latter ask nobody else, since
// the others look for themselves.
//
// Pings name no sender, which saves a third of all that an idle cluster sends. memberlist with
// RequireNodeNames answers nobody without a name, so a member that has never answered is told ours.
#include "swim/prober.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "swim/config.h"
#include "swim/roster.h"

namespace scrimp::swim {
namespace {

/// Protocol versions from which a peer answers a ping by stream, and sends nacks (config.go).
constexpr std::uint8_t stream_ping_version = 3;
constexpr std::uint8_t nack_version = 4;

/// Checks under way at once. Whoever is left out when a rack dies is seen by the others.
constexpr std::size_t checks_max = 32;

/// Between two checks for refused packets: whoever forges refusals makes us send ten more pings a
/// second, no more; and ten dead members a second are found as quickly as their packets come back.
constexpr Duration refused_check_interval = std::chrono::milliseconds{100};

/// Without an address the answer goes to where the ping came from.
wire::Ping ping_for(const Member& target, std::uint32_t question, const std::string& self) {
    return {question, target.profile->name, {{}, 0, target.wants_name ? self : std::string()}};
}

}  // namespace

Prober::Prober(Instant now, Context& body, Membership& membership, PacketSender& sender,
               Streams& streams)
    : body_(body),
      membership_(membership),
      sender_(sender),
      streams_(streams),
      next_round_(now + body.random.below(body.config.probe_interval)) {}

wire::Source Prober::own_source() const {
    const Profile& self = *body_.roster.self().profile;
    return {address_of(self), self.endpoint.port, self.name};
}

bool Prober::in_round() const {
    return std::any_of(probes_.begin(), probes_.end(), [](const Probe& p) { return p.in_turn; });
}

Prober::Probe* Prober::find(std::uint32_t question) {
    const auto found = std::find_if(probes_.begin(), probes_.end(),
                                    [&](const Probe& p) { return p.question == question; });
    return found == probes_.end() ? nullptr : &*found;
}

bool Prober::is_probed(const Endpoint& target) const {
    return std::any_of(probes_.begin(), probes_.end(),
                       [&](const Probe& p) { return p.target->endpoint == target; });
}

Instant Prober::next_deadline() const {
    Instant next = in_round() ? never : next_round_;
    for (const Probe& probe : probes_) next = std::min({next, probe.widens_at, probe.ends_at});
    return next;
}

void Prober::handle_deadline(Instant now) {
    // Whatever happens to one probe may end it, and moves those behind it.
    std::vector<std::uint32_t> due;
    for (const Probe& probe : probes_) {
        if (now >= std::min(probe.widens_at, probe.ends_at)) due.push_back(probe.question);
    }
    for (const std::uint32_t question : due) {
        Probe* probe = find(question);
        if (probe != nullptr && now >= probe->widens_at) try_more(now, *probe);
        probe = find(question);
        if (probe != nullptr && now >= probe->ends_at) fail(now, *probe);
    }
    if (in_round() || now < next_round_) return;
    // Rounds that a long probe ran over are not made up for.
    const Duration interval = body_.config.probe_interval;
    next_round_ += interval * ((now - next_round_) / interval + 1);
    start_round(now);
}

void Prober::shift(Duration stall) {
    for (Probe& probe : probes_) {
        probe.asked_at += stall;
        if (probe.widens_at != never) probe.widens_at += stall;
        probe.ends_at += stall;
    }
    if (next_round_ != never) next_round_ += stall;
}

void Prober::start_round(Instant now) {
    const Member* target =
        body_.roster.next_in_walk(now, body_.config.gossip_to_the_dead, body_.random);
    if (target == nullptr || is_probed(target->profile->endpoint)) return;
    start(now, *target, true, false);
}

void Prober::check(Instant now, const Member& target) {
    if (is_probed(target.profile->endpoint) || probes_.size() >= checks_max) return;
    start(now, target, false, !body_.hubs.is_behind(target));
}

Prober::Probe& Prober::start(Instant now, const Member& target, bool in_turn, bool alone) {
    ++body_.stats.probes_started;
    const Config& config = body_.config;
    const Duration patience =
        body_.round_trips.patience(config.probe_timeout_min, config.probe_timeout);
    // With the second try, where there is one, the others have as long as in a patient probe.
    const int tries = 2 * patience < config.probe_timeout ? 2 : 1;
    const Duration others = std::max(config.probe_interval - config.probe_timeout, patience);
    const Duration whole = std::min(config.probe_interval, tries * patience + others);
    const Instant ends_at = now + body_.health.scaled(whole);
    const std::uint32_t question = ++body_.last_question;
    probes_.push_back({target.profile, target.incarnation, question, in_turn, alone, now,
                       std::min(now + patience, ends_at), ends_at, tries - 1, patience});
    ping(target, question, in_turn && !body_.hubs.is_behind(target));
    ask_hubs_at_once(probes_.back());
    return probes_.back();
}

void Prober::ping(const Member& target, std::uint32_t question, bool with_news) {
    const std::string& name = target.profile->name;
    const std::string& self = body_.roster.self().profile->name;
    const wire::Ping ping = ping_for(target, question, self);
    if (target.state == State::Alive || !body_.config.tells_suspects) {
        if (with_news) {
            sender_.send(target.profile->endpoint, ping);
        } else {
            sender_.send_alone(target.profile->endpoint, ping);
        }
    } else {
        sender_.send_to_member(target, {ping, wire::Suspect{target.incarnation, name, self}});
    }
}

/// Whether `target` is told our name from now on, and was not before.
bool Prober::introduce(Member* target) {
    if (target == nullptr || target->wants_name || target->round_trip_steps != 0) return false;
    target->wants_name = true;
    return true;
}

void Prober::try_more(Instant now, Probe& probe) {
    Member* const target = body_.roster.find(probe.target->name);
    body_.report_doubt(probe.target->name);
    const bool is_introduced = introduce(target);
    if (probe.tries_left > 0 && target != nullptr) {
        --probe.tries_left;
        probe.asked_again = true;
        probe.widens_at = std::min(now + probe.patience, probe.ends_at);
        ping(*target, probe.question, false);
        ask_hubs_at_once(probe);
        return;
    }
    if (is_introduced) {
        probe.asked_again = true;
        ping(*target, probe.question, false);
    }
    widen(now, probe);
}

void Prober::widen(Instant now, Probe& probe) {
    probe.widens_at = never;
    if (!probe.alone) ask_others(probe);
    dial(now, probe);
}

void Prober::ask_others(Probe& probe) {
    const Profile& target = *probe.target;
    const auto can_help = [&](const Member& member) {
        return member.state == State::Alive && member.profile->name != target.name;
    };
    const auto count = static_cast<std::size_t>(body_.config.indirect_probes);
    std::vector<const Member*> hubs;
    if (count > 0) hubs = body_.hubs.pick(body_.random, body_.roster.find(target.name));
    for (const Member* peer : body_.hubs.pick_after(hubs, count, body_.random, can_help)) {
        ++probe.relays;
        if (ask(*peer, probe)) ++probe.nacks_expected;
    }
}

/// Each ping to a member behind the hubs also goes through them, so that a lost packet is repeated.
void Prober::ask_hubs_at_once(const Probe& probe) {
    const Member* const target = body_.roster.find(probe.target->name);
    if (target == nullptr || !body_.hubs.is_behind(*target)) return;
    for (const Member* hub : body_.hubs.pick(body_.random)) ask(*hub, probe);
}

bool Prober::ask(const Member& relay, const Probe& probe) {
    const Profile& target = *probe.target;
    const bool nack = relay.profile->versions[1] >= nack_version;
    sender_.send(relay.profile->endpoint,
                 wire::IndirectPing{probe.question, address_of(target), target.endpoint.port,
                                    target.name, nack, own_source()});
    return nack;
}

void Prober::dial(Instant now, Probe& probe) {
    const Profile& target = *probe.target;
    if (target.versions[1] < stream_ping_version || !streams_.may_dial()) return;
    if (now >= probe.ends_at) return;
    probe.stream = streams_.dial(now, target.endpoint, Purpose::Ping,
                                 wire::Ping{probe.question, target.name, {}}, probe.ends_at);
}

void Prober::handle_ack(Instant now, const Endpoint& from, std::uint32_t question) {
    Probe* probe = find(question);
    if (probe == nullptr) return;
    // Not if another has asked for us: the way between us two may be blocked all the same.
    const bool is_direct = from.ip == probe->target->endpoint.ip;
    if (is_direct) blocked_.note_packet(probe->target->name);
    body_.hubs.note_ack(*probe->target, from);
    note(now, *probe, is_direct ? Probed::ByPacket : Probed::Indirectly);
    succeed(now, *probe);
}

void Prober::handle_nack(Instant now, std::uint32_t question) {
    Probe* probe = find(question);
    if (probe == nullptr) return;
    // A peer that nacks twice, or was not asked, must not make us look better than we are.
    probe->nacks_received = std::min(probe->nacks_received + 1, probe->nacks_expected);
    finish_refused(now, *probe);
}

void Prober::handle_packet_refused(Instant now, const Endpoint& to) {
    const auto running = std::find_if(probes_.begin(), probes_.end(),
                                      [&](const Probe& p) { return p.target->endpoint == to; });
    if (running != probes_.end()) {
        running->packet_refused = true;
        if (running->widens_at != never) {
            body_.report_doubt(running->target->name);
            widen(now, *running);
        }
        return;
    }
    if (now < next_refused_check_ || probes_.size() >= checks_max) return;
    const auto members = body_.roster.members();
    const auto there = std::find_if(members.begin(), members.end(), [&](const Member& member) {
        return member.profile->endpoint == to && !is_gone(member.state);
    });
    if (there == members.end() || body_.roster.is_self(*there)) return;
    next_refused_check_ = now + refused_check_interval;
    start(now, *there, false, false);
}

void Prober::handle_outcome(Instant now, const StreamOutcome& outcome) {
    const auto probe = std::find_if(probes_.begin(), probes_.end(),
                                    [&](const Probe& p) { return p.stream == outcome.stream; });
    if (probe == probes_.end()) return;
    probe->stream.reset();
    if (const auto* message = std::get_if<wire::StreamMessage>(&outcome.result)) {
        const auto* ack = std::get_if<wire::Ack>(message);
        if (ack == nullptr || ack->seq_no != probe->question) return;
        const Member* member = body_.roster.find(probe->target->name);
        if (member != nullptr && blocked_.note_stream_only(probe->target->name, now)) {
            body_.actions.add(PacketsBlocked{*member});
        }
        note(now, *probe, Probed::Indirectly);
        succeed(now, *probe);
        return;
    }
    const auto& failure = std::get<StreamFailure>(outcome.result);
    probe->stream_refused = failure.end == StreamEnd::Refused;
    probe->stream_silent = failure.was_silent;
    finish_refused(now, *probe);
}

/// Refused ourselves, and nobody asked is left who could still bring an ack: nothing to wait for.
void Prober::finish_refused(Instant now, Probe& probe) {
    if (!probe.stream_refused) return;
    if (probe.alone) {
        // It may be us alone whom that host refuses.
        probe.alone = false;
        ask_others(probe);
    }
    if (probe.nacks_received == probe.relays) fail(now, probe);
}

void Prober::succeed(Instant now, const Probe& probe) {
    // Not where we stood still meanwhile: the question then counts as asked later than it was.
    if (now >= probe.asked_at) body_.round_trips.add(now - probe.asked_at);
    if (probe.in_turn) body_.health.apply(-1);
    end(probe);
}

void Prober::note(Instant now, const Probe& probe, Probed how) {
    Member* const member = body_.roster.find(probe.target->name);
    if (member == nullptr) return;
    member->probed = how;
    if (how != Probed::ByPacket || probe.asked_again || now < probe.asked_at) return;
    const auto steps = (now - probe.asked_at) / Member::round_trip_step;
    constexpr std::uint16_t most = Member::round_trip_steps_max;
    member->round_trip_steps =
        static_cast<std::uint16_t>(std::clamp<std::int64_t>(steps, 1, most)) & most;
}

/// Without a nack it may be our own line that is down, and a hub would take our word for the death
/// of a member behind it. memberlist's nacks come too late for us, so a second failure counts while
/// a hub answers. Hubs themselves accuse, and are accused, as all members are.
bool Prober::is_inconclusive(const Probe& failed) const {
    const Hubs& hubs = body_.hubs;
    const Member* const target = body_.roster.find(failed.target->name);
    if (target == nullptr || is_gone(target->state) || !hubs.is_behind(*target)) return false;
    if (failed.nacks_received > 0) return false;
    if (hubs.contains(*target) || hubs.contains_self()) return false;
    return target->probed != Probed::Unanswered || !hubs.any_answers();
}

void Prober::fail(Instant now, const Probe& probe) {
    ++body_.stats.probes_failed;
    if (is_inconclusive(probe)) {
        body_.hubs.note_behind(probe.target->name);
        note(now, probe, Probed::Unanswered);
        end(probe);
        for (const Member* hub : body_.hubs.pick(body_.random)) check(now, *hub);
        return;
    }
    note(now, probe, Probed::Unanswered);
    const Probe failed = probe;
    const bool is_stalled = body_.config.confirms_eagerly && failed.stream_silent;
    end(probe);
    if (failed.in_turn && failed.nacks_expected > 0) {
        body_.health.apply(failed.nacks_expected - failed.nacks_received);
    } else if (failed.in_turn && !failed.stream_refused) {
        // With nobody to tell whether it is we who are deaf; a refusal shows that we are not.
        body_.health.apply(+1);
    }
    membership_.suspect_unanswered(now, failed.target->name, failed.incarnation,
                                   is_stalled ? Silence::Stalled : Silence::Complete);
    // Whoever asks no others cannot know that it is not refused alone.
    if (failed.stream_refused && body_.config.indirect_probes > 0 &&
        failed.nacks_received == failed.relays) {
        hasten(now, failed);
    }
}

void Prober::hasten(Instant now, const Probe& failed) {
    const std::string& name = failed.target->name;
    const Member* accused = body_.roster.find(name);
    if (accused == nullptr || accused->state != State::Suspect ||
        accused->incarnation != failed.incarnation) {
        return;
    }
    const Config& config = body_.config;
    membership_.hasten_suspicion(now, name,
                                 failed.packet_refused ? config.suspicion_after_two_refusals
                                                       : config.suspicion_after_refusal);
    // It may have restarted this very moment, and must hear of it while it can still refute.
    const std::string& self = body_.roster.self().profile->name;
    sender_.send_to_member(*accused, {wire::Suspect{accused->incarnation, name, self}});
}

void Prober::end(const Probe& probe) {
    if (probe.stream) streams_.close(*probe.stream);
    probes_.erase(probes_.begin() + (&probe - probes_.data()));
}

void Prober::stop() {
    while (!probes_.empty()) end(probes_.back());
    next_round_ = never;
}

namespace {

/// In one step as many look as are likely to be enough. Long enough for a confirmation to come
/// round first, and for two steps and a probe within the shortest suspicion.
constexpr Duration look_step = std::chrono::milliseconds{300};
constexpr int lookers_per_confirmation = 2;

/// Between two questions to a suspect: several fit into the shortest suspicion.
constexpr Duration call_interval = std::chrono::milliseconds{400};

}  // namespace

const Member* SuspicionCheck::find_suspect(const std::string& name) const {
    const Member* member = body_.roster.find(name);
    return member != nullptr && member->state == State::Suspect ? member : nullptr;
}

void SuspicionCheck::handle_suspicions(Instant now) {
    for (const Suspected& suspected : membership_.take_suspected()) {
        const Member* const suspect = find_suspect(suspected.name);
        if (!body_.config.confirms_eagerly || suspect == nullptr) continue;
        if (suspected.by_us) {
            looks_.cancel(suspected.name);
            calls_.set(suspected.name, now + call_interval);
        } else {
            plan_look(now, suspected.name);
            if (needs_hub(*suspect)) calls_.set(suspected.name, now + call_interval);
            if (body_.hubs.contains_self()) calls_.set(suspected.name, now);
        }
    }
}

/// Whether the suspect's refutation may reach us only through a hub.
bool SuspicionCheck::needs_hub(const Member& suspect) const {
    return body_.hubs.is_spoke() || body_.hubs.is_behind(suspect);
}

void SuspicionCheck::plan_look(Instant now, const std::string& name) {
    const int wanted = membership_.confirmations_awaited(name);
    if (wanted == 0) return;
    const Config& config = body_.config;
    const std::size_t living = body_.roster.alive_count();
    const double others = static_cast<double>(std::max<std::size_t>(living, 2) - 2);
    const double step = body_.random.unit() * others / (lookers_per_confirmation * wanted);
    const auto wait = std::chrono::duration_cast<Duration>(step * look_step);
    // Later than this it would no longer shorten anything.
    const Duration shortest =
        suspicion_timeout(config.suspicion_mult, body_.roster.size(), config.probe_interval);
    if (wait < shortest) looks_.set(name, now + wait);
}

void SuspicionCheck::handle_deadline(Instant now) {
    while (const std::optional<std::string> name = looks_.take_due(now)) {
        const Member* suspect = find_suspect(*name);
        if (suspect == nullptr || membership_.confirmations_awaited(*name) == 0) continue;
        prober_.check(now, *suspect);
    }
    while (const std::optional<std::string> name = calls_.take_due(now)) {
        const Member* suspect = find_suspect(*name);
        if (suspect == nullptr) continue;
        call(*suspect);
        if (needs_hub(*suspect)) push_pull_.sync_with_hub(now);
        calls_.set(*name, now + call_interval);
    }
}

/// Nobody waits for the ack: what counts is the refutation, which comes with it.
void SuspicionCheck::call(const Member& suspect) {
    const std::string& self = body_.roster.self().profile->name;
    const std::string& name = suspect.profile->name;
    const wire::Ping ping = ping_for(suspect, ++body_.last_question, self);
    sender_.send_to_member(suspect, {ping, wire::Suspect{suspect.incarnation, name, self}});
}

void SuspicionCheck::shift(Duration stall) {
    looks_.shift(stall);
    calls_.shift(stall);
}

void SuspicionCheck::stop() {
    looks_ = {};
    calls_ = {};
}

namespace {

/// A large cluster in trouble asks one member for a handful at once; more than this is abuse.
constexpr std::size_t indirect_pings_max = 1024;

/// A hub that has relayed an ack within so many probe intervals probably has spokes. They ask for
/// every member in turn, so only a ping without an answer is a reason for Doubted.
constexpr int routine_intervals = 5;

/// memberlist waits for the whole timeout, so its nack arrives as the asker stops listening;
/// Lifeguard says 80 %, which leaves time for the way back.
constexpr Duration nack_after(Duration probe_timeout) {
    return probe_timeout * 8 / 10;
}

}  // namespace

Endpoint answer_address(const wire::Source& source, const Endpoint& from,
                        std::span<const Network> allowed) {
    if (source.address.empty() || source.port == 0) return from;
    const auto named = endpoint_from_bytes(source.address, source.port);
    return named && !named->is_unspecified() && is_allowed(*named, allowed) ? *named : from;
}

void IndirectPings::handle_request(Instant now, const Endpoint& from,
                                   const wire::IndirectPing& request) {
    if (!request.target || request.port == 0 || relayed_.size() >= indirect_pings_max ||
        request.node.size() > name_bytes_max) {
        ++body_.stats.requests_refused;
        return;
    }
    const std::vector<Network>& allowed = body_.networks();
    const auto target = endpoint_from_bytes(*request.target, request.port);
    if (!target || target->is_unspecified() || !is_allowed(*target, allowed)) {
        ++body_.stats.requests_refused;
        return;
    }
    const bool is_routine = now < routine_until_;
    const RelayedPing relayed{*target,
                              answer_address(request.source, from, allowed),
                              request.seq_no,
                              request.nack,
                              now + body_.config.probe_timeout,
                              is_routine ? request.node : ""};
    const std::uint32_t question = ++body_.last_question;
    relayed_.insert_or_assign(question, relayed);
    deadlines_.set(question,
                   request.nack ? now + nack_after(body_.config.probe_timeout) : relayed.ends_at);
    const std::string& self = body_.roster.self().profile->name;
    sender_.send_alone(*target, wire::Ping{question, request.node, {{}, 0, self}});
    if (!is_routine) body_.report_doubt(request.node);
}

void IndirectPings::handle_ack(Instant now, std::uint32_t question) {
    const auto relayed = relayed_.find(question);
    if (relayed == relayed_.end()) return;
    if (body_.hubs.contains_self()) {
        routine_until_ = now + routine_intervals * body_.config.probe_interval;
    }
    sender_.send(relayed->second.asked_by, wire::Ack{relayed->second.asked_question, std::nullopt});
    deadlines_.cancel(question);
    relayed_.erase(relayed);
}

void IndirectPings::nack(RelayedPing& relayed) {
    if (!relayed.doubted.empty()) body_.report_doubt(std::exchange(relayed.doubted, {}));
    if (!relayed.wants_nack) return;
    relayed.wants_nack = false;
    sender_.send(relayed.asked_by, wire::Nack{relayed.asked_question});
}

void IndirectPings::handle_packet_refused(const Endpoint& to) {
    for (auto& [question, relayed] : relayed_) {
        if (relayed.target == to) nack(relayed);
    }
}

void IndirectPings::handle_deadline(Instant now) {
    while (const std::optional<std::uint32_t> question = deadlines_.take_due(now)) {
        const auto found = relayed_.find(*question);
        RelayedPing& relayed = found->second;
        nack(relayed);
        // A late ack is still worth passing on until the asker's own patience is over.
        if (relayed.ends_at > now) {
            deadlines_.set(*question, relayed.ends_at);
        } else {
            relayed_.erase(found);
        }
    }
}

void IndirectPings::shift(Duration stall) {
    for (auto& [question, relayed] : relayed_) relayed.ends_at += stall;
    deadlines_.shift(stall);
}

void NameCheck::ask(Instant now, const std::string& name, const Endpoint& endpoint) {
    for (auto& [stream, earlier] : asked_) {
        if (earlier.name == name && earlier.endpoint == endpoint) earlier.is_superseded = true;
    }
    if (asked_.size() >= at_once_max) {
        waiting_.emplace(name, endpoint);
        return;
    }
    if (!streams_.may_dial() || name.size() > name_bytes_max) {
        return answer({name, endpoint}, std::nullopt);
    }
    const std::uint32_t number = ++body_.last_question;
    const StreamId stream =
        streams_.dial(now, endpoint, Purpose::Name, wire::Ping{number, name, {}},
                      now + body_.config.stream_timeout);
    asked_.emplace(stream, Question{number, name, endpoint});
}

void NameCheck::handle_ping(std::uint32_t number) {
    for (auto& [stream, question] : asked_) {
        question.is_ours = question.is_ours || question.number == number;
    }
}

void NameCheck::handle_outcome(Instant now, const StreamOutcome& outcome) {
    const auto found = asked_.find(outcome.stream);
    if (found == asked_.end()) return;
    const Question question = std::move(found->second);
    asked_.erase(found);
    std::optional<bool> is_there;
    if (const auto* message = std::get_if<wire::StreamMessage>(&outcome.result)) {
        const auto* ack = std::get_if<wire::Ack>(message);
        if (ack != nullptr && ack->seq_no == question.number) {
            is_there = !question.is_ours;
        }
    } else {
        const StreamEnd end = std::get<StreamFailure>(outcome.result).end;
        if (end == StreamEnd::Closed || end == StreamEnd::Refused) is_there = false;
    }
    if (!question.is_superseded) answer({question.name, outcome.peer}, is_there);
    ask_next(now);
}

void NameCheck::answer(const Place& place, std::optional<bool> is_there) {
    const auto& [name, endpoint] = place;
    const Member* const member = body_.roster.find(name);
    const bool is_probed =
        member != nullptr && member->profile->endpoint == endpoint &&
        (member->probed == Probed::ByPacket || member->probed == Probed::Indirectly);
    body_.actions.add(NameAnswered{name, endpoint, is_there, is_probed});
}

void NameCheck::ask_next(Instant now) {
    while (!waiting_.empty() && asked_.size() < at_once_max) {
        auto next = waiting_.upper_bound(last_);
        if (next == waiting_.end()) next = waiting_.begin();
        last_ = *next;
        waiting_.erase(next);
        ask(now, last_.first, last_.second);
    }
}

}  // namespace scrimp::swim
