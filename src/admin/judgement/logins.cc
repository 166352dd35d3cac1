#include "admin/judgement/logins.h"

#include <algorithm>
#include <map>
#include <optional>

#include "admin/judgement/site_problems.h"
#include "base/strings.h"
#include "problems/certificate_kinds.h"

namespace scrimp::admin {

void judge_login_services(const std::vector<RouteRow>& routes, std::vector<Site>& sites) {
    std::map<std::string, std::optional<Site>> services;
    for (const RouteRow& route : routes) {
        if (!route.login.empty()) services[route.login];
    }
    if (services.empty()) return;
    for (const Site& site : sites) {
        const auto named = services.find(lower(site.application));
        if (named == services.end()) continue;
        if (!named->second || site.state != SiteState::Down) named->second = site;
    }
    for (std::size_t at = 0; at < routes.size(); ++at) {
        const RouteRow& route = routes[at];
        const std::optional<Site>& service = services[route.login];
        const bool has_healthy = std::ranges::count(route.upstreams, service::Availability::Healthy,
                                                    &UpstreamRow::state) > 0;
        Site& site = sites[at];
        // A service that guards its own site already shows its problem there.
        if (lower(site.application) == route.login) continue;
        // A service may check requests although browsers refuse its certificate.
        if (!service || service->state != SiteState::Down || !has_healthy ||
            service->problem.is(problems::certificate_expired))
            continue;
        site.set(route.has_open_part ? SiteState::Degraded : SiteState::Down, service->problem,
                 service->since);
        site.is_planned = service->is_planned;
        site.context = "Its authentication service " + service->application + " is down.";
    }
}

void judge_logins(const std::vector<service::OpenLogin>& open, std::vector<Site>& sites) {
    for (Site& site : sites) {
        const auto found = std::ranges::find_if(open, [&site](const service::OpenLogin& login) {
            const service::Application& each = login.site;
            return each.name.text() == site.application && each.listen_port == site.listen_port &&
                   std::ranges::count(site.domains, each.domains.front().text()) > 0;
        });
        if (found == open.end()) continue;
        // The 503 responses of a closed site must not be reported as the application's errors.
        if (site.state == SiteState::Down && (site.is_planned || !found->is_closed)) continue;
        const bool is_down = found->is_closed &&
                             std::ranges::count(site.guards, service::option_key::forward_auth) > 0;
        if (is_down || site.state != SiteState::Down)
            site.set(is_down ? SiteState::Down : SiteState::Degraded, open_login_problem(*found));
    }
}

}  // namespace scrimp::admin
