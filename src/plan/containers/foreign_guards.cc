#include "plan/containers/foreign_guards.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/strings.h"
#include "service/table/route_index.h"
#include "service/table/route_samples.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

using Place = ForeignGuards::Place;

/// `pattern`: a name, `*` and an ending, or empty for all.
bool has_host(std::string_view pattern, std::string_view host) {
    return pattern.empty() || service::covers_host(pattern, host);
}

bool is_one_host(std::string_view pattern) {
    return !pattern.empty() && !pattern.starts_with('*');
}

/// What is left out of a comparison; each includes those before it.
enum class Ignoring : std::uint8_t { Nothing, Port, Host, Path };

/// The route's place with the longest path that matches the request; null if there is none.
const RulePlace* match(const ForeignRoute& route, const Place& request,
                       Ignoring ignoring = Ignoring::Nothing) {
    if (ignoring < Ignoring::Port && !route.ports.empty() && !route.ports.contains(request.port))
        return nullptr;
    const RulePlace* longest = nullptr;
    for (const RulePlace& each : route.places) {
        if (ignoring < Ignoring::Host && !has_host(each.host, request.domain)) continue;
        if (ignoring < Ignoring::Path && !request.path.starts_with(each.path)) continue;
        if (longest == nullptr || each.path.size() > longest->path.size()) longest = &each;
    }
    return longest;
}

bool includes_request(const Place& place, const Place& request) {
    return place.port == request.port && has_host(place.domain, request.domain) &&
           service::RouteMatcher{.path = place.path}.contains(request.path);
}

/// Returns the places to which a balancer sends the request. They all have the same domain and
/// path.
std::vector<const Place*> receiving_places(const Place& request, std::span<const Place> all) {
    service::RoutingTable table;
    std::vector<const Place*> places;
    for (const Place& place : all) {
        if (!includes_request(place, request)) continue;
        const auto domain = service::Domain::parse(place.domain);
        if (!domain) continue;
        places.push_back(&place);
        table.routes.push_back(service::placeholder_route(place.port, *domain, place.path));
    }
    const service::RouteIndex index(table);
    const auto* const receiver = index.match(request.port, request.domain, request.path);
    if (receiver == nullptr) return places;
    const auto site = service::SiteKey::first_of(*receiver->application);
    std::erase_if(places, [&site](const Place* each) {
        return each->domain != site.domain || service::without_slash(each->path) != site.path;
    });
    return places;
}

/// A label of ours replaces a guard of its kind: the operator has said so.
bool keeps(const ContainerSite& site, const ForeignGuard& guard) {
    const Json& ours = value_at(site.keys, guard.key);
    if (ours.empty() || ours == Json("")) return false;
    const Json& inherited = value_at(site.inherited, guard.key);
    return inherited.is_null() || guard.value.is_null() || inherited == guard.value;
}

std::string dropped_guard_text(const ForeignGuard& guard, const RulePlace& target,
                               const ContainerSite& serving) {
    const std::string site = target.host + target.path;
    if (guard.key.empty()) {
        return fmt::format(
            "{} may restrict access to {}, and cannot be honoured; configure that site and its "
            "access rules with scrimplb.* labels, then remove all labels of the other proxy",
            guard.label, site);
    }
    return fmt::format(
        "{} restricts access to {}, and that restriction would be lost; {}add the label "
        "scrimplb.{}",
        guard.label, site,
        !guard.value.is_null() && !serving.inherited.is_null()
            ? "give its router the same middleware, or "
            : "",
        guard.key);
}

/// The other proxy ignores a container that has stopped, and a later one of its service replaces
/// it.
bool is_in_force(const Container& container, std::span<const Container> all) {
    if (container.proxy.kind == ProxyKind::Caddy) return true;  // It has stopped for the move.
    if (container.has_stopped()) return false;
    return container.service.empty() || std::ranges::none_of(all, [&](const Container& other) {
               return other.service == container.service && other.project == container.project &&
                      other.created > container.created && other.status == "running";
           });
}

}  // namespace

ForeignGuards::ForeignGuards(std::span<const Container> containers) : containers_(containers) {
    for (const Container& container : containers) {
        std::vector<ForeignRoute>& routes =
            routes_.emplace_back(traefik_routes(container, containers));
        std::ranges::move(nginx_proxy_routes(container.labels, containers),
                          std::back_inserter(routes));
        std::ranges::move(caddy_routes(container, containers), std::back_inserter(routes));
        for (ForeignRoute& route : routes) {
            if (route.guards.empty()) continue;
            guarded_.insert(route.places.begin(), route.places.end());
            partial_.insert(route.partial_places.begin(), route.partial_places.end());
            if (is_in_force(container, containers)) continue;
            for (ForeignGuard& guard : route.guards) guard.is_local = true;
        }
    }
}

std::vector<Place> ForeignGuards::guarded_paths(std::size_t container) const {
    std::vector<Place> places;
    for (const ForeignRoute& route : routes_[container]) {
        if (std::ranges::all_of(route.guards, &ForeignGuard::is_local)) continue;
        for (const auto& [host, path] : route.places) {
            // The highest port is the one with TLS, to which plain requests are redirected.
            if (is_one_host(host) && !path.empty() && !route.ports.empty())
                places.push_back({*route.ports.rbegin(), host, path, container});
        }
    }
    return places;
}

