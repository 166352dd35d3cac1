#include "swim/roster.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <limits>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "base/assert.h"

namespace scrimp::swim {
namespace {

class ProfilePool {
  public:
    std::shared_ptr<const Profile> intern(Profile profile) {
        std::weak_ptr<const Profile>& slot = known_[hash_of(profile)];
        if (auto held = slot.lock(); held && *held == profile) return held;
        auto fresh = std::make_shared<const Profile>(std::move(profile));
        slot = fresh;
        if (known_.size() >= sweep_at_) sweep();
        return fresh;
    }

  private:
    static std::size_t hash_of(const Profile& profile) {
        const auto* ip = reinterpret_cast<const char*>(profile.endpoint.ip.data());
        const auto* versions = reinterpret_cast<const char*>(profile.versions.data());
        const std::hash<std::string_view> hash;
        std::size_t mixed = hash(profile.name);
        for (const std::size_t part :
             {hash({ip, profile.endpoint.ip.size()}), hash({versions, profile.versions.size()}),
              hash(text_of(profile.metadata)), std::size_t{profile.endpoint.port}}) {
            mixed = (mixed ^ part) * 0x9e3779b97f4a7c15;  // Golden ratio: spreads the bits.
        }
        return mixed;
    }

    /// Drops what nobody holds any more; doubling keeps the sweeps' cost constant per profile.
    void sweep() {
        std::erase_if(known_, [](const auto& entry) { return entry.second.expired(); });
        sweep_at_ = 2 * known_.size() + sweep_least;
    }

    static constexpr std::size_t sweep_least = 64;

