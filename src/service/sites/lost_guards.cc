#include "service/sites/lost_guards.h"

#include <algorithm>
#include <limits>

#include "service/table/weaker_guards.h"

namespace scrimp::service {

std::map<const Route*, std::set<std::string>> find_weakened(const RoutingTable& table,
                                                            const RoutingTable& served,
                                                            std::int64_t since,
                                                            const SiteMemory& changes) {
    std::map<const Route*, std::set<std::string>> weakened;
    for (const WeakerGuard& each :
         weaker_guards(served, table, std::numeric_limits<std::size_t>::max()).found) {
        const auto was_set_again = [&](std::string_view key) {
            return std::ranges::any_of(SiteKey::all_of(*each.before), [&](const SiteKey& site) {
                const OptionInForce* const found = changes.find({site, std::string(key)});
                return found != nullptr && found->change.source == ChangeSource::Set &&
                       found->change.at >= since;
            });
        };
        if (!std::ranges::all_of(each.keys, was_set_again))
            weakened[each.after].insert(each.site.text());
    }
    return weakened;
}

}  // namespace scrimp::service