std::vector<ForeignGuard> ForeignGuards::own_guards(const Place& request) const {
    const std::vector<ForeignRoute>& routes = routes_[request.container];
    // Our labels may have moved the site to another port, domain or path.
    Ignoring ignoring = Ignoring::Path;
    for (const Ignoring less : {Ignoring::Host, Ignoring::Port, Ignoring::Nothing}) {
        const auto matches = [&](const ForeignRoute& each) {
            return each.is_exact && match(each, request, less) != nullptr;
        };
        if (std::ranges::any_of(routes, matches)) ignoring = less;
    }
    std::vector<ForeignGuard> guards;
    for (const ForeignRoute& route : routes) {
        const RulePlace* const guarded = match(route, request, ignoring);
        const auto is_exception = [&](const ForeignRoute& other) {
            const RulePlace* const inner =
                match(other, request, std::min(ignoring, Ignoring::Host));
            return inner != nullptr && other.is_exact && other.priority > route.priority &&
                   inner->path.size() > guarded->path.size();
        };
        if (guarded != nullptr && std::ranges::none_of(routes, is_exception))
            guards.insert(guards.end(), route.guards.begin(), route.guards.end());
    }
    return guards;
}

std::vector<ForeignGuard> ForeignGuards::guards_of_others(const Place& request) const {
    std::optional<std::int64_t> own_priority;
    for (const ForeignRoute& route : routes_[request.container]) {
        if (route.is_exact && match(route, request) != nullptr)
            own_priority = std::max(own_priority, std::optional(route.priority));
    }
    std::vector<ForeignGuard> guards;
    for (std::size_t other = 0; other < routes_.size(); ++other) {
        for (const ForeignRoute& route : routes_[other]) {
            const RulePlace* const guarded = route.guards.empty() ? nullptr : match(route, request);
            if (other == request.container || guarded == nullptr) continue;
            // A site that the other proxy never had may take a path or a name from within the
            // route.
            const bool is_itself = guarded->host == request.domain &&
                                   trimmed(guarded->path, "/") == trimmed(request.path, "/");
            if (own_priority ? *own_priority > route.priority : !is_itself) continue;
            for (const ForeignGuard& guard : route.guards) {
                if (!guard.is_local)
                    guards.emplace_back(guard).label += " of " + containers_[other].name;
            }
        }
    }
    return guards;
}

std::optional<ForeignGuard> ForeignGuards::lost_guard(const Place& place, const RulePlace& target,
                                                      std::span<const Place> all) const {
    const Place request{place.port, target.host, target.path, place.container, place.site};
    if (!includes_request(place, request)) return std::nullopt;
    std::vector<ForeignGuard> guards = own_guards(request);
    std::ranges::move(guards_of_others(request), std::back_inserter(guards));
    if (guards.empty()) return std::nullopt;
    const std::vector<const Place*> receivers = receiving_places(request, all);
    const auto is_this_place = [&place](const Place* each) {
        return each->domain == place.domain && each->path == place.path;
    };
    if (!receivers.empty() && std::ranges::none_of(receivers, is_this_place)) return std::nullopt;
    for (const ForeignGuard& guard : guards) {
        // Balancers apply the guards of all containers that announce one place.
        const auto keeps_guard = [&guard](const Place* each) {
            return each->site != nullptr && keeps(*each->site, guard);
        };
        if (std::ranges::none_of(receivers, keeps_guard)) return guard;
    }
    return std::nullopt;
}

Result<void> ForeignGuards::check(const Place& place, std::span<const Place> all) const {
    if (guarded_.empty() || place.site == nullptr || place.site->keys.contains("redirect-to"))
        return {};
    // The guards of a request change only where a guarded route begins.
    std::set<RulePlace> beginnings = {{place.domain, place.path}};
    for (const auto& [host, path] : guarded_) {
        beginnings.insert({has_host(place.domain, host) ? host : place.domain,
                           path.starts_with(place.path) ? path : place.path});
    }
    for (const RulePlace& target : beginnings) {
        if (const auto guard = lost_guard(place, target, all))
            return fail(dropped_guard_text(*guard, target, *place.site));
    }
    return {};
}

std::vector<RulePlace> ForeignGuards::partly_guarded(const Place& place,
                                                     std::span<const Place> all) const {
    std::vector<RulePlace> prefixes;
    if (place.site == nullptr || place.site->keys.contains("redirect-to")) return prefixes;
    for (const auto& [pattern, path] : partial_) {
        const std::string& host = has_host(place.domain, pattern) ? pattern : place.domain;
        const auto is_shorter = [&host, &name = path](const RulePlace& each) {
            return each.host == host && name.starts_with(each.path);
        };
        if (std::ranges::any_of(prefixes, is_shorter)) continue;
        // No site has a path with a star, so this stands for all longer names.
        if (has_host(pattern, host) && lost_guard(place, {host, path + "*"}, all))
            prefixes.push_back({host, path});
    }
    return prefixes;
}

}  // namespace scrimp::plan
