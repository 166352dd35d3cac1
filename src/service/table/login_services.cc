#include "service/table/login_services.h"

#include <algorithm>
#include <utility>

#include "base/replace.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

bool has_all_of(const Route& part, const Route& route) {
    return std::ranges::all_of(part.upstreams, [&route](const Upstream& upstream) {
        return std::ranges::count(route.upstreams, upstream.endpoint, &Upstream::endpoint) > 0;
    });
}

/// A service may guard its own site: checks go directly to its upstreams, so they cannot loop.
bool depends_on_other_service(const Application& application) {
    const auto& login = application.options->forward_auth;
    return login && login->application != application.name.folded();
}

/// Which of the routes of one name is asked; `all` are their indexes.
std::optional<std::size_t> service_among(std::span<const Route> routes,
                                         const std::vector<std::size_t>& all) {
    if (all.empty()) return std::nullopt;
    const std::size_t least =
        std::ranges::min(all, {}, [&](std::size_t i) { return routes[i].upstreams.size(); });
    const Application& application = routes[least].application;
    const bool fits = has_requests(application) && !is_grpc(application.protocol) &&
                      !depends_on_other_service(application) && uses_port(*application.options) &&
                      std::ranges::all_of(
                          all, [&](std::size_t i) { return has_all_of(routes[least], routes[i]); });
    return fits ? std::optional(least) : std::nullopt;
}

bool finds_login_by_name(const Route& route) {
    return route.application.options->forward_auth && route.login_upstreams.empty() &&
           !route.lacks_login;
}

std::optional<LoginTls> login_tls_of(const Application& service) {
    if (service.protocol != Protocol::Https) return std::nullopt;
    const Options& options = *service.options;
    std::string host =
        options.host_header.empty() ? service.domains.front().text() : options.host_header;
    replace_all(host, "*", "any");
    return LoginTls{std::move(host), options.verify_backend.value_or(false), options.tls_name};
}

}  // namespace

Result<LoginBackends> choose_login_backends(
    std::vector<Route> named, std::set<Domain> expected,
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
    if (chosen && expected.empty()) {
        return LoginBackends{std::move(named[*chosen].upstreams),
                             login_tls_of(named[*chosen].application), named[*chosen].is_held};
    }
    if (named.empty()) return fail("start it, or correct its name in forward-auth");
    if (counted.empty()) {
        return fail("start it on a machine whose admission rule and permit grant this site");
    }
    return fail(
        "it must be the only application of that name, with the protocol http or https, and it "
        "must not use another application for forward-auth");
}

bool has_requests_without_login(const Options& options) {
    return !options.forward_auth->open_paths.empty() || needs_either(options) || has_links(options);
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
    for (const auto& [name, all] : named) {
        const auto found = service_among(routes, all);
        by_name_[name] = found && !login_tls_of(routes[*found].application) ? found : std::nullopt;
    }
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
