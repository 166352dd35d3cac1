#include "proxy/caddy/route_list.h"

#include <tuple>
#include <utility>

namespace scrimp::proxy {
namespace {

std::string_view wildcard_suffix(std::string_view domain) {
    return domain.starts_with('*') ? domain.substr(1) : "";
}

/// Rules with equal keys become one route. Each closed host has its own route.
auto route_order(const service::RouteIndex::HostKey& host, const service::RouteMatcher& rule) {
    const auto& [port, domain] = host;
    return std::tuple(static_cast<std::uint16_t>(port), ~service::route_priority(domain, ""),
                      wildcard_suffix(domain), rule.rank(), rule.is_closed() ? domain : "",
                      rule.route, rule.has_formats);
}

}  // namespace

std::map<std::uint16_t, std::vector<CaddyRoute>> caddy_route_lists(
    const service::RouteIndex& index) {
    std::map<decltype(route_order({}, {})), CaddyRoute> ordered;
    for (const auto& [key, host] : index.hosts()) {
        for (const service::RouteMatcher& rule : host.rules()) {
            const CaddyRoute first{&rule, wildcard_suffix(key.second)};
            CaddyRoute& route = ordered.try_emplace(route_order(key, rule), first).first->second;
            if (route.suffix.empty()) route.hosts.push_back(host.domain().text());
        }
    }
    std::map<std::uint16_t, std::vector<CaddyRoute>> lists;
    for (auto& [order, route] : ordered) lists[std::get<0>(order)].push_back(std::move(route));
    return lists;
}

}  // namespace scrimp::proxy
