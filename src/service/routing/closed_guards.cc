#include "service/routing/closed_guards.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <set>
#include <utility>

#include "service/application/access_control.h"
#include "service/table/places.h"

namespace scrimp::service {

std::vector<Application> guards_of_closed_places(const RoutingFacts& facts,
                                                 const RoutingPlan& plan) {
    std::vector<Application> sites;
    std::set<std::string> names;
    for (const Application& each : plan.table->closed) {
        std::ranges::move(split_by_site(each), std::back_inserter(sites));
        names.insert(each.name.folded());
    }
    if (sites.empty()) return sites;
    std::deque<Application> guarded;
    StandingGuards guards;
    const auto add = [&](const std::string& member, const Application& announced,
                         StandingGuard guard) {
        for (Application& part : routed_parts(facts, member, announced)) {
            if (guard.is_known && !has_guard(*part.options)) continue;
            guard.application = &guarded.emplace_back(std::move(part));
            guards.add(guard, guard.is_gone ? guard.application->domains : std::vector<Domain>());
        }
    };
    for (const auto& [member, backend] : facts.members.backends) {
        const Announcement& announcement = backend.in_force();
        for (const auto* const list : {&announcement.applications, &announcement.misread}) {
            for (const Application& each : *list) {
                if (names.contains(each.name.folded())) add(member, each, {});
            }
        }
    }
    for (const SiteRecord& site : plan.vacant) add("", site.application, {});
    facts.ledger.sites.visit_gaps([&](const RuleRecord& rule) {
        add("", rule.application, {.is_gone = true, .is_known = rule.key != unreadable_rule});
    });
    for (Application& site : sites) {
        site.options = SharedOptions(Options{.paths = site.options->paths});
        const std::vector<const StandingGuard*> standing = guards.on(site);
        site.options =
            decide_guards({.site = site, .standing = standing}, facts.settings.policy).options;
    }
    return sites;
}

}  // namespace scrimp::service
