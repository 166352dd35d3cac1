#include "service/routing/site_logins.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "service/sites/login_watch.h"
#include "service/table/login_services.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// The address and the permit of a member that is gone are not known, so each rule that could be
/// its own must grant the site.
bool would_admit(const AdmissionConfig& admission, const std::string& member,
                 const Application& site) {
    if (!admission.permit_keys.empty()) return false;
    return std::ranges::none_of(admission.rules, [&](const AdmissionRule& rule) {
        return matches_any(rule.nodes, member) && outside_scope(rule.scope, site);
    });
}

/// Returns the findings of logins that were changed or removed. A site without a route keeps its
/// finding, so that it is still closed when its backend or its service returns.
std::vector<Application> stale_findings(const LoginFindings& findings, const RoutingTable& table) {
    std::vector<Application> stale;
    if (findings.empty()) return stale;
    std::set<Application> routed;
    for (const Route& route : table.routes) {
        for (Application& site : login_sites(route.application)) routed.insert(std::move(site));
    }
    for (const Application& site : std::views::keys(findings)) {
        const auto is_its_place = [&site](const Application& place) {
            return place.name == site.name && place.listen_port == site.listen_port &&
                   std::ranges::binary_search(place.domains, site.domains.front());
        };
        if (!routed.contains(site) && std::ranges::none_of(table.closed, is_its_place))
            stale.push_back(site);
    }
    return stale;
}

bool is_closed_by(const LoginFindings& findings, const Application& application) {
    if (findings.empty()) return false;
    return std::ranges::any_of(login_sites(application), [&](const Application& site) {
        const auto found = findings.find(site);
        return found != findings.end() && found->second == LoginFinding::Closed;
    });
}

/// See choose_login_backends(). `site` has `forward-auth`.
Result<LoginBackends> login_backends(const Members& members, std::span<const SiteRecord> vacant,
                                     const RoutingTable& table, const Application& site) {
    const auto& backends = members.backends;
    const std::string& service = site.options->forward_auth->application;
    const auto is_named = [&service](const Application& each) {
        return each.name.text().size() == service.size() && each.name.folded() == service;
    };
    const auto may_serve = [&](const std::string& shown) {
        auto known = backends.find(shown);
        if (known == backends.end() || shown.find('\\') != std::string::npos) {
            known = std::ranges::find_if(
                backends, [&](const auto& each) { return each.second.shown_name == shown; });
        }
        if (known == backends.end()) return would_admit(members.admission.config(), shown, site);
        const AdmissionDecision decision = members.admission_of(known->first, known->second);
        return !decision.closed() && !decision.refusal(site);
    };
    std::vector<const Application*> expected;
    if (std::ranges::any_of(table.closed, is_named)) {
        for (const auto& [name, backend] : backends) {
            const Announcement& announced = backend.in_force();
            for (const auto* const list : {&announced.applications, &announced.misread}) {
                for (const Application& each : *list) {
                    if (is_named(each) && may_serve(backend.shown_name)) expected.push_back(&each);
                }
            }
        }
        for (const SiteRecord& each : vacant) {
            if (is_named(each.application) && std::ranges::any_of(each.members, may_serve))
                expected.push_back(&each.application);
        }
    }
    std::set<Domain> domains;
    for (const Application* const each : expected) {
        for (const Domain& domain : each->domains) {
            if (has_place(table, *each, domain)) domains.insert(domain);
        }
    }
    std::vector<Route> named;
    for (const Route& route : table.routes) {
        if (is_named(route.application)) named.push_back(route);
    }
    return choose_login_backends(std::move(named), std::move(domains), may_serve);
}

/// Includes the domains of closed sites, because their applications still trust identity headers.
LoginDomains login_domains(const Planning& planning, const Claims& claims,
                           const RoutingTable& table) {
    LoginDomains domains;
    for (const SiteMemory::Announced& each : planning.admitted) domains.add(*each.application);
    planning.sites().visit_gaps([&](const RuleRecord& rule) { domains.add(rule.application); });
    const auto add_placed = [&](const Application& each) {
        if (each.options->forward_auth && !each.domains.empty() &&
            has_place(table, each, each.domains.front()))
            domains.add(each);
    };
    std::ranges::for_each(claims.applications, add_placed);
    for (const Route& route : table.routes) domains.add(route.application);
    return domains;
}

}  // namespace

std::map<const Route*, LoginFault> connect_logins(Planning& planning, const Claims& claims,
                                                  RoutingTable& table) {
    const LoginFindings& findings = planning.facts.ledger.logins;
    planning.plan.edits->stale_logins = stale_findings(findings, table);
    const LoginDomains domains = login_domains(planning, claims, table);
    std::map<const Route*, LoginFault> faults;
    if (domains.empty()) return faults;
    std::map<std::string, std::size_t> upstreams_of_name;
    for (const Route& route : table.routes)
        upstreams_of_name[route.application.name.folded()] += route.upstreams.size();
    for (Route& route : table.routes) {
        const Application& site = route.application;
        route.login_headers = domains.headers_for(site);
        if (!site.options->forward_auth) continue;
        const std::string& service = site.options->forward_auth->application;
        auto login = login_backends(planning.facts.members, planning.plan.vacant, table, site);
        if (!login) {
            planning.plan.missing_logins.emplace(service, SiteKey::first_of(site));
            faults.emplace(&route, LoginFault{LoginState::Missing, login.error().message});
        } else if (is_closed_by(findings, site)) {
            faults.emplace(&route, LoginFault{LoginState::AllowsEveryone});
        } else {
            route.is_login_held = login->is_held;
            if (!login->tls && login->upstreams.size() >= upstreams_of_name[service]) continue;
            route.login_upstreams = std::move(login->upstreams);
            route.login_tls = std::move(login->tls);
        }
    }
    return faults;
}

std::optional<Route> login_route(const RoutingFacts& facts, const RoutingPlan& plan,
                                 const std::string& member, const Application& site) {
    if (!member.empty() && !facts.members.may_announce(member, site)) return std::nullopt;
    const Application served = routed_parts(facts, member, site).front();
    if (!served.options->forward_auth) return std::nullopt;
    auto login = login_backends(facts.members, plan.vacant, *plan.table, served);
    if (!login) return std::nullopt;
    return Route{.application = served,
                 .upstreams = std::move(login->upstreams),
                 .login_tls = std::move(login->tls)};
}

}  // namespace scrimp::service
