#include "service/sites/lost_guards.h"

#include <algorithm>
#include <limits>
#include <set>

#include "service/application/access_control.h"
#include "service/sites/openings.h"
#include "service/table/places.h"

namespace scrimp::service {

std::vector<std::string> close_weakened(RoutingTable& table, const RoutingTable& served,
                                        std::int64_t since, const SiteMemory& changes) {
    std::set<std::string> sites;
    std::set<const Route*> weakened;
    for (const WeakerGuard& each :
         weaker_guards(served, table, std::numeric_limits<std::size_t>::max()).found) {
        const auto was_set_again = [&](std::string_view key) {
            return std::ranges::any_of(SiteKey::all_of(*each.before), [&](const SiteKey& site) {
                const OptionInForce* const found = changes.find({site, std::string(key)});
                return found != nullptr && found->change.source == ChangeSource::Set &&
                       found->change.at >= since;
            });
        };
        if (std::ranges::all_of(each.keys, was_set_again)) continue;
        sites.insert(each.site.text());
        weakened.insert(each.after);
    }
    for (Route& route : table.routes) {
        if (weakened.contains(&route))
            route.application.options = route.application.options.edited(refuse_everybody);
    }
    return {sites.begin(), sites.end()};
}

}  // namespace scrimp::service
