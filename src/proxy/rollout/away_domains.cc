#include "proxy/rollout/away_domains.h"

#include <set>

namespace scrimp::proxy::rollout {
namespace {

/// How long a domain is remembered, and how many domains are.
constexpr Duration away_longest = std::chrono::hours{72};
constexpr std::size_t away_max = 1000;

std::set<service::Domain> domains_on(std::uint16_t port, const Routes& routes) {
    std::set<service::Domain> domains;
    for (const service::Route* const route : routes) {
        const service::Application& application = route->application;
        if (application.listen_port != port) continue;
        domains.insert(application.domains.begin(), application.domains.end());
    }
    return domains;
}

}  // namespace

void AwayDomains::update(Instant now, const Routes& served, const Routes& next,
                         RenderOptions& options) {
    const std::set<service::Domain> before = domains_on(options.https_port, served);
    const std::set<service::Domain> after = domains_on(options.https_port, next);
    if (before == after) return;
    for (const service::Domain& domain : before) {
        if (!after.contains(domain) && since_.size() < away_max) since_.try_emplace(domain, now);
    }
    std::erase_if(since_, [&](const auto& each) {
        return after.contains(each.first) || now - each.second > away_longest;
    });
    options.away.clear();
    for (const auto& [domain, since] : since_) options.away.push_back(domain);
}

}  // namespace scrimp::proxy::rollout
