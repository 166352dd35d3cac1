#include "service/routing/login_services.h"

#include <algorithm>
#include <vector>

namespace scrimp::service {
namespace {

bool has_all_of(const Route& part, const Route& route) {
    return std::ranges::all_of(part.upstreams, [&route](const Upstream& upstream) {
        return std::ranges::count(route.upstreams, upstream.endpoint, &Upstream::endpoint) > 0;
    });
}

}  // namespace

LoginServices::LoginServices(std::span<const Route> routes) {
    std::map<std::string, std::vector<std::size_t>> named;
    for (const Route& route : routes) {
        if (const auto& login = route.application.options->forward_auth) named[login->application];
    }
    for (std::size_t i = 0; i < routes.size() && !named.empty(); ++i) {
        const auto found = named.find(routes[i].application.name.folded());
        if (found != named.end()) found->second.push_back(i);
    }
    for (const auto& [name, all] : named) {
        std::optional<std::size_t>& chosen = by_name_[name];
        if (all.empty()) continue;
        const std::size_t least =
            std::ranges::min(all, {}, [&](std::size_t i) { return routes[i].upstreams.size(); });
        const Application& application = routes[least].application;
        if (application.protocol == Protocol::Http && !application.options->forward_auth &&
            application.options->redirect_to.empty() &&
            std::ranges::all_of(
                all, [&](std::size_t i) { return has_all_of(routes[least], routes[i]); })) {
            chosen = least;
        }
    }
}

std::optional<std::size_t> LoginServices::of(const Application& application) const {
    const auto& login = application.options->forward_auth;
    return login ? by_name_.at(login->application) : std::nullopt;
}

bool LoginServices::has(const Route& route, std::size_t index) const {
    if (by_name_.empty()) return false;
    const auto found = by_name_.find(route.application.name.folded());
    return found != by_name_.end() && found->second == index;
}

}  // namespace scrimp::service
