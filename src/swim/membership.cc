#include "swim/membership.h"

#include <algorithm>
#include <cmath>

#include "base/assert.h"
#include "base/strings.h"
#include "swim/config.h"
#include "swim/roster.h"

namespace scrimp::swim {

Duration suspicion_patience(int confirmed, int wanted, Duration min, Duration max) {
    if (wanted < 1) return min;
    using Seconds = std::chrono::duration<double>;
    const double fraction = std::log(confirmed + 1.0) / std::log(wanted + 1.0);
    const Seconds raw = Seconds(max) - fraction * (Seconds(max) - Seconds(min));
    const std::chrono::milliseconds cut(static_cast<std::int64_t>(std::floor(raw.count() * 1000)));
    return std::max<Duration>(min, cut);
}

Suspicion::Suspicion(Instant now, std::optional<std::string> from, int wanted, Duration min,
                     Duration max)
    : started_at_(now), wanted_(wanted), min_(min), max_(max) {
    if (from) accusers_.push_back(std::move(*from));
}

bool Suspicion::awaits(std::string_view from) const {
    return static_cast<int>(accusers_.size()) <= wanted_ &&
           std::find(accusers_.begin(), accusers_.end(), from) == accusers_.end();
}

bool Suspicion::confirm(std::string_view from) {
    if (!awaits(from)) return false;
    accusers_.emplace_back(from);
    return true;
}

void Suspicion::end_by(Instant latest) {
    latest_ = std::min(latest_, latest);
}

void Suspicion::shift(Duration stall) {
    started_at_ += stall;
    if (latest_ != never) latest_ += stall;
}

Instant Suspicion::deadline() const {
    const int confirmed = std::max(0, static_cast<int>(accusers_.size()) - 1);
    return std::min(latest_, started_at_ + suspicion_patience(confirmed, wanted_, min_, max_));
}

namespace {

/// Claims to held names kept at once, and how long one is good: a few times the longest suspicion.
constexpr std::size_t claims_max = 64;
constexpr Duration claim_age_max = std::chrono::seconds{60};
/// Two nodes of one name, or one that says what cannot be, speak several times a second; one report
/// a second says as much.
constexpr Duration report_interval = std::chrono::seconds{1};

/// No news is longer: an alive with name and metadata at their limits takes 844 bytes, a suspect or
/// a dead with two such names 556. What remains of 1400 holds the longest label and a seal.
constexpr std::size_t news_bytes_max = 1024;

/// News about forgotten members accumulates if members come and go faster than it can be sent. It
/// is dropped when the queue is longer than the member list by this many messages.
constexpr std::size_t news_surplus_max = 256;

/// Whether each understands what the other speaks. One member who does not fit fails every later
/// push/pull of whoever knows it (verify_versions), so it is kept out at the door.
bool understand_each_other(const Versions& a, const Versions& b) {
    const auto hears = [](const Versions& hearer, const Versions& speaker) {
        return speaker[2] >= hearer[0] && speaker[2] <= hearer[1] &&  //
               speaker[5] >= hearer[3] && speaker[5] <= hearer[4];
    };
    return hears(a, b) && hears(b, a);
}

bool is_possible(std::uint32_t incarnation, const std::string& node, const std::string& from) {
    return incarnation <= incarnation_max && node.size() <= name_bytes_max &&
           from.size() <= name_bytes_max;
}

/// The versions every living member understands.
struct CommonVersions {
    std::uint8_t least = 0;
    std::uint8_t most = 255;

