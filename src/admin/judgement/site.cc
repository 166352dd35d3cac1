#include "admin/judgement/site.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/typed_domain.h"
#include "service/table/places.h"

namespace scrimp::admin {
namespace {

/// Returns the first place, by which people know the site: "shop.example/admin and 2 more". A TCP
/// or UDP site is named as in commands: "udp://game.example:7777".
std::string name_of_site(const RouteRow& route) {
    const auto& [domains, paths] = std::tie(route.domains, route.paths);
    if (domains.empty()) return route.application + " on port " + std::to_string(route.listen_port);
    std::string name = typed_domain(domains.front());
    if (route.protocol == "tcp" || route.protocol == "udp") {
        name = route.protocol + "://" + name + ":" + std::to_string(route.listen_port);
    }
    if (!paths.empty() && paths.front() != "/") name += paths.front();
    const std::size_t places = domains.size() * std::max<std::size_t>(paths.size(), 1);
    return places == 1 ? name : name + " and " + std::to_string(places - 1) + " more";
}

std::string url_of_site(const RouteRow& route) {
    const auto domain = std::ranges::find_if(
        route.domains, [](const std::string& each) { return !each.starts_with('*'); });
    if (domain == route.domains.end() || route.protocol == "tcp" || route.protocol == "udp")
        return "";
    const bool is_plain = route.is_plain || route.listen_port == 80;
    const bool is_implied = route.listen_port == (is_plain ? 80 : 443);
    return fmt::format("http{}://{}{}{}", is_plain ? "" : "s", *domain,
                       is_implied ? "" : fmt::format(":{}", route.listen_port),
                       route.paths.empty() ? "/" : route.paths.front());
}

/// Equal for the paths of one application.
auto application_key(const Site& site) {
    return std::tie(site.application, site.listen_port, site.domains);
}
using ApplicationKey = decltype(application_key(Site()));

}  // namespace

void keep_traffic_once(std::vector<Site>& sites) {
    std::map<ApplicationKey, Site*> shortest;
    for (Site& site : sites) {
        if (!site.traffic || site.is_rival) continue;
        const auto [kept, is_first] = shortest.try_emplace(application_key(site), &site);
        if (is_first) continue;
        const bool is_shorter = site.place.size() < kept->second->place.size();
        (is_shorter ? std::exchange(kept->second, &site) : &site)->traffic.reset();
    }
}

void Site::set(SiteState new_state, Problem cause, std::optional<std::int64_t> began) {
    state = new_state;
    is_planned = is_served_anyway = false;
    problem = std::move(cause);
    context.clear();
    since = began;
    if (state == SiteState::Down) serving = 0;
}

void Site::set_served_anyway(Problem cause, std::optional<std::int64_t> began) {
    set(SiteState::Degraded, std::move(cause), began);
    is_served_anyway = true;
    context = "Visitors are still served.";
}

std::vector<std::string> places_of(const RouteRow& route) {
    const std::string port = ":" + std::to_string(route.listen_port);
    if (route.protocol == "tcp" || route.protocol == "udp") return {route.protocol + port};
    std::vector<std::string> places;
    for (const std::string& domain : route.domains) {
        if (route.paths.empty()) places.push_back(domain + port);
        for (const std::string& path : route.paths) {
            places.push_back((domain + port).append(service::without_slash(path)));
        }
    }
    if (places.empty()) places.push_back(route.application + port);
    return places;
}

Site site_of(const RouteRow& route) {
    return {.application = route.application,
            .listen_port = route.listen_port,
            .protocol = route.protocol,
            .domains = route.domains,
            .name = name_of_site(route),
            .place = places_of(route).front(),
            .url = url_of_site(route),
            .backends = route.upstreams.size(),
            .traffic = route.traffic,
            .guards = route.guards,
            .has_certificate_gap = static_cast<bool>(route.certificate_gap),
            .has_cache = route.has_cache};
}

std::string_view name_of(SiteState state) {
    constexpr std::array<std::string_view, 3> names{"up", "degraded", "down"};
    return names[static_cast<std::size_t>(state)];
}

bool is_well(const Site& site) {
    return site.state == SiteState::Up || site.is_planned;
}

std::string_view word_of(const Site& site) {
    return site.is_planned && site.state == SiteState::Down ? "maintenance" : name_of(site.state);
}

SiteCounts counts_of(const std::vector<Site>& sites) {
    SiteCounts counts;
    std::set<ApplicationKey> counted;
    for (const Site* const each : by_urgency(sites)) {
        const Site& site = *each;
        if (!counted.insert(application_key(site)).second) continue;
        if (site.state == SiteState::Up) {
            ++counts.up;
        } else if (site.is_planned) {
            ++counts.planned;
        } else {
            ++(site.state == SiteState::Degraded ? counts.degraded : counts.down);
        }
    }
    return counts;
}

int urgency_of(const Site& site) {
    if (site.state == SiteState::Up) return 3;
    if (site.is_planned) return 2;
    return site.state == SiteState::Degraded ? 1 : 0;
}

std::vector<const Site*> by_urgency(const std::vector<Site>& sites) {
    std::vector<const Site*> ordered;
    ordered.reserve(sites.size());
    for (const Site& site : sites) {
        if (!site.is_rival) ordered.push_back(&site);
    }
    std::ranges::stable_sort(ordered, {}, [](const Site* site) { return urgency_of(*site); });
    return ordered;
}

}  // namespace scrimp::admin
