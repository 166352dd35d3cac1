// The last step of a table: gives each site with `forward-auth` the backends of its login service,
// or closes all that needs the login, and marks the routes that share a domain with a login.
#include <algorithm>
#include <set>

#include "base/sorted.h"
#include "service/routing/registry_state.h"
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

/// Drops the findings of logins that were changed or removed. A site without a route keeps its
/// finding, so that it is still closed when its backend or its service returns.
void drop_stale_findings(LoginFindings& findings, const RoutingTable& table) {
    if (findings.empty()) return;
    std::set<Application> routed;
    for (const Route& route : table.routes) {
        for (Application& site : login_sites(route.application)) routed.insert(std::move(site));
    }
    std::erase_if(findings, [&](const auto& each) {
        const Application& site = each.first;
        const auto is_its_place = [&site](const Application& place) {
            return place.name == site.name && place.listen_port == site.listen_port &&
                   std::ranges::binary_search(place.domains, site.domains.front());
        };
        return !routed.contains(site) && std::ranges::none_of(table.closed, is_its_place);
    });
}

bool is_closed_by(const LoginFindings& findings, const Application& application) {
    if (findings.empty()) return false;
    return std::ranges::any_of(login_sites(application), [&](const Application& site) {
        const auto found = findings.find(site);
        return found != findings.end() && found->second == LoginFinding::Closed;
    });
}

}  // namespace

void Registry::State::exempt_logins() {
    const auto exempt = [this](const std::string& member, const Application& application) {
        std::vector<Application> parts = with_rules(member, application);
        if (parts.empty()) parts.push_back(application);
        for (const Application& part : parts) {
            for (Application& site : login_sites(part))
                logins.emplace(std::move(site), LoginFinding::Exempt);
        }
    };
    for (const auto& [name, backend] : backends) {
        for (const Application& each : backend.in_force().applications) exempt(name, each);
    }
    for (const SiteRecord& each : vacant) exempt("", each.application);
    sites.visit_gaps([&](const RuleRecord& rule) { exempt("", rule.application); });
}

void Registry::handle_login_check(Instant now, const Application& site, bool is_allowed) {
    State& state = *state_;
    advance(state.latest, now);
    if (is_allowed ? state.logins.emplace(site, LoginFinding::Closed).second
                   : state.logins.erase(site) > 0)
        state.schedule_rebuild(now);
}

const LoginFindings& Registry::login_findings() const {
    return state_->logins;
}

Result<LoginBackends> Registry::State::login_backends(const RoutingTable& next,
                                                      const Application& site) {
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
        if (known == backends.end()) return would_admit(admission.config(), shown, site);
        const AdmissionDecision decision = admission_of(known->first, known->second);
        return !decision.closed() && !decision.refusal(site);
    };
    std::vector<const Application*> expected;
    if (std::ranges::any_of(next.closed, is_named)) {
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
            if (has_place(next, *each, domain)) domains.insert(domain);
        }
    }
    std::vector<Route> named;
    for (const Route& route : next.routes) {
        if (is_named(route.application)) named.push_back(route);
    }
    return choose_login_backends(std::move(named), std::move(domains), may_serve);
}

void Registry::State::settle_logins(RoutingTable& next, TableBuild& build,
                                    std::span<const SiteMemory::Announced> announced) {
    missing_logins.clear();
    drop_stale_findings(logins, next);
    // Also the logins of closed sites: their applications still trust the headers.
    LoginDomains domains;
    for (const SiteMemory::Announced& each : announced) domains.add(*each.application);
    sites.visit_gaps([&](const RuleRecord& rule) { domains.add(rule.application); });
    for (const Application& each : build.applications) {
        if (each.options->forward_auth && has_place(next, each, each.domains.front()))
            domains.add(each);
    }
    for (const Route& route : next.routes) domains.add(route.application);
    if (domains.empty()) return;

    std::map<std::string, std::size_t> upstreams_of_name;
    for (const Route& route : next.routes)
        upstreams_of_name[route.application.name.folded()] += route.upstreams.size();
    std::vector<Route*> closing;
    for (Route& route : next.routes) {
        const Application& site = route.application;
        route.login_headers = domains.headers_for(site);
        if (!site.options->forward_auth) continue;
        const std::string& service = site.options->forward_auth->application;
        auto login = login_backends(next, site);
        if (!login) {
            missing_logins.emplace(service, SiteKey::first_of(site));
            route.lacks_login = has_requests_without_login(*site.options);
            if (!route.lacks_login) closing.push_back(&route);
            const std::string reason = "forward-auth: the login service '" + service +
                                       "' is not served, so " +
                                       (route.lacks_login ? "all that needs a login" : "the site") +
                                       " is closed; " + login.error().message;
            for (const Upstream& each : route.upstreams) {
                build.refusals.add(each.member_name, site.name.text(),
                                   {RefusalKind::MissingLogin, reason});
            }
            continue;
        }
        if (is_closed_by(logins, site)) {
            route.lacks_login = true;
            continue;
        }
        route.is_login_held = login->is_held;
        if (login->tls || login->upstreams.size() < upstreams_of_name[service]) {
            route.login_upstreams = std::move(login->upstreams);
            route.login_tls = std::move(login->tls);
        }
    }
    for (Route* const route : closing) {
        next.closed.push_back(place_of(route->application));
        route->upstreams.clear();
    }
    std::erase_if(next.routes, [](const Route& route) { return route.upstreams.empty(); });
    sort_and_deduplicate(next.closed);
}

const std::map<std::string, SiteKey>& Registry::missing_logins() const {
    return state_->missing_logins;
}

std::optional<Route> Registry::login_of(const std::string& member_name,
                                        const Application& site) const {
    State& state = *state_;
    if (!member_name.empty() && !state.may_announce(member_name, site)) return std::nullopt;
    const std::vector<Application> ruled = state.with_rules(member_name, site);
    const Application& served = ruled.empty() ? site : ruled.front();
    if (!served.options->forward_auth) return std::nullopt;
    auto login = state.login_backends(*state.table, served);
    if (!login) return std::nullopt;
    return Route{.application = served,
                 .upstreams = std::move(login->upstreams),
                 .login_tls = std::move(login->tls)};
}

}  // namespace scrimp::service
