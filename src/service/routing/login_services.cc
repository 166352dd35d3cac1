#include "service/routing/login_services.h"

#include <algorithm>
#include <utility>

#include "service/application/local.h"
#include "service/routing/places.h"

namespace scrimp::service {
namespace {

bool has_all_of(const Route& part, const Route& route) {
    return std::ranges::all_of(part.upstreams, [&route](const Upstream& upstream) {
        return std::ranges::count(route.upstreams, upstream.endpoint, &Upstream::endpoint) > 0;
    });
}

/// Which of the routes of one name is asked; `all` are their indexes.
std::optional<std::size_t> service_among(std::span<const Route> routes,
                                         const std::vector<std::size_t>& all) {
    if (all.empty()) return std::nullopt;
    const std::size_t least =
        std::ranges::min(all, {}, [&](std::size_t i) { return routes[i].upstreams.size(); });
    const Application& application = routes[least].application;
    const bool fits = application.protocol == Protocol::Http &&
                      !application.options->forward_auth && uses_port(*application.options) &&
                      std::ranges::all_of(
                          all, [&](std::size_t i) { return has_all_of(routes[least], routes[i]); });
    return fits ? std::optional(least) : std::nullopt;
}

bool finds_login_by_name(const Route& route) {
    return route.application.options->forward_auth && route.login_upstreams.empty();
}

}  // namespace

Result<std::vector<Upstream>> choose_login_upstreams(
    const std::string& service, std::vector<Route> named, std::set<Domain> expected,
    const std::function<bool(const std::string&)>& may_serve) {
    std::vector<std::size_t> counted;
    for (std::size_t i = 0; i < named.size(); ++i) {
        std::erase_if(named[i].upstreams,
                      [&](const Upstream& each) { return !may_serve(each.member_name); });
        if (named[i].upstreams.empty()) continue;
        counted.push_back(i);
        for (const Domain& domain : named[i].application.domains) expected.erase(domain);
    }
    const auto chosen = service_among(named, counted);
    if (chosen && expected.empty()) return std::move(named[*chosen].upstreams);
    const std::string cause = "forward-auth: the login service '" + service + "' is not served";
    if (counted.empty() && !named.empty()) {
        return fail(cause +
                    " by a machine that may serve this site, so the site is closed; start the "
                    "service, and see that its machine's admission rule and permit grant the site");
    }
    return fail(cause +
                ", so the site is closed; it must be the only application of that name, "
                "with the protocol http and no forward-auth of its own");
}

LoginServices::LoginServices(std::span<const Route> routes) {
    std::map<std::string, std::vector<std::size_t>> named;
    for (const Route& route : routes) {
        if (finds_login_by_name(route)) named[route.application.options->forward_auth->application];
    }
    for (std::size_t i = 0; i < routes.size() && !named.empty(); ++i) {
        const auto found = named.find(routes[i].application.name.folded());
        if (found != named.end()) found->second.push_back(i);
    }
    for (const auto& [name, all] : named) by_name_[name] = service_among(routes, all);
}

std::optional<std::size_t> LoginServices::of(const Route& route) const {
    if (!finds_login_by_name(route)) return std::nullopt;
    return by_name_.at(route.application.options->forward_auth->application);
}

bool LoginServices::has(const Route& route, std::size_t index) const {
    if (by_name_.empty()) return false;
    const auto found = by_name_.find(route.application.name.folded());
    return found != by_name_.end() && found->second == index;
}

void LoginDomains::add(const Application& application) {
    const auto& login = application.options->forward_auth;
    if (!login) return;
    for (const Domain& domain : application.domains) {
        on_[domain.text()].insert(login->headers.begin(), login->headers.end());
        for (const std::string& wildcard : wildcards_around(domain.text()))
            within_[wildcard].insert(login->headers.begin(), login->headers.end());
    }
}

std::optional<std::vector<std::string>> LoginDomains::headers_for(
    const Application& application) const {
    if (!has_requests(application)) return std::nullopt;
    bool has_login = false;
    std::set<std::string> names;
    const auto take = [&](const Headers& headers, const std::string& domain) {
        const auto found = headers.find(domain);
        if (found == headers.end()) return;
        has_login = true;
        names.insert(found->second.begin(), found->second.end());
    };
    for (const Domain& domain : application.domains) {
        take(on_, domain.text());
        take(within_, domain.text());
        for (const std::string& wildcard : wildcards_around(domain.text())) take(on_, wildcard);
    }
    if (!has_login) return std::nullopt;
    return std::vector(names.begin(), names.end());
}

}  // namespace scrimp::service