    std::unordered_map<std::size_t, std::weak_ptr<const Profile>> known_;
    std::size_t sweep_at_ = sweep_least;
};

}  // namespace

Roster::Roster(Member self, bool steady_walk) : walk_{0}, steady_walk_(steady_walk) {
    members_.push_back(std::move(self));
}

std::size_t Roster::position_of(std::string_view name) const {
    const auto at = std::lower_bound(members_.begin(), members_.end(), name,
                                     [](const Member& member, std::string_view wanted) {
                                         return member.profile->name < wanted;
                                     });
    return static_cast<std::size_t>(at - members_.begin());
}

const Member* Roster::find(std::string_view name) const {
    const std::size_t at = position_of(name);
    if (at == members_.size() || members_[at].profile->name != name) return nullptr;
    return &members_[at];
}

Member* Roster::find(std::string_view name) {
    for (const std::size_t at : {last_found_, last_found_ + 1}) {
        if (at >= members_.size() || members_[at].profile->name != name) continue;
        last_found_ = at;
        return &members_[at];
    }
    const std::size_t at = position_of(name);
    if (at == members_.size() || members_[at].profile->name != name) return nullptr;
    last_found_ = at;
    return &members_[at];
}

Member& Roster::add(Member newcomer, Random& random) {
    const std::size_t at = position_of(newcomer.profile->name);
    SCRIMP_ASSERT(at == members_.size() || members_[at].profile->name != newcomer.profile->name);
    if (!is_gone(newcomer.state)) ++alive_;
    if (self_ >= at) ++self_;
    for (std::uint32_t& position : walk_) position += position >= at ? 1 : 0;
    members_.insert(members_.begin() + static_cast<std::ptrdiff_t>(at), std::move(newcomer));

    // At a random place of the walk: appended, it would make a growing cluster blind to the newest.
    const std::size_t place = random.below(walk_.size());
    walk_.push_back(static_cast<std::uint32_t>(at));
    std::swap(walk_[place], walk_.back());
    return members_[at];
}

void Roster::adopt(Instant now, std::span<const Member> known, std::size_t members_max,
                   Random& random) {
    const auto before = [](const Member& a, const Member& b) {
        return a.profile->name < b.profile->name;
    };
    const auto same = [](const Member& a, const Member& b) {
        return a.profile->name == b.profile->name;
    };
    std::vector<Member> newcomers;
    newcomers.reserve(known.size());
    for (const Member& member : known) {
        if (is_gone(member.state) || find(member.profile->name) != nullptr) continue;
        newcomers.push_back({.profile = member.profile,
                             .incarnation = member.incarnation,
                             .state = State::Alive,
                             .changed_at = now});
    }
    if (!std::is_sorted(newcomers.begin(), newcomers.end(), before)) {
        std::stable_sort(newcomers.begin(), newcomers.end(), before);
    }
    newcomers.erase(std::unique(newcomers.begin(), newcomers.end(), same), newcomers.end());
    const std::size_t room = members_max - std::min(members_max, members_.size());
    if (newcomers.size() > room) newcomers.resize(room);
    alive_ += newcomers.size();

    const std::shared_ptr<const Profile> own = self().profile;
    std::vector<Member> all;
    // With room for those who join later: doubling would cost a large cluster half of its memory.
    all.reserve((members_.size() + newcomers.size()) * 9 / 8);
    std::merge(std::make_move_iterator(members_.begin()), std::make_move_iterator(members_.end()),
               std::make_move_iterator(newcomers.begin()), std::make_move_iterator(newcomers.end()),
               std::back_inserter(all), before);
    members_ = std::move(all);
    self_ = position_of(own->name);

    walk_.reserve(members_.capacity());
    walk_.resize(members_.size());
    std::iota(walk_.begin(), walk_.end(), 0u);
    random.shuffle(std::span(walk_));
    walked_ = 0;
}

void Roster::set_state(Member& member, State state, Instant now) {
    if (member.state == state) return;
    if (is_gone(member.state)) ++alive_;
    if (is_gone(state)) --alive_;
    member.state = state;
    member.changed_at = now;
}

const Member* Roster::next_in_walk(Instant now, Duration keep_dead, Random& random) {
    for (std::size_t looked = 0; looked <= members_.size(); ++looked) {
        if (walked_ >= walk_.size()) start_walk(now, keep_dead, random);
        const Member& member = members_[walk_[walked_++]];
        if (!is_self(member) && !is_gone(member.state)) return &member;
    }
    return nullptr;
}

void Roster::forget(Instant now, Duration keep_dead) {
    const auto forgotten = [&](const Member& member) {
        return !is_self(member) && is_gone(member.state) && now - member.changed_at > keep_dead;
    };
    if (std::none_of(members_.begin(), members_.end(), forgotten)) return;
    constexpr auto nowhere = std::numeric_limits<std::uint32_t>::max();
    std::vector<std::uint32_t> moved_to(members_.size(), nowhere);
    std::vector<Member> kept;
    kept.reserve(members_.size());
    for (std::size_t at = 0; at < members_.size(); ++at) {
        if (forgotten(members_[at])) continue;
        moved_to[at] = static_cast<std::uint32_t>(kept.size());
        kept.push_back(members_[at]);
    }
    self_ = moved_to[self_];
    members_ = std::move(kept);
    for (std::uint32_t& position : walk_) position = moved_to[position];
    std::erase(walk_, nowhere);
}

void Roster::start_walk(Instant now, Duration keep_dead, Random& random) {
    forget(now, keep_dead);
    if (!steady_walk_ || random.below(walks_per_shuffle) == 0) random.shuffle(std::span(walk_));
    walked_ = 0;
}

std::shared_ptr<const Profile> intern(Profile profile) {
    thread_local ProfilePool pool;
    return pool.intern(std::move(profile));
}

namespace {

std::optional<Versions> parse_versions(const wire::OptionalBytes& bytes) {
    Versions versions{};
    if (!bytes || bytes->empty()) return versions;
    // Three to five of them, passed on, would make a Go peer read beyond their end and crash.
    if (bytes->size() != versions.size()) return std::nullopt;
    std::transform(bytes->begin(), bytes->end(), versions.begin(),
                   [](std::byte byte) { return std::to_integer<std::uint8_t>(byte); });
    // aliveNode (state.go): versions start at 1, so these were never announced by a member.
    if (versions[0] == 0 || versions[1] == 0 || versions[0] > versions[1]) return std::nullopt;
    return versions;
}

/// Protocol versions of memberlist 0.2.2: understands 1 to 5, speaks 2 (config.go).
constexpr Versions parse_versions(const Config& config) {
    return {1, 5, 2, config.delegate_min, config.delegate_max, config.delegate_current};
}

wire::OptionalBytes wire_form(const Versions& versions) {
    Bytes bytes;
    for (const std::uint8_t version : versions) append_u8(bytes, version);
    return bytes;
}

/// An empty slice is nil in what Go peers send; either form is read.
wire::OptionalBytes wire_form(const Bytes& metadata) {
    if (metadata.empty()) return std::nullopt;
    return metadata;
}

}  // namespace

Member self_of(Instant now, const Config& config, const Identity& identity) {
    SCRIMP_ASSERT(!identity.name.empty() && identity.name.size() <= name_bytes_max);
    SCRIMP_ASSERT(!identity.advertised.is_unspecified() && identity.advertised.port != 0);
    SCRIMP_ASSERT(identity.metadata.size() <= metadata_bytes_max);
    Profile profile{identity.name, identity.advertised, false, identity.metadata,
                    parse_versions(config)};
    // What an earlier life had reached and we do not know, we learn from others and outbid.
    const std::uint32_t incarnation =
        std::min(identity.former_incarnation, incarnation_max - 1) + 1;
    return {.profile = intern(std::move(profile)),
            .incarnation = incarnation,
            .state = State::Alive,
            .changed_at = now};
}

Result<Profile> profile_of(const wire::Alive& alive) {
    if (alive.node.empty() || alive.node.size() > name_bytes_max) {
        return fail("has a name of " + std::to_string(alive.node.size()) + " bytes, not 1 to " +
                    std::to_string(name_bytes_max));
    }
    if (alive.incarnation > incarnation_max) return fail("has an impossible incarnation");
    if (alive.port == 0 || !alive.address) return fail("has no address");
    const auto endpoint = endpoint_from_bytes(*alive.address, alive.port);
    if (!endpoint || endpoint->is_unspecified()) return fail("has an unusable address");
    if (alive.meta && alive.meta->size() > metadata_bytes_max) {
        return fail("has metadata of " + std::to_string(alive.meta->size()) +
                    " bytes, more than the " + std::to_string(metadata_bytes_max) + " allowed");
    }
    const auto versions = parse_versions(alive.versions);
    if (!versions) return fail("has protocol versions that no member has");

    Profile profile;
    profile.name = alive.node;
    profile.endpoint = *endpoint;
    profile.long_address = endpoint->is_ipv4() && alive.address->size() == 16;
    if (alive.meta) profile.metadata = *alive.meta;
    profile.versions = *versions;
    return profile;
}

Bytes address_of(const Profile& profile) {
    if (!profile.long_address) return profile.endpoint.ip_bytes();
    return to_bytes(std::as_bytes(std::span(profile.endpoint.ip)));
}

wire::Alive alive_of(const Member& member) {
    const Profile& profile = *member.profile;
    return {member.incarnation,          profile.name,
            address_of(profile),         profile.endpoint.port,
            wire_form(profile.metadata), wire_form(profile.versions)};
}

wire::NodeState state_of(const Member& member) {
    const Profile& profile = *member.profile;
    return {profile.name,
            address_of(profile),
            profile.endpoint.port,
            wire_form(profile.metadata),
            member.incarnation,
            static_cast<std::uint8_t>(member.state),
            wire_form(profile.versions)};
}

wire::Alive alive_of(wire::NodeState state) {
    return {state.incarnation, std::move(state.name), std::move(state.address),
            state.port,        std::move(state.meta), std::move(state.versions)};
}

}  // namespace scrimp::swim
