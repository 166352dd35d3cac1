#include "plan/sites/dropped_guards.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/guard_rules.h"
#include "service/sites/openings.h"
#include "service/table/route_index.h"

namespace scrimp::plan {
namespace {

service::RoutingTable table_of_files(const std::vector<service::Application>& applications) {
    service::RoutingTable table;
    for (service::Application& each : service::with_paths_apart(applications))
        table.routes.push_back({std::move(each), {}});
    return table;
}

}  // namespace

std::vector<std::string> dropped_guards(const std::vector<service::Application>& before,
                                        const std::vector<service::Application>& after) {
    const service::RoutingTable earlier = table_of_files(before);
    const service::RoutingTable later = table_of_files(after);
    std::vector<std::string> dropped;
    for (const service::WeakerGuard& each : service::weaker_guards(earlier, later).found) {
        const service::Application& now = each.after->application;
        // A path that loses its own options may still have a weaker guard of the same key.
        const bool is_same_site = std::ranges::count(service::SiteKey::all_of(now), each.site) > 0;
        for (const std::string_view key :
             is_same_site ? service::missing_guards(*now.options, *each.before->options)
                          : each.keys) {
            dropped.push_back(fmt::format("{} of {}", key, each.site.text()));
        }
    }
    return dropped;
}

std::vector<std::string> lifted_bans(const std::vector<service::Application>& before,
                                     const std::vector<service::Application>& after) {
    const service::RoutingTable earlier = table_of_files(before);
    const service::RoutingTable later = table_of_files(after);
    std::vector<std::string> lifted;
    for (const service::WeakerGuard& each : service::weaker_guards(earlier, later).found) {
        const std::vector<Network>& bans = each.after->application.options->deny;
        for (const Network& ban : each.before->options->deny) {
            if (!bans.empty() && service::guard_rule::deny.admits_more(bans, {ban}))
                lifted.push_back(fmt::format("the ban on {} at {}", ban.text(), each.site.text()));
        }
    }
    return lifted;
}

std::vector<std::string> removed_guarded_sites(const std::vector<service::Application>& before,
                                               const std::vector<service::Application>& after) {
    const service::RoutingTable later = table_of_files(after);
    const service::RouteIndex remaining(later);
    std::vector<std::string> removed;
    for (const service::Application& each : service::with_paths_apart(before)) {
        if (service::is_stream(each.protocol) || !service::has_guard(*each.options)) continue;
        for (const service::SiteKey& site : service::SiteKey::all_of(each)) {
            if (remaining.match_below(site) == nullptr) removed.push_back(site.text());
        }
    }
    return removed;
}

bool adds_guards(const std::vector<service::Application>& before,
                 const std::vector<service::Application>& after) {
    return !dropped_guards(after, before).empty() ||
           (revokes_access(before, after) && !revokes_access(after, before));
}

bool revokes_access(const std::vector<service::Application>& before,
                    const std::vector<service::Application>& after) {
    return !service::weaker_guards(table_of_files(after), table_of_files(before)).found.empty();
}

}  // namespace scrimp::plan
