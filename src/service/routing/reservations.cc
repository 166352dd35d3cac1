#include "service/routing/reservations.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "service/application/access_control.h"
#include "service/routing/places.h"

namespace scrimp::service {
namespace {

auto place_key(const Application& application) {
    return std::tie(application.listen_port, application.domains, application.options->paths);
}

std::vector<std::string> members_of(const Reservation& reservation) {
    std::vector<std::string> names = reservation.others;
    names.push_back(reservation.member_name);
    return names;
}

/// The first member stays the first, so that a later one cannot take over the reservation and lose
/// it by having too many.
void add_members_of(const Reservation& earlier, Reservation& reservation) {
    std::vector<std::string> names = members_of(reservation);
    names.insert(names.end(), earlier.others.begin(), earlier.others.end());
    std::ranges::sort(names);
    const auto repeated = std::ranges::unique(names);
    names.erase(repeated.begin(), repeated.end());
    std::erase(names, earlier.member_name);
    if (names.size() >= reserving_members_max) names.resize(reserving_members_max - 1);
    reservation.since = std::max(reservation.since, earlier.since);
    reservation.member_name = earlier.member_name;
    reservation.others = std::move(names);
}

}  // namespace

Application guarded_place_of(const Application& application) {
    Application place = place_of(application);
    place.options = SharedOptions(place_options(*application.options));
    return place;
}

bool Reservations::Order::operator()(const Reservation& a, const Reservation& b) const {
    if (a.guarded != b.guarded) return b.guarded;
    if (!a.guarded) return place_key(a.application) < place_key(b.application);
    const auto key = [](const Reservation& each) {
        return std::tie(each.application.listen_port, each.application.domains,
                        each.application.options, each.left, each.application.name);
    };
    return key(a) < key(b);
}

bool Reservations::Order::operator()(const Reservation& a, const Application& unguarded) const {
    return !a.guarded && place_key(a.application) < place_key(unguarded);
}

bool Reservations::Order::operator()(const Application& unguarded, const Reservation& b) const {
    return b.guarded || place_key(unguarded) < place_key(b.application);
}

void Reservations::add(Reservation reservation) {
    if (const auto known = all_.find(reservation); known != all_.end()) {
        if (reservation.guarded) add_members_of(*known, reservation);
        count(*known, false);
        all_.erase(known);
    }
    count(reservation, true);
    all_.insert(std::move(reservation));
    if (all_.size() > reservations_max) make_room();
}

void Reservations::count(const Reservation& reservation, bool more) {
    for (const std::string& name : members_of(reservation)) {
        if (more) {
            ++counts_[name];
        } else if (const auto known = counts_.find(name); --known->second == 0) {
            counts_.erase(known);
        }
    }
}

void Reservations::handle_announced(const Application& application) {
    const auto known = all_.find(application);
    if (known == all_.end()) return;
    count(*known, false);
    all_.erase(known);
}

bool Reservations::end_if(const Ends& ends) {
    bool changed = false;
    for (auto at = all_.begin(); at != all_.end();) {
        std::vector<std::string> left = members_of(*at);
        if (std::erase_if(left, [&](const std::string& name) { return ends(*at, name); }) == 0) {
            ++at;
            continue;
        }
        changed = true;
        count(*at, false);
        const auto next = std::next(at);
        auto node = all_.extract(at);
        at = next;
        if (left.empty()) continue;
        node.value().member_name = std::move(left.back());
        left.pop_back();
        node.value().others = std::move(left);
        count(node.value(), true);
        all_.insert(next, std::move(node));
    }
    return changed;
}

std::vector<std::string> Reservations::member_names() const {
    std::vector<std::string> names;
    names.reserve(counts_.size());
    for (const auto& [name, count] : counts_) names.push_back(name);
    return names;
}

/// Removes half of the reservations of the member that has the most, so that one member cannot
/// displace those of others. Removing many at a time saves counting them for each new one.
void Reservations::make_room() {
    std::map<std::string, std::size_t> firsts;
    for (const Reservation& each : all_) ++firsts[each.member_name];
    const auto most =
        std::ranges::max_element(firsts, {}, [](const auto& count) { return count.second; });
    std::size_t surplus = (most->second + 1) / 2;
    for (auto at = all_.begin(); at != all_.end() && surplus > 0;) {
        const bool leaves = at->member_name == most->first;
        if (leaves) count(*at, false);
        at = leaves ? all_.erase(at) : std::next(at);
        surplus -= leaves ? 1U : 0U;
    }
}

}  // namespace scrimp::service
