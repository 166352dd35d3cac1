#include "service/routing/plan.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "service/routing/draft_table.h"
#include "service/routing/guard_review.h"
#include "service/routing/site_links.h"
#include "service/routing/site_plans.h"
#include "service/table/lan.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

void verify_targets(Planning& planning, const Claims& claims, RoutingTable& table) {
    if (!planning.facts.settings.verifies_targets) return;
    std::set<Name> with_host_name;
    for (const CacheCandidate& each : claims.targets) {
        if (!each.application->options->tls_name.empty())
            with_host_name.insert(each.application->name);
    }
    std::vector<TrustedTargets::Backend> named;
    for (const CacheCandidate& each : claims.targets) {
        if (with_host_name.contains(each.application->name))
            named.push_back({each.application, each.endpoint});
    }
    planning.plan.edits->targets.emplace(planning.facts.health.targets).apply(table.routes, named);
}

/// Removes the closed places that the proxy serves itself, and the vacant sites whose whole domain
/// another application has taken.
void drop_taken_places(Planning& planning, RoutingTable& table) {
    for (Application& each : table.closed) remove_foreign(planning.facts.settings.foreign, each);
    std::erase_if(table.closed, [](const Application& each) { return each.domains.empty(); });
    std::erase_if(planning.plan.vacant, [&table](const SiteRecord& site) {
        return !is_stream(site.application.protocol) &&
               !has_place(table, site.application, site.application.domains.front());
    });
}

/// Lists the announced guards that must outlast their backends. Returns the sites of those guards.
std::set<SiteKey> list_rules(Planning& planning, const RoutingTable& table) {
    std::set<SiteKey> sites;
    for (const SiteMemory::Announced& each : planning.admitted) {
        const bool has_named_rule = sets_guard(planning.policy(), each.application->name.folded());
        for (RuleRecord& rule : own_rules(each, has_named_rule)) {
            const Application& site = rule.application;
            const std::vector<Application> parts =
                overridden_parts(planning.facts, *each.member, site);
            if (!has_place(table, parts.empty() ? site : parts.front(), site.domains.front()))
                continue;
            sites.insert(SiteKey::first_of(site));
            planning.plan.edits->rules.push_back({each, std::move(rule)});
        }
    }
    return sites;
}

/// Returns true if all of the application's sites have lost their backends, and not to a
/// maintenance, and if the latest rules and option changes still let it be cached.
bool serves_copies_while_vacant(const Planning& planning, const RoutingTable& table,
                                const Application& application) {
    const auto is_vacant = [&](const SiteKey& site) {
        return std::ranges::any_of(planning.plan.vacant, [&](const SiteRecord& each) {
            return each.application.name == application.name && !each.maintenance &&
                   SiteKey::first_of(each.application) == site;
        });
    };
    if (!std::ranges::all_of(SiteKey::all_of(application), is_vacant)) return false;
    std::vector<Application> parts = overridden_parts(planning.facts, "", application);
    if (auto changed = apply_changes({&application, 1}, planning.sites()))
        std::ranges::move(changed->applications, std::back_inserter(parts));
    return std::ranges::all_of(parts, [&](const Application& part) {
        const auto has_own_place = [&](const Domain& domain) {
            return has_place(table, part, domain);
        };
        return is_cacheable(part) || (serves_around(application, part) &&
                                      std::ranges::all_of(part.domains, has_own_place));
    });
}

void plan_caches(Planning& planning, Claims& claims, RoutingTable& table,
                 const std::function<bool(const Application&)>& is_guarded) {
    const RoutingFacts& facts = planning.facts;
    if (!planning.policy().has_cache || facts.health.is_assumed_healthy)
        return table.offline.clear();
    // A balancer that has lost guards cannot know which sites are public.
    if (facts.ledger.lost_guards) table.offline.clear();
    const auto is_member = [&facts](const std::string& shown_name) {
        return std::ranges::any_of(facts.members.backends, [&shown_name](const auto& each) {
            return each.second.shown_name == shown_name;
        });
    };
    const auto is_away = [&](const Application& application) {
        return !facts.ledger.lost_guards &&
               serves_copies_while_vacant(planning, table, application);
    };
    planning.plan.edits->caches.emplace(facts.ledger.caches)
        .update(table, std::move(claims.targets), {is_member, is_guarded, is_away});
}

std::shared_ptr<const RoutingTable> with_revision(
    RoutingTable table, const std::shared_ptr<const RoutingTable>& previous) {
    if (table.has_closed_guards == previous->has_closed_guards &&
        table.routes == previous->routes && table.closed == previous->closed &&
        table.offline == previous->offline && table.bans == previous->bans &&
        table.local_networks == previous->local_networks)
        return previous;
    table.revision = previous->revision + 1;
    return std::make_shared<const RoutingTable>(std::move(table));
}

}  // namespace

RoutingPlan plan_routes(const RoutingFacts& facts,
                        const std::shared_ptr<const RoutingTable>& previous, Instant now) {
    Planning planning{facts, *previous, now};
    planning.expire_at(facts.health.history.next_change(now));
    if (facts.members.is_catching_up(now) && !facts.ledger.sites.sites().empty())
        planning.expire_at(facts.members.caught_up_at());

    Claims claims = collect_claims(planning);
    const Allotment allotment = allot_places(planning, claims);
    RoutingTable table = draft_table(planning, claims, allotment);
    verify_targets(planning, claims, table);
    review_guards(planning, claims, table);
    prepare_links(planning, claims, table);
    drop_taken_places(planning, table);

    const std::set<SiteKey> with_announced_rule = list_rules(planning, table);
    const auto is_guarded = [&](const Application& application) {
        return std::ranges::any_of(SiteKey::all_of(application), [&](const SiteKey& site) {
            return with_announced_rule.contains(site) || facts.ledger.sites.at(site).has_rule();
        });
    };
    plan_caches(planning, claims, table, is_guarded);
    table.has_closed_guards = std::ranges::any_of(table.closed, is_guarded);
    table.bans = has_streams(table) ? facts.settings.bans_with_streams : facts.settings.bans;
    if (uses_lan(table)) {
        table.local_networks =
            networks_without(facts.settings.local_networks, facts.settings.local_routers);
    }

    RoutingPlan& plan = planning.plan;
    plan.table = with_revision(std::move(table), previous);
    plan.refusals = planning.refusals.take();
    describe_sites(planning);
    return std::move(plan);
}

}  // namespace scrimp::service
