#include "service/routing/guard_review.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/routing/site_logins.h"
#include "service/table/places.h"
#include "service/table/route_index.h"

namespace scrimp::service {
namespace {

using FindingsByRoute = std::map<const Route*, GuardFindings>;

/// Announcements stay unchanged by a conflict. Otherwise the balancer would remember the rejection
/// of all clients as a guard of their backends.
void find_conflicts(const RoutingTable& table, const SiteMemory& sites, FindingsByRoute& findings) {
    std::optional<RouteIndex> index;
    for (const OptionInForce* const found : sites.in_force()) {
        if (!found->rejects_everybody) continue;
        const RouteMatcher* const receiver =
            receiver_of_change(index ? *index : index.emplace(table), found->change);
        if (receiver == nullptr) continue;
        const Application& site = *receiver->application;
        const std::string path = found->change.is_inner ? found->change.site().path : "";
        for (const Route& route : table.routes) {
            const Application& each = route.application;
            if (each.name == site.name && port_key(each) == port_key(site) &&
                (&each == &site || is_path_within(without_slash(paths_of(each).front()), path)))
                findings[&route].has_conflict = true;
        }
    }
}

void find_lost_guards(Planning& planning, const RoutingTable& table, FindingsByRoute& findings) {
    const SiteLedger& ledger = planning.facts.ledger;
    if (!ledger.lost_guards) return;
    auto weakened =
        find_weakened(table, ledger.served_before_loss, ledger.lost_guards->since, ledger.sites);
    if (ledger.lost_guards->closes_all) {
        for (const Route& route : table.routes)
            weakened[&route].insert(SiteKey::first_of(route.application).text());
    }
    std::set<std::string> all;
    for (auto& [route, sites] : weakened) {
        if (findings[route].has_conflict) continue;
        findings[route].is_weakened = true;
        all.merge(sites);
    }
    planning.plan.weakened_sites.assign(all.begin(), all.end());
}

void refuse_without_login(const Route& route, const std::string& fix, RefusalList& refusals) {
    const Application& site = route.application;
    const std::string reason =
        fmt::format("forward-auth: the login service '{}' is not served, so {} is closed; {}",
                    site.options->forward_auth->application,
                    route.lacks_login ? "all that needs a login" : "the site", fix);
    for (const Upstream& each : route.upstreams)
        refusals.add(each.member_name, site.name.text(), {RefusalKind::MissingLogin, reason});
}

}  // namespace

void review_guards(Planning& planning, const Claims& claims, RoutingTable& table) {
    FindingsByRoute findings;
    find_conflicts(table, planning.sites(), findings);
    find_lost_guards(planning, table, findings);
    const std::map<const Route*, LoginFault> faults = connect_logins(planning, claims, table);
    for (const auto& [route, fault] : faults) findings[route].login = fault.state;
    if (findings.empty()) return;
    for (Route& route : table.routes) {
        const auto found = findings.find(&route);
        if (found == findings.end()) continue;
        const GuardDecision decision =
            planning.decide({.site = route.application, .findings = found->second});
        route.application.options = decision.options;
        route.lacks_login = decision.access == SiteAccess::OnlyWithoutLogin;
        if (decision.reason == GuardReason::LoginMissing)
            refuse_without_login(route, faults.at(&route).fix, planning.refusals);
        if (decision.access != SiteAccess::Closed) continue;
        if (!is_stream(route.application.protocol))
            table.closed.push_back(place_of(route.application));
        route.upstreams.clear();
    }
    std::erase_if(table.routes, [](const Route& route) { return route.upstreams.empty(); });
    sort_and_deduplicate(table.closed);
}

}  // namespace scrimp::service
