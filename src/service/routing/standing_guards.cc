#include "service/routing/standing_guards.h"

#include <algorithm>
#include <tuple>

#include "base/sorted.h"
#include "service/table/places.h"

namespace scrimp::service {

void StandingGuards::add(const StandingGuard& guard, const std::vector<Domain>& had) {
    const Application& application = *guard.application;
    for (const Domain& domain : application.domains) {
        const Entry entry{all_.size(), std::ranges::binary_search(had, domain)};
        for (const std::string& path : paths_of(application))
            by_place_.emplace(SiteKey::of(application, domain, path), entry);
    }
    all_.push_back(guard);
}

std::vector<const StandingGuard*> StandingGuards::on(const Application& application) const {
    std::vector<const StandingGuard*> found;
    if (all_.empty()) return found;
    std::map<std::tuple<const std::string*, Name, std::uint16_t, std::string>, std::size_t> longest;
    const auto add_from = [&](const SiteKey& place, const SiteKey& site) {
        for (auto [each, end] = by_place_.equal_range(place); each != end; ++each) {
            const StandingGuard& guard = all_[each->second.guard];
            const Application& guarded = *guard.application;
            const bool covers =
                place == site || guarded.options->paths.empty() ||
                (guard.successor != nullptr && guard.successor->name == application.name);
            if (guarded.name != application.name &&
                !(each->second.had && place.has_host_of(site) && covers))
                continue;
            // A target's announcement of a path already has what it inherits from shorter paths.
            auto& length =
                longest[{guard.member_name, guarded.name, guarded.application_port, place.domain}];
            if (!guard.is_gone) length = std::max(length, place.path.size());
            if (guard.is_gone || length == place.path.size()) found.push_back(&guard);
        }
    };
    for (const SiteKey& site : SiteKey::all_of(application)) {
        longest.clear();
        for (const std::string_view path : paths_around(site.path)) {
            add_from({site.port, site.domain, std::string(path)}, site);
            for (const std::string& wildcard : wildcards_around(site.domain))
                add_from({site.port, wildcard, std::string(path)}, site);
        }
    }
    sort_and_deduplicate(found);
    return found;
}

}  // namespace scrimp::service
