#include "service/routing/guards.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/sorted.h"
#include "service/application/access_control.h"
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

void enforce(Options& options, const std::vector<const StandingGuard*>& guards) {
    const Options before = options;
    std::vector<const Options*> strict = {&before};
    for (const StandingGuard* const each : guards) {
        if (each->is_known && !each->is_gone) strict.push_back(&*each->application->options);
    }
    merge_guards(options, strict);
    if (!needs_either(options) && options.satisfy == Satisfy::Any) options.satisfy.reset();
    const bool has_bans = !options.deny.empty();
    // Remembered rules are sorted by path, and a path's own rule precedes those around it.
    for (const StandingGuard* const each : std::views::reverse(guards)) {
        const Options& rule = *each->application->options;
        if (each->is_gone) add_missing_rules(options, rule);
        if (each->is_gone && (each->is_shadowed || !has_bans)) add_bans(options, rule);
        if (each->is_shadowed && !weaker_rules(options, rule).empty()) refuse_everybody(options);
    }
    if (!has_guard(options) && !std::ranges::all_of(guards, &StandingGuard::is_known))
        refuse_everybody(options);
}

}  // namespace scrimp::service