    void narrow(std::uint8_t min, std::uint8_t max) {
        least = std::max(least, min);
        most = std::min(most, max);
    }
    [[nodiscard]] bool hold(std::uint8_t current) const {
        return current >= least && current <= most;
    }
};

std::string misfit(const std::string& name, std::string_view which, std::uint8_t current,
                   const CommonVersions& common) {
    return "member '" + name + "' speaks " + std::string(which) + " version " +
           std::to_string(current) + ", the cluster " + std::to_string(common.least) + " to " +
           std::to_string(common.most);
}

/// Zeros if there are none, as in Go; whether they are there at all makes a difference for the
/// range, which is why the caller asks.
Versions versions_of(const wire::NodeState& state) {
    Versions versions{};
    if (!state.versions || state.versions->size() != versions.size()) return versions;
    std::transform(state.versions->begin(), state.versions->end(), versions.begin(),
                   [](std::byte byte) { return std::to_integer<std::uint8_t>(byte); });
    return versions;
}

Result<void> check(const std::string& name, const Versions& versions,
                   const CommonVersions& protocol, const CommonVersions& delegate) {
    if (!protocol.hold(versions[2])) return fail(misfit(name, "protocol", versions[2], protocol));
    if (!delegate.hold(versions[5])) return fail(misfit(name, "delegate", versions[5], delegate));
    return {};
}

}  // namespace

/// Everything in it is bounded, so that no peer can fill the queue with what never fits a packet.
void Membership::spread(const std::string& name, const wire::Message& news) {
    Bytes message = wire::encode_message(news);
    SCRIMP_ASSERT(message.size() <= news_bytes_max);
    if (body_.news.size() >= body_.roster.size() + news_surplus_max) {
        body_.news.prune([this](const auto& each) { return body_.roster.find(each) == nullptr; });
    }
    body_.news.add(name, std::move(message));
}

void Membership::report(Change change, const Member& member) {
    ++body_.stats.changes[static_cast<std::size_t>(change)];
    body_.actions.add(MemberEvent{change, member});
}

void Membership::drop_suspicion(const std::string& name) {
    if (suspicions_.erase(name) > 0) timeouts_.cancel(name);
}

// ---- alive ----------------------------------------------------------------------------------

void Membership::handle_alive(Instant now, const wire::Alive& alive) {
    Result<Profile> profile = profile_of(alive);
    if (!profile) return refuse(now, alive.node, profile.error().message);
    if (!body_.admits(profile->endpoint)) {
        return refuse(
            now, alive.node,
            "is at " + profile->endpoint.ip_text() +
                (body_.config.allowed_networks.empty()
                     ? ", in another public network, and gossip is not encrypted: give all nodes a "
                       "key, or allow its network"
                     : ", outside the allowed networks"));
    }
    const Member* member = body_.roster.find(alive.node);
    if (member != nullptr && profile->versions == Versions{}) {
        profile->versions = member->profile->versions;
    }
    if (!understand_each_other(profile->versions, body_.roster.self().profile->versions)) {
        return refuse(now, alive.node, "uses incompatible protocol versions");
    }
    apply_alive(now, std::move(*profile), alive.incarnation);
}

void Membership::refuse(Instant now, const std::string& name, const std::string& reason) {
    ++body_.stats.announcements_refused;
    if (now < next_refusal_report_) return;
    next_refusal_report_ = now + report_interval;
    body_.actions.add(AnnouncementRefused{name.substr(0, name_bytes_max), reason});
}

void Membership::apply_alive(Instant now, Profile profile, std::uint32_t incarnation) {
    Member* member = body_.roster.find(profile.name);
    if (member == nullptr) {
        member = admit(now, profile, incarnation);
        if (member != nullptr) accept_alive(now, *member, std::move(profile), incarnation);
        return;
    }
    const bool is_self = body_.roster.is_self(*member);
    if (is_self && has_left()) return;
    if (member->profile->endpoint != profile.endpoint) {
        if (is_self || !may_change_address(now, *member)) {
            handle_conflict(now, *member, std::move(profile), incarnation);
            return;
        }
        // Whoever takes the name over starts counting anew, so even a lower incarnation is news.
        accept_alive(now, *member, std::move(profile), incarnation);
        return;
    }
    if (is_self) {
        apply_alive_of_self(profile, incarnation);
    } else if (incarnation > member->incarnation) {
        accept_alive(now, *member, std::move(profile), incarnation);
    }
}

Member* Membership::admit(Instant now, const Profile& profile, std::uint32_t incarnation) {
    if (body_.roster.size() >= body_.config.members_max) {
        ++body_.stats.members_refused;
        return nullptr;
    }
    Member newcomer{.profile = intern(profile), .incarnation = incarnation, .changed_at = now};
    return &body_.roster.add(std::move(newcomer), body_.random);
}

void Membership::accept_alive(Instant now, Member& member, Profile profile,
                              std::uint32_t incarnation) {
    drop_suspicion(profile.name);
    body_.lost.forget(profile.name);

    const State before = member.state;
    const bool changed = *member.profile != profile;
    if (member.profile->endpoint != profile.endpoint) member.probed = Probed::NotYet;
    if (changed) member.profile = intern(std::move(profile));
    member.incarnation = incarnation;
    body_.roster.set_state(member, State::Alive, now);
    spread(member.profile->name, alive_of(member));

    if (is_gone(before)) {
        report(Change::Joined, member);
        return;
    }
    if (before == State::Suspect) report(Change::Recovered, member);
    if (changed) report(Change::Updated, member);
}

void Membership::apply_alive_of_self(const Profile& profile, std::uint32_t incarnation) {
    Member& self = body_.roster.self();
    if (profile.long_address && !self.profile->long_address) {
        // A Go program that listens everywhere announces its IPv4 address in 16 bytes. If one had
        // our name and place before us, Go members take the 4 bytes for a stranger's claim to the
        // name and hear nothing we say. Never the other way round: peers may be of two opinions.
        Profile as_known = *self.profile;
        as_known.long_address = true;
        self.profile = intern(std::move(as_known));
        refute(incarnation);
        return;
    }
    if (incarnation < self.incarnation) return;
    // What we said ourselves comes back as it was; another content under our own incarnation is an
    // earlier life of ours, and only a higher incarnation can overrule it.
    const bool is_ours = incarnation == self.incarnation &&
                         profile.metadata == self.profile->metadata &&
                         profile.versions == self.profile->versions;
    if (!is_ours) refute(incarnation);
}

bool Membership::may_change_address(Instant now, const Member& member) const {
    return member.state == State::Left ||
           (member.state == State::Dead &&
            now - member.changed_at >= body_.config.dead_address_hold);
}

void Membership::handle_conflict(Instant now, const Member& holder, Profile claimed,
                                 std::uint32_t incarnation) {
    if (now >= next_conflict_report_) {
        next_conflict_report_ = now + report_interval;
        body_.actions.add(NameConflict{holder, claimed.endpoint});
    }
    if (!body_.roster.is_self(holder)) note_claim(now, std::move(claimed), incarnation);
}

void Membership::note_claim(Instant now, Profile claimed, std::uint32_t incarnation) {
    forget_old_claims(now);
    const auto known = claims_.find(claimed.name);
    if (known == claims_.end() && claims_.size() >= claims_max) return;
    // A slower peer repeats what it believes; that wakes nobody who was accused in the meantime.
    const bool repeated = known != claims_.end() &&
                          known->second.profile.endpoint == claimed.endpoint &&
                          incarnation <= known->second.incarnation;
    if (repeated && known->second.state != State::Alive) return;
    const std::string name = claimed.name;
    claims_.insert_or_assign(name, Claim{std::move(claimed), incarnation, State::Alive, now});
}

/// The holder of `name` is gone: whoever claimed it lately need not wait to say so again.
void Membership::decide_claim(Instant now, const std::string& name) {
    forget_old_claims(now);
    const auto found = claims_.find(name);
    if (found == claims_.end()) return;
    Claim claim = std::move(found->second);
    claims_.erase(found);
    if (claim.state == State::Alive) apply_alive(now, std::move(claim.profile), claim.incarnation);
}

void Membership::forget_old_claims(Instant now) {
    std::erase_if(claims_,
                  [&](const auto& entry) { return now - entry.second.at > claim_age_max; });
}

/// Accusations name no address. One of exactly the claimant's incarnation, which the holder never
/// told us, is of the claimant: often an earlier life of the holder, elsewhere, that some peers
/// still believe in. The holder will outbid it once it hears; until then it is not harmed. The
/// claim stays, to know the same accusation again when another peer repeats it.
bool Membership::accuses_claimant(Instant now, const Member& holder, std::uint32_t incarnation,
                                  State accused_as, const wire::Message& accusation) {
    if (is_gone(holder.state) || incarnation <= holder.incarnation) return false;
    forget_old_claims(now);
    const auto claim = claims_.find(holder.profile->name);
    if (claim == claims_.end() || claim->second.incarnation != incarnation) return false;
    if (claim->second.state < accused_as) {
        claim->second.state = accused_as;
        spread(holder.profile->name, accusation);
    }
    return true;
}

// ---- suspect --------------------------------------------------------------------------------

void Membership::handle_suspect(Instant now, const wire::Suspect& suspect) {
    if (!is_possible(suspect.incarnation, suspect.node, suspect.from)) {
        ++body_.stats.announcements_refused;
        return;
    }
    apply_suspect(now, suspect);
}

void Membership::suspect_unanswered(Instant now, const std::string& name, std::uint32_t incarnation,
                                    Silence silence) {
    const std::string& self = body_.roster.self().profile->name;
    if (!is_possible(incarnation, name, self)) {
        ++body_.stats.announcements_refused;
        return;
    }
    apply_suspect(now, {incarnation, name, self}, silence);
}

void Membership::hasten_suspicion(Instant now, const std::string& name, Duration left) {
    const auto running = suspicions_.find(name);
    if (running == suspicions_.end()) return;
    if (left < never - now) running->second.end_by(now + left);
    timeouts_.set(name, running->second.deadline());
}

/// `found`: this is our own finding.
void Membership::apply_suspect(Instant now, const wire::Suspect& suspect,
                               std::optional<Silence> found) {
    Member* member = body_.roster.find(suspect.node);
    if (member == nullptr || suspect.incarnation < member->incarnation) return;
    if (accuses_claimant(now, *member, suspect.incarnation, State::Suspect, suspect)) return;

    const bool is_weak = found && *found != Silence::Complete;
    const auto running = suspicions_.find(suspect.node);
    if (running != suspicions_.end()) {
        if (found && *found != Silence::Hearsay) suspected_.push_back({suspect.node, true});
        if (is_weak || !running->second.confirm(suspect.from)) return;
        timeouts_.set(suspect.node, running->second.deadline());
        spread(suspect.node, suspect);
        return;
    }
    if (member->state != State::Alive) return;
    if (body_.roster.is_self(*member)) {
        refute(suspect.incarnation);
        return;
    }
    if (!is_weak) spread(suspect.node, suspect);
    member->incarnation = suspect.incarnation;
    body_.roster.set_state(*member, State::Suspect, now);

    const Config& config = body_.config;
    const Duration min =
        suspicion_timeout(config.suspicion_mult, body_.roster.size(), config.probe_interval);
    const int wanted = std::max(confirmations_wanted(), is_weak ? 1 : 0);
    const Suspicion suspicion(now, is_weak ? std::nullopt : std::optional(suspect.from), wanted,
                              min, config.suspicion_max_timeout_mult * min);
    timeouts_.set(suspect.node, suspicion.deadline());
    suspicions_.emplace(suspect.node, suspicion);
    suspected_.push_back({suspect.node, found && *found != Silence::Hearsay});
    report(Change::Suspected, *member);
}

/// Neither we nor the suspect can confirm. memberlist waits for nobody if the others are too few;
/// where they confirm eagerly, half of them will do: one whom the news misses does not matter then.
int Membership::confirmations_wanted() const {
    const Config& config = body_.config;
    const auto others = [](std::size_t members) { return static_cast<int>(members) - 2; };
    if (!config.confirms_eagerly) {
        return config.confirmations <= others(body_.roster.size()) ? config.confirmations : 0;
    }
    const int half = (std::max(0, others(body_.roster.alive_count())) + 1) / 2;
    return std::min(config.confirmations, half);
}

int Membership::confirmations_awaited(const std::string& name) const {
    const auto running = suspicions_.find(name);
    if (running == suspicions_.end()) return 0;
    return running->second.awaits(body_.roster.self().profile->name) ? running->second.wanted() : 0;
}

void Membership::shift(Duration stall) {
    for (auto& [name, suspicion] : suspicions_) suspicion.shift(stall);
    timeouts_.shift(stall);
}

void Membership::handle_deadline(Instant now) {
    while (const std::optional<std::string> name = timeouts_.take_due(now)) {
        const Member* member = body_.roster.find(*name);
        SCRIMP_ASSERT(member != nullptr && member->state == State::Suspect);
        apply_dead(now, {member->incarnation, *name, body_.roster.self().profile->name});
    }
}

// ---- dead, left -----------------------------------------------------------------------------

void Membership::handle_dead(Instant now, const wire::Dead& dead) {
    if (!is_possible(dead.incarnation, dead.node, dead.from)) {
        ++body_.stats.announcements_refused;
        return;
    }
    apply_dead(now, dead);
}

void Membership::apply_dead(Instant now, const wire::Dead& dead) {
    Member* member = body_.roster.find(dead.node);
    const State gone_as = dead.from == dead.node ? State::Left : State::Dead;
    if (gone_as == State::Left && (member == nullptr || member->state == State::Dead)) {
        return handle_late_goodbye(now, member, dead);
    }
    if (member == nullptr || dead.incarnation < member->incarnation) return;
    if (accuses_claimant(now, *member, dead.incarnation, gone_as, dead)) return;
    drop_suspicion(dead.node);
    if (is_gone(member->state)) return;
    if (body_.roster.is_self(*member)) {
        refute(dead.incarnation);
        return;
    }
    spread(dead.node, dead);
    member->incarnation = dead.incarnation;
    const bool left = gone_as == State::Left;
    body_.roster.set_state(*member, gone_as, now);
    body_.hubs.forget(dead.node);
    if (!left) {
        body_.lost.note(dead.node, member->profile->endpoint, dead.incarnation, now);
    }
    report(left ? Change::Left : Change::Failed, *member);
    decide_claim(now, dead.node);
}

// ---- ourselves ------------------------------------------------------------------------------

void Membership::refute(std::uint32_t accused) {
    Member& self = body_.roster.self();
    self.incarnation = std::min(std::max(self.incarnation, accused), incarnation_max - 1) + 1;
    body_.health.apply(+1);
    ++body_.stats.refutations;
    announce_self();
}

void Membership::handle_asked_and_accused(std::uint32_t incarnation) {
    Member& self = body_.roster.self();
    const bool is_old = incarnation < self.incarnation;
    // While the last word about us waits to be told, the answer carries it.
    if (!is_old || has_left() || body_.news.holds(self.profile->name)) return;
    self.incarnation = std::min(self.incarnation, incarnation_max - 1) + 1;
    announce_self();
}

void Membership::announce_self() {
    const Member& self = body_.roster.self();
    spread(self.profile->name, alive_of(self));
}

void Membership::set_metadata(ByteView metadata) {
    Member& self = body_.roster.self();
    if (equal(metadata, self.profile->metadata)) return;
    Profile profile = *self.profile;
    profile.metadata = to_bytes(metadata);
    self.profile = intern(std::move(profile));
    self.incarnation = std::min(self.incarnation, incarnation_max - 1) + 1;
    announce_self();
}

void Membership::leave(Instant now) {
    Member& self = body_.roster.self();
    body_.roster.set_state(self, State::Left, now);
    const std::string& name = self.profile->name;
    spread(name, wire::Dead{self.incarnation, name, name});
}

bool Membership::goodbye_told() const {
    return has_left() && !body_.news.holds(body_.roster.self().profile->name);
}

/// `member`: null if the dead has been forgotten; then it may be among the lost still.
void Membership::handle_late_goodbye(Instant now, Member* member, const wire::Dead& goodbye) {
    if (!body_.config.heeds_late_goodbyes) return;
    const std::optional<std::uint32_t> died_with =
        member != nullptr ? member->incarnation : body_.lost.incarnation_of(goodbye.node);
    if (!died_with || goodbye.incarnation < *died_with) return;
    const std::optional<Endpoint> lost_at = body_.lost.forget(goodbye.node);
    // Once: who has passed it on knows nobody of that name who is lost.
    spread(goodbye.node, goodbye);
    if (member == nullptr) {
        // The layer above may have it still: a balancer keeps those whose ports answer.
        auto profile = std::make_shared<const Profile>(
            Profile{.name = goodbye.node, .endpoint = *lost_at, .metadata = {}});
        return report(Change::Left, {.profile = std::move(profile),
                                     .incarnation = goodbye.incarnation,
                                     .state = State::Left,
                                     .changed_at = now});
    }
    member->incarnation = goodbye.incarnation;
    body_.roster.set_state(*member, State::Left, now);
    report(Change::Left, *member);
}

Result<wire::Dead> Membership::force_leave(Instant now, const std::string& name) {
    const Member* const member = body_.roster.find(name);
    if (member != nullptr && body_.roster.is_self(*member)) return fail("that is this node itself");
    if (member != nullptr && member->state == State::Left) return fail("it has left already");
    const std::optional<std::uint32_t> incarnation =
        member != nullptr ? member->incarnation : body_.lost.incarnation_of(name);
    if (!incarnation) {
        return fail("no member is called '" + printable(name, name_bytes_max) +
                    "', nor was one lost within a day");
    }
    const wire::Dead goodbye{*incarnation, name, name};
    apply_dead(now, goodbye);
    return goodbye;
}

Result<void> Membership::verify_versions(const std::vector<wire::NodeState>& remote) const {
    CommonVersions protocol;
    CommonVersions delegate;
    const auto narrow = [&](const Versions& versions) {
        protocol.narrow(versions[0], versions[1]);
        delegate.narrow(versions[3], versions[4]);
    };
    for (const wire::NodeState& state : remote) {
        const bool alive = state.state == static_cast<std::uint8_t>(State::Alive);
        if (alive && state.versions && state.versions->size() == Versions{}.size()) {
            narrow(versions_of(state));
        }
    }
    for (const Member& member : body_.roster.members()) {
        if (member.state == State::Alive) narrow(member.profile->versions);
    }
    for (const wire::NodeState& state : remote) {
        if (auto fits = check(state.name, versions_of(state), protocol, delegate); !fits)
            return fits;
    }
    for (const Member& member : body_.roster.members()) {
        const Profile& profile = *member.profile;
        if (auto fits = check(profile.name, profile.versions, protocol, delegate); !fits) {
            return fits;
        }
    }
    return {};
}

Result<void> Membership::merge(Instant now, std::vector<wire::NodeState> remote) {
    if (auto fits = verify_versions(remote); !fits) {
        ++body_.stats.merges_refused;
        return fits;
    }
    const std::string self = body_.roster.self().profile->name;
    for (wire::NodeState& state : remote) {
        switch (static_cast<State>(state.state)) {
            case State::Alive:
                handle_alive(now, alive_of(std::move(state)));
                break;
            case State::Left:
                handle_dead(now, {state.incarnation, state.name, state.name});
                break;
            case State::Dead:
            case State::Suspect:
                // The peer may be the one who is cut off: its word starts a suspicion, no death. In
                // memberlist it also confirms one that runs, in our name; hearsay is no proof.
                if (body_.config.confirms_eagerly && state.name != self) {
                    suspect_unanswered(now, state.name, state.incarnation, Silence::Hearsay);
                } else {
                    handle_suspect(now, {state.incarnation, std::move(state.name), self});
                }
                break;
        }
    }
    return {};
}

}  // namespace scrimp::swim
