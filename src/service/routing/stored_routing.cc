#include "service/routing/stored_routing.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/sorted.h"
#include "service/routing/allotment.h"
#include "service/sites/login_watch.h"
#include "service/table/guard_record.h"

namespace scrimp::service {
namespace {

void restore_members(Members& members, Instant now, const std::vector<SnapshotMember>& stored) {
    members.is_restored = true;
    const ListTexts texts = lists_of(stored);
    for (const SnapshotMember& each : stored) {
        AnnouncedBackend backend =
            read_announced_backend(each.member_name, each.endpoint, each.metadata, false);
        backend.since = now;
        if (backend.told->role == Role::Unknown) continue;
        const auto text = backend.told->rest ? texts.find(backend.told->rest->digest) : texts.end();
        if (text != texts.end())
            members.lists.give_list(backend, text->second, std::string(source_memory), now);
        members.backends.insert_or_assign(each.member_name, std::move(backend));
        members.addresses->handle_member(now, each.member_name, each.endpoint, false);
        if (std::ranges::count(each.waiting, waits_whole) > 0)
            members.addresses->distrust(now, each.member_name);
    }
}

std::vector<Route> former_routes(const Members& members,
                                 const std::vector<SnapshotMember>& stored) {
    const auto is_less = [](const Application* a, const Application* b) {
        return pool_order(*a, *b) < 0;
    };
    std::set<const Application*, decltype(is_less)> routed(is_less);
    for (const SnapshotMember& each : stored) {
        if (std::ranges::count(each.waiting, waits_whole) > 0) continue;
        for (const Application& application : members.applications_of(each.member_name)) {
            if (std::ranges::count(each.waiting, application.name.text()) == 0)
                routed.insert(&application);
        }
    }
    std::vector<Route> routes;
    routes.reserve(routed.size());
    for (const Application* const each : routed) routes.push_back({*each, {}});
    std::ranges::sort(routes, {}, &Route::application);
    return routes;
}

}  // namespace

RoutingMemory routing_memory(const RoutingFacts& facts, const RoutingTable& table) {
    const SiteLedger& ledger = facts.ledger;
    return {.closed = table.closed,
            .records = ledger.sites.records(),
            .failovers = ledger.failovers.records(),
            .lost_guards = ledger.lost_guards,
            .caches = ledger.caches.records(),
            .logins = ledger.logins,
            .targets = facts.health.targets.records()};
}

void note_waiting(const RoutingFacts& facts, const RoutingTable& table,
                  std::vector<SnapshotMember>& members) {
    const auto is_routed = [&table](const Application& part) {
        return has_routes(table.routes, part);
    };
    for (SnapshotMember& each : members) {
        each.waiting.clear();
        for (const Application& application : facts.members.applications_of(each.member_name)) {
            if (!std::ranges::all_of(routed_parts(facts, each.member_name, application), is_routed))
                each.waiting.push_back(application.name.text());
        }
        if (each.waiting.size() > waiting_max || facts.members.addresses->refusal(each.member_name))
            each.waiting = {std::string(waits_whole)};
    }
}

RoutingTable restore_facts(RoutingFacts& facts, Instant now,
                           const std::vector<SnapshotMember>& members,
                           const RoutingMemory& memory) {
    SiteLedger& ledger = facts.ledger;
    ledger.sites.merge(memory.records, [](const std::string&) { return false; });
    ledger.failovers.restore(now, memory.failovers);
    ledger.caches.restore(memory.caches);
    ledger.logins = memory.logins.value_or(LoginFindings());
    ledger.lost_guards = memory.lost_guards;
    if (ledger.lost_guards) {
        ledger.served_before_loss =
            parse_guard_record(ledger.lost_guards->record).value_or(RoutingTable());
    }
    facts.health.targets.restore(memory.targets);
    restore_members(facts.members, now, members);
    return {.routes = former_routes(facts.members, members),
            .closed = sorted_unique(memory.closed)};
}

void exempt_logins(RoutingFacts& facts, const RoutingPlan& plan) {
    const auto exempt = [&facts](const std::string& member, const Application& application) {
        for (const Application& part : routed_parts(facts, member, application)) {
            for (Application& site : login_sites(part))
                facts.ledger.logins.emplace(std::move(site), LoginFinding::Exempt);
        }
    };
    for (const auto& [name, backend] : facts.members.backends) {
        for (const Application& each : backend.in_force().applications) exempt(name, each);
    }
    for (const SiteRecord& each : plan.vacant) exempt("", each.application);
    facts.ledger.sites.visit_gaps([&](const RuleRecord& rule) { exempt("", rule.application); });
}

}  // namespace scrimp::service
