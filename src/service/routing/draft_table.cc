#include "service/routing/draft_table.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/routing/guard_refusals.h"
#include "service/routing/site_options.h"
#include "service/routing/upstream_choice.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

constexpr Duration changes_overdue_after = std::chrono::seconds{10};

/// An application's name, and one of its domains with a port.
using NamedHosts = std::set<std::pair<Name, SiteKey>>;

/// Returns true if the table serves the application on one of its present domains.
bool is_routed_on_its_domain(const RoutingTable& table, const Application& application) {
    const auto name_of_route = [](const Route& route) { return route.application.name; };
    return std::ranges::any_of(
        std::ranges::equal_range(table.routes, application.name, {}, name_of_route),
        [&application](const Route& route) {
            const std::vector<Domain>& domains = route.application.domains;
            return port_key(route.application) == port_key(application) &&
                   std::ranges::find_first_of(domains, application.domains) != domains.end();
        });
}

/// A site is not routed for the first time while one of its backends may know a newer password. It
/// is not routed at all while this balancer has no room for one of its guards.
NamedHosts find_missing_changes(Planning& planning) {
    const RoutingFacts& facts = planning.facts;
    NamedHosts hosts;
    for (const SiteMemory::Announced& each : planning.admitted) {
        const auto received = facts.ledger.received.find(*each.member);
        const bool lacks_room =
            received != facts.ledger.received.end() && !received->second.unstored.empty();
        const bool is_awaited = awaits_changes_of(facts, *each.member);
        if (!lacks_room && !is_awaited) continue;
        const AnnouncedBackend& backend = *facts.members.find(*each.member);
        const Name& name = each.application->name;
        const std::vector<SiteKey> keys = SiteKey::all_of(*each.application);
        const auto add_hosts = [&] {
            for (const SiteKey& key : keys) hosts.emplace(name, key.host());
        };
        const auto is_unstored = [&](auto& key) { return received->second.unstored.contains(key); };
        if (lacks_room && std::ranges::any_of(keys, is_unstored)) {
            add_hosts();
            planning.refusals.add(backend.shown_name, name.text(),
                                  "the balancer has no room to store this site's guards; remove "
                                  "sites that are no longer served with `scrimplb release`");
        }
        if (!is_awaited || is_routed_on_its_domain(planning.previous, *each.application)) continue;
        if (!facts.health.is_assumed_healthy) add_hosts();
        if (planning.now < backend.since + changes_overdue_after) {
            planning.expire_at(backend.since + changes_overdue_after);
            continue;
        }
        planning.refusals.add(backend.shown_name, name.text(),
                              "the balancer cannot fetch this machine's latest options; check that "
                              "the gossip port is open for TCP in both directions");
    }
    return hosts;
}

bool is_on_any(const NamedHosts& hosts, const Application& application) {
    return !hosts.empty() && std::ranges::any_of(SiteKey::all_of(application), [&](auto& key) {
        return hosts.contains({application.name, key.host()});
    });
}

StandingGuards standing_guards_of(const Claims& claims, const PlaceTable& places,
                                  const RoutingTable& previous) {
    StandingGuards standing;
    for (const auto& [guard, is_guarded, right] : claims.unrouted) {
        if (!is_guarded || right == ClosingRight::None || guard.is_gone) continue;
        const Application& site = *guard.application;
        std::vector<Domain> had = site.domains;
        std::erase_if(had, [&](const Domain& each) { return !has_place(previous, site, each); });
        standing.add(guard, had);
    }
    for (StandingGuard guard : claims.remembered_guards) {
        guard.successor = places.holder(SiteKey::first_of(*guard.application));
        standing.add(guard, guard.application->domains);
    }
    return standing;
}

/// Closes the place of a route without upstreams. It shows the maintenance page if an operator has
/// taken all backends out, and at least one for maintenance.
void close_empty_route(RoutingTable& table, const Route& route, const RouteGroup& group,
                       const RoutingPolicy& policy) {
    std::set<Availability> states;
    for (const Claim& claim : group.claims) states.insert(claim.fitness.state);
    states.erase(Availability::Draining);
    const bool is_in_maintenance = states == std::set{Availability::Maintenance};
    const Application& site = route.application;
    if (is_cacheable(site) && !is_in_maintenance) table.offline.push_back(route);
    if (is_stream(site.protocol)) return;
    table.closed.push_back(place_with(
        site, {.error_page = is_in_maintenance ? page_in_maintenance(*site.options, policy)
                                               : site.options->error_page,
               .plain_http = site.options->plain_http}));
}

