#include "service/sites/ties.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "service/table/places.h"
#include "service/table/site_key.h"

namespace scrimp::service {

bool claims_overlap(const Application& a, const Application& b) {
    if (port_key(a) != port_key(b)) return false;
    if (is_stream(a.protocol) || is_stream(b.protocol)) return true;
    const auto is_shared = [&b](const Domain& each) {
        return std::ranges::binary_search(b.domains, each);
    };
    if (std::ranges::none_of(a.domains, is_shared)) return false;
    const std::vector<std::string>& paths = a.options->paths;
    return paths.empty() || b.options->paths.empty() ||
           std::ranges::find_first_of(paths, b.options->paths, {}, without_slash, without_slash) !=
               paths.end();
}

void Ties::update(std::int64_t now, std::span<const Route> routes,
                  const std::deque<Application>& refused) {
    auto before = std::exchange(routed_since_, {});
    for (const auto& [place, since] : std::exchange(winners_, {})) {
        before.try_emplace({place.name, place.listen_port}, since);
    }
    std::set<SiteKey> contested;
    for (const Application& each : refused) {
        for (const Domain& domain : each.domains) contested.insert(SiteKey::of(each, domain, ""));
    }
    const auto is_contested = [&](const Application& routed) {
        const auto first = contested.lower_bound({port_key(routed)});
        if (first == contested.end() || first->port != port_key(routed)) return false;
        return is_stream(routed.protocol) || first->domain.empty() ||
               std::ranges::any_of(routed.domains, [&](const Domain& domain) {
                   return contested.contains(SiteKey::of(routed, domain, ""));
               });
    };
    std::vector<SiteHolder> found;
    for (const Route& route : routes) {
        const std::pair key(route.application.name, route.application.listen_port);
        const std::int64_t since = before.try_emplace(key, now).first->second;
        routed_since_.emplace_hint(routed_since_.end(), key, since);
        if (found.size() < site_holders_max && is_contested(route.application)) {
            found.push_back({place_with(route.application), since});
        }
    }
    if (found != holders_) ++revision_;
    holders_ = std::move(found);
}

bool Ties::merge(const std::vector<SiteHolder>& theirs) {
    for (const SiteHolder& their : theirs) {
        bool has_rival = false;
        bool is_first = true;
        for (const SiteHolder& our : holders_) {
            if (our.place.name == their.place.name || !claims_overlap(our.place, their.place)) {
                continue;
            }
            has_rival = true;
            is_first = is_first && std::tie(their.since, their.place.name) <
                                       std::tie(our.since, our.place.name);
        }
        if (has_rival && is_first) winners_.push_back(their);
    }
    return !winners_.empty();
}

}  // namespace scrimp::service
