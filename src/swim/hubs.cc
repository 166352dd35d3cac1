#include "swim/hubs.h"

namespace scrimp::swim {
namespace {

/// Hubs asked at once. One of them may have died unnoticed, and one may not reach the target.
constexpr std::size_t hubs_asked_max = 3;

/// A node is a spoke if one member in so many is behind the hubs. Packet loss causes far fewer.
constexpr std::size_t spoke_share = 4;

}  // namespace

void Hubs::set(const std::string& name, bool is_hub) {
    const Member* const member = roster_.find(name);
    if (is_hub && member != nullptr && !is_gone(member->state)) {
        names_.insert(name);
    } else {
        names_.erase(name);
    }
}

void Hubs::forget(const std::string& name) {
    names_.erase(name);
    behind_.erase(name);
}

void Hubs::note_ack(const Profile& target, const Endpoint& from) {
    if (from.ip == target.endpoint.ip) {
        behind_.erase(target.name);
        return;
    }
    const Member* const member = roster_.find(target.name);
    const auto has_relayed = [&](const Member* hub) {
        return hub->profile->endpoint.ip == from.ip;
    };
    if (member != nullptr && !is_gone(member->state) &&
        std::ranges::any_of(reachable(), has_relayed)) {
        behind_.insert(target.name);
    }
}

bool Hubs::is_behind(const Member& member) const {
    if (behind_.contains(member.profile->name)) return true;
    return member.probed == Probed::NotYet && is_spoke() && !contains(member);
}

bool Hubs::is_spoke() const {
    return !behind_.empty() && behind_.size() * spoke_share >= roster_.alive_count();
}

bool Hubs::any_answers() const {
    return std::ranges::any_of(reachable(),
                               [](const Member* hub) { return hub->probed == Probed::ByPacket; });
}

std::vector<const Member*> Hubs::pick(Random& random, const Member* except) const {
    std::vector<const Member*> picked = reachable();
    std::erase(picked, except);
    if (picked.size() > 1) random.shuffle(std::span(picked));
    picked.resize(std::min(picked.size(), hubs_asked_max));
    return picked;
}

std::vector<const Member*> Hubs::reachable() const {
    std::vector<const Member*> found;
    for (const std::string& name : names_) {
        const Member* const hub = roster_.find(name);
        if (hub != nullptr && !roster_.is_self(*hub) && !behind_.contains(name)) {
            found.push_back(hub);
        }
    }
    return found;
}

}  // namespace scrimp::swim