/// Closes the places of an application without a route.
void close_unrouted(RoutingTable& table, const UnroutedClaim& unrouted, const PlaceTable& places,
                    const RoutingTable& previous, const SiteMemory& sites) {
    using enum ClosingRight;
    const Application& application = *unrouted.guard.application;
    if (is_stream(application.protocol)) return;
    Application closed = place_of(application);
    std::erase_if(closed.domains, [&](const Domain& domain) {
        const auto& [guard, guarded, right] = unrouted;
        // Its guard applies there, and the table stays as it is when a backend goes.
        if (guard.is_gone && places.holds_all(application, domain)) return true;
        const bool had = has_place(previous, application, domain);
        if ((had || guard.is_gone) && guarded) return false;
        const bool closes = right == FreePlaces || (right == OwnPlaces && (had || guarded));
        return !closes || places.is_taken(application, domain);
    });
    if (!closed.domains.empty()) table.closed.push_back(closed);
    if (unrouted.right == None || closed.domains == application.domains) return;
    // Its announcement ends the record of a site without a backend, but must not open the site.
    for (Application& site : split_by_site(place_of(application))) {
        const Domain& domain = site.domains.front();
        if (sites.at(SiteKey::first_of(site)).has_rule() && !places.holds_all(site, domain) &&
            !std::ranges::binary_search(closed.domains, domain))
            table.closed.push_back(std::move(site));
    }
}

/// Closes the routes whose merged options conflict. No port has both TLS and plain HTTP either: it
/// stays as it is in `previous` while a route needs that, and a new port uses TLS.
void close_conflicting(RoutingTable& table, const RoutingTable& previous, std::uint16_t http_port,
                       RefusalList& refusals) {
    std::set<std::pair<std::uint16_t, bool>> kinds;
    for (const Route& route : table.routes) {
        if (!is_stream(route.application.protocol) && !option_conflict(route.application))
            kinds.emplace(route.application.listen_port, is_plain(route.application, http_port));
    }
    const std::set<std::uint16_t> were_plain = plain_ports(previous, http_port);
    std::erase_if(table.routes, [&](const Route& route) {
        const Application& site = route.application;
        const bool plain = is_plain(site, http_port);
        std::optional<RefusalCause> cause = option_conflict(site);
        if (!cause && !is_stream(site.protocol) && kinds.contains({site.listen_port, !plain}) &&
            plain != were_plain.contains(site.listen_port)) {
            cause.emplace(
                RefusalKind::ListenPort,
                std::to_string(site.listen_port) + " has sites " + (plain ? "with" : "without") +
                    " TLS, and all sites of a port must have the same plain-http setting");
        }
        if (!cause) return false;
        for (const Upstream& each : route.upstreams)
            refusals.add(each.member_name, site.name.text(), *cause);
        table.closed.push_back(place_of(site));
        return true;
    });
}

}  // namespace

RoutingTable draft_table(Planning& planning, const Claims& claims, const Allotment& allotment) {
    const RoutingPolicy& policy = planning.policy();
    const StandingGuards standing = standing_guards_of(claims, allotment.places, planning.previous);
    const NamedHosts missing_changes = find_missing_changes(planning);
    RoutingTable table;
    table.routes.reserve(allotment.groups.size());
    for (const RouteGroup& group : allotment.groups) {
        const OptionVote vote(group);
        Route route{vote.site(), {}};
        Application& site = route.application;
        route.has_own_targets = std::ranges::any_of(group.claims, &Claim::only_guards);
        set_target(site, group);
        const std::vector<const StandingGuard*> guards = standing.on(site);
        const GuardDecision decision =
            planning.decide({site, vote.ranked(), guards, is_on_any(missing_changes, site)});
        site.options = decision.options;
        explain_guards(planning, group, guards, decision);
        if (!decision.unenforceable) {
            choose_upstreams(route, group, planning.facts.settings.rotation.on_all_unhealthy,
                             planning.refusals);
        }
        if (route.upstreams.empty()) {
            close_empty_route(table, route, group, policy);
        } else if (decision.access != SiteAccess::Closed) {
            table.routes.push_back(std::move(route));
        } else if (!is_stream(site.protocol)) {
            table.closed.push_back(place_of(site));
        }
    }
    for (const UnroutedClaim& each : claims.unrouted)
        close_unrouted(table, each, allotment.places, planning.previous, planning.sites());
    std::ranges::sort(table.routes, {}, &Route::application);
    close_conflicting(table, planning.previous,
                      policy.http_ports.empty() ? 0 : policy.http_ports[0], planning.refusals);
    sort_and_deduplicate(table.closed);
    return table;
}

}  // namespace scrimp::service
