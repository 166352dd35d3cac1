#include "service/routing/replanning.h"

#include <algorithm>
#include <utility>

#include "service/application/access_control.h"
#include "service/routing/closed_guards.h"
#include "service/routing/option_intake.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// Whether the backend's announcement is complete and readable but lacks the application.
bool withdraws(const AnnouncedBackend& backend, const Application& application) {
    if (!backend.complete || !backend.fault.empty() || !backend.list_fault.empty()) return false;
    const auto may_be_it = [&](const Rejection& rejection) {
        return rejection.application.empty() || rejection.application == "others" ||
               rejection.application == application.name.text();
    };
    return std::ranges::none_of(backend.told->rejections, may_be_it) &&
           std::ranges::none_of(backend.in_force().rejections, may_be_it);
}

/// Returns true if the member runs, and would announce the application if it still served it.
bool would_announce(const Members& members, const std::string& name,
                    const Application& application) {
    if (!members.may_announce(name, application) || members.addresses->refusal(name)) return false;
    // It may announce the site together with one that it has no permit for.
    const auto is_there = [&](const Application& each) {
        return is_at(each, application.listen_port, application.domains.front(),
                     paths_of(application).front()) &&
               port_key(each) == port_key(application);
    };
    return withdraws(*members.find(name), application) &&
           std::ranges::none_of(members.applications_of(name), is_there);
}

SiteMemory::Present present_of(const RoutingFacts& facts, Instant now) {
    const Members& members = facts.members;
    SiteMemory::Present present{.now = members.clock.at(now), .forgotten = members.forgotten};
    present.announced = admitted_applications(
        members, facts.ledger.sites.changes_hash() == 0 ? nullptr : &present.rejected);
    if (members.is_catching_up(now)) present.catches_up_since = members.remembered_at;
    present.is_member = [&members](const std::string& name) { return members.knows(name); };
    present.would_announce = [&members](const std::string& name, const Application& application) {
        return would_announce(members, name, application);
    };
    present.guards_name = [&facts](const std::string& name) {
        return sets_guard(facts.settings.policy, name);
    };
    present.guards_site = [&facts](const Application& site) {
        return std::ranges::any_of(overridden_parts(facts, "", site), [](const Application& each) {
            return has_guard(*each.options);
        });
    };
    return present;
}

void apply_edits(RoutingFacts& facts, LedgerEdits edits, const RoutingTable& table,
                 const SiteMemory::Present& present) {
    SiteLedger& ledger = facts.ledger;
    ledger.sites.record_rules(present, std::move(edits.rules));
    for (const SiteKey& site : edits.relied_on) ledger.sites.postpone_expiry(present.now, site);
    ledger.ties.update(present.now, table.routes, edits.lost_claims);
    for (const Application& site : edits.stale_logins) ledger.logins.erase(site);
    if (edits.failovers) ledger.failovers = *std::move(edits.failovers);
    if (edits.caches) ledger.caches = *std::move(edits.caches);
    if (edits.targets) facts.health.targets = *std::move(edits.targets);
}

}  // namespace

RoutingPlan replan(RoutingFacts& facts, const std::shared_ptr<const RoutingTable>& previous,
                   Instant now) {
    facts.members.lists.drop_unused();
    bound_past_lists(facts.members.backends);
    accept_changes(facts, *previous);
    change_announcements(facts);
    facts.health.update(now, facts.members, facts.settings.maintenance);
    const SiteMemory::Present present = present_of(facts, now);
    facts.ledger.sites.update(present);

    RoutingPlan plan = plan_routes(facts, previous, now);
    apply_edits(facts, std::move(*plan.edits), *plan.table, present);
    plan.edits.reset();
    plan.closed_guards = guards_of_closed_places(facts, plan);
    return plan;
}

}  // namespace scrimp::service
