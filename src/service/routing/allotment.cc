#include "service/routing/allotment.h"

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/routing/site_options.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

bool routes_by_path(const Application& each) {
    return !each.options->paths.empty();
}

/// `path` is empty if either application needs the whole domain.
RefusalCause place_conflict(const ClaimPool& rival, const Application& application,
                            const Domain& domain, std::string_view path) {
    const Application& other = *rival.application;
    const std::string& member = *rival.claims.front().member_name;
    const std::string place = fmt::format("'{}' on port {}", domain.text(), other.listen_port);
    if (other.name == application.name) {
        const bool is_protocol = other.protocol != application.protocol;
        return fmt::format(
            "{} {} announces; {} can have only one {}, so use the same on all backends",
            is_protocol ? fmt::format("protocol: {} here, {} as", name_of(application.protocol),
                                      name_of(other.protocol))
                        : "proxy-protocol: differs from what",
            member, place, is_protocol ? "protocol" : "setting");
    }
    const std::string held = fmt::format("{} is held by '{}'", place, other.name.text());
    const auto advice = [](const std::string& which) {
        return "; to share the domain, set paths on " + which +
               " application (\"/\" matches all other paths)";
    };
    if (!path.empty()) return {RefusalKind::PathTaken, fmt::format("'{}' of {}", path, held)};
    if (routes_by_path(application))
        return {RefusalKind::PathTaken, held + " as a whole" + advice("that")};
    return {RefusalKind::DomainTaken,
            routes_by_path(other) ? held + ", which routes by path" + advice("this") : held};
}

std::span<const Route> routes_named(std::span<const Route> routes, const Name& name) {
    return std::ranges::equal_range(
        routes, name, {}, [](const Route& route) -> const Name& { return route.application.name; });
}

/// The current route of the application's first domain; null if there is none. Its protocol and
/// paths may differ, since an operator may have changed them.
const Route* held_route(std::span<const Route> held, const Application& application) {
    for (const Route& route : routes_named(held, application.name)) {
        if (route.application.listen_port == application.listen_port &&
            std::ranges::binary_search(route.application.domains, application.domains.front()))
            return &route;
    }
    return nullptr;
}

bool is_before(const Claim& a, const Claim& b) {
    return std::tie(*a.member_name, a.endpoint) < std::tie(*b.member_name, b.endpoint);
}

/// Groups the claims into pools, and sorts those by their strength.
std::vector<ClaimPool> ranked_pools(std::vector<Claim>& claims, std::span<const Route> held,
                                    std::span<const SiteHolder> preferred) {
    const auto order_of = [](const Claim& a, const Claim& b) {
        // Most claims of one application point to the same object.
        return a.application == b.application ? std::strong_ordering::equal
                                              : pool_order(*a.application, *b.application);
    };
    std::ranges::sort(claims, [&](const Claim& a, const Claim& b) {
        const auto order = order_of(a, b);
        return order == 0 ? is_before(a, b) : order < 0;
    });
    std::multimap<std::array<std::ptrdiff_t, 5>, ClaimPool, std::greater<>> ranking;
    for (auto first = claims.cbegin(), last = first; first != claims.cend(); first = last) {
        while (last != claims.cend() && order_of(*last, *first) == 0) ++last;
        const Application& claimed = *first->application;
        const bool is_preferred = std::ranges::any_of(preferred, [&](const SiteHolder& each) {
            return each.place.name == claimed.name && claims_overlap(each.place, claimed);
        });
        ranking.insert({{std::count_if(first, last, can_vote), last - first, is_preferred,
                         has_routes(held, claimed), held_route(held, claimed) != nullptr},
                        {&claimed, {first, last}}});
    }
    const auto pools = std::views::values(ranking);
    return {pools.begin(), pools.end()};
}

RouteGroup whole_group(const ClaimPool& pool, std::span<const Route> held) {
    const Application& site = *pool.application;
    return {site, {pool.claims.begin(), pool.claims.end()}, held_route(held, site)};
}

/// A default name spells out a wildcard, and keeps only the beginning of a long domain.
bool is_named_after(const Name& name, const Domain& domain) {
    constexpr std::size_t compared_chars = 50;
    const std::string& text = domain.text();
    const std::string spelled = text.starts_with('*') ? "wildcard" + text.substr(1) : text;
    return name.folded().substr(0, compared_chars) == spelled.substr(0, compared_chars);
}

/// A target that is announced only for a path is not a replica of the site around that path, unless
/// both were deliberately given one name. The guards of that site still apply.
void separate_own_targets(RouteGroup& group) {
    const Application& site = group.application;
    std::set<std::pair<const std::string*, Endpoint>> outer_targets;
    for (const Claim& claim : group.claims) {
        if (serves_around(*claim.application, site))
            outer_targets.emplace(claim.member_name, claim.endpoint);
    }
    const auto is_outer = [&](const Claim& claim) {
        return outer_targets.contains({claim.member_name, claim.endpoint});
    };
    const auto is_own = [&](const Claim& claim) {
        return !is_outer(claim) && !is_standby(*claim.application);
    };
    const auto is_accidental = [&](const Claim& claim) {
        const auto gives_name = [&site](const Domain& domain) {
            return is_named_after(site.name, domain);
        };
        if (!is_outer(claim)) return false;
        if (!serves_around(*claim.application, site)) return true;  // An entry of `path-options`.
        return std::ranges::any_of(claim.application->domains, gives_name) &&
               serving_path_length(*claim.application, site) !=
                   without_slash(paths_of(site).front()).size();
    };
    if (std::ranges::none_of(group.claims, is_own) ||
        std::ranges::none_of(group.claims, is_accidental))
        return;
    for (Claim& claim : group.claims) {
        claim.only_guards = is_outer(claim);
        claim.fitness.is_reserve |= claim.only_guards;
    }
}

/// Sorts the claims. A backend that announces a path and one around it counts once, with the
/// options of the longer path.
void keep_closest_claims(RouteGroup& group) {
    const auto length = [&group](const Claim& claim) {
        return serving_path_length(*claim.application, group.application);
    };
    std::ranges::sort(group.claims, [&](const Claim& a, const Claim& b) {
        return is_before(a, b) || (!is_before(b, a) && length(a) > length(b));
    });
    for (const Claim& claim : std::exchange(group.claims, {})) {
        if (group.claims.empty() || is_before(group.claims.back(), claim) ||
            length(group.claims.back()) == length(claim))
            group.claims.push_back(claim);
    }
}

/// Divides the places of one application into groups, so that those of a group are served by the
/// same backends. `pools` are its pools, the strongest first. Usually there is one, but while a
/// domain is added host by host, the old domains have more backends than the new one. A backend
/// serves a path if it announces it or one around it.
std::vector<RouteGroup> groups_of(std::span<const ClaimPool> pools, std::span<const Route> held) {
    if (pools.size() == 1) return {whole_group(pools.front(), held)};
    using Serving = std::set<const ClaimPool*>;
    // All pools of a TCP or UDP application have the same place, which is the port.
    const bool is_port = is_stream(pools.front().application->protocol);
    std::map<Domain, std::map<std::string_view, Serving>> announced;
    for (const ClaimPool& pool : pools) {
        const Application& site = *(is_port ? pools.front() : pool).application;
        for (const Domain& domain : site.domains) {
            for (const std::string_view path : paths_of(site))
                announced[domain][without_slash(path)].insert(&pool);
        }
    }
    const bool is_whole = std::ranges::all_of(
        pools, [](const ClaimPool& pool) { return pool.application->options->paths.empty(); });
    std::map<std::pair<Serving, std::vector<std::string>>, std::vector<Domain>> domains_of;
    for (const auto& [domain, by_path] : announced) {
        std::map<Serving, std::vector<std::string>> paths;
        for (auto [path, serving] : by_path) {
            for (const std::string_view around : paths_around(path)) {
                if (by_path.contains(around)) serving.merge(Serving(by_path.at(around)));
            }
            paths[serving].emplace_back(path.empty() ? "/" : path);
        }
        for (auto& [serving, its_paths] : paths) {
            if (is_port || is_whole) its_paths.clear();
            domains_of[{serving, std::move(its_paths)}].push_back(domain);
        }
    }
    std::vector<RouteGroup> groups;
    for (auto& [who, domains] : domains_of) {
        const auto& [serving, paths] = who;
        RouteGroup& group = groups.emplace_back(
            RouteGroup{with_paths(*(*serving.begin())->application, paths), {}});
        group.application.domains = std::move(domains);
        for (const ClaimPool* const each : serving)
            std::ranges::copy(each->claims, std::back_inserter(group.claims));
        separate_own_targets(group);
        keep_closest_claims(group);
        group.incumbent = held_route(held, group.application);
    }
    return groups;
}

/// An application that loses a place still protects it with the guards of all its backends.
Application& add_lost_claim(Planning& planning, Claims& claims, const ClaimPool& pool) {
    const OptionVote vote(whole_group(pool, planning.previous.routes));
    const SharedOptions options =
        decide_guards({vote.site(), vote.ranked()}, planning.policy()).options;
    Application& lost = planning.plan.edits->lost_claims.emplace_back(*pool.application);
    if (has_guard(*options)) lost.options = options;
    claims.unrouted.push_back(
        {{&lost, pool.claims.front().member_name}, has_guard(*options), ClosingRight::OwnPlaces});
    return lost;
}

}  // namespace

std::optional<RefusalCause> PlaceTable::take(const ClaimPool& pool) {
    const Application& application = *pool.application;
    for (const Domain& domain : application.domains) {
        if (auto reason = conflict(application, domain)) return reason;
    }
    for (SiteKey& site : SiteKey::all_of(application)) places_.emplace(std::move(site), pool);
    ports_.emplace(port_key(application), &application);
    return std::nullopt;
}

std::optional<RefusalCause> PlaceTable::conflict(const Application& application,
                                                 const Domain& domain) const {
    const auto port = ports_.find(port_key(application));
    if (port == ports_.end()) return std::nullopt;
    const Application& first = *port->second;
    const Protocol protocol = (is_stream(application.protocol) ? application : first).protocol;
    if (is_stream(protocol)) {
        if (is_same_service(first, application)) return std::nullopt;
        return RefusalCause(RefusalKind::ListenPort,
                            fmt::format("{} is held by '{}', and {} cannot share a port",
                                        first.listen_port, first.name.text(), name_of(protocol)));
    }
    // An application without paths needs its domains whole.
    const SiteKey host = SiteKey::of(application, domain, "");
    for (auto at = places_.lower_bound(host); at != places_.end(); ++at) {
        const Application& other = *at->second.application;
        if (!at->first.has_host_of(host) || (routes_by_path(application) && routes_by_path(other)))
            break;
        if (!is_same_service(other, application))
            return place_conflict(at->second, application, domain, "");
    }
    for (const std::string& path : application.options->paths) {
        const auto at = places_.find(SiteKey::of(application, domain, path));
        if (at != places_.end() && !is_same_service(*at->second.application, application))
            return place_conflict(at->second, application, domain, path);
    }
    return std::nullopt;
}

const Application* PlaceTable::holder(const SiteKey& site) const {
    const auto found = places_.find(site);
    return found == places_.end() ? nullptr : found->second.application;
}

bool PlaceTable::is_taken(const Application& application, const Domain& domain) const {
    const Application* const whole = holder(SiteKey::of(application, domain, ""));
    return places_.contains({port_key(application)}) ||
           (whole != nullptr && !routes_by_path(*whole));
}

bool PlaceTable::holds_all(const Application& application, const Domain& domain) const {
    return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
        return places_.contains(SiteKey::of(application, domain, path));
    });
}

bool can_vote(const Claim& claim) {
    return claim.fitness.state != Availability::Initial &&
           claim.fitness.state != Availability::Draining;
}

bool has_routes(std::span<const Route> routes, const Application& application) {
    const std::span<const Route> named = routes_named(routes, application.name);
    return std::ranges::all_of(application.domains, [&](const Domain& domain) {
        return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
            return std::ranges::any_of(named, [&](const Route& route) {
                return is_same_service(route.application, application) &&
                       is_at(route.application, application.listen_port, domain, path);
            });
        });
    });
}

Allotment allot_places(Planning& planning, Claims& claims) {
    const std::span<const Route> previous = planning.previous.routes;
    Allotment allotment;
    PlaceTable& places = allotment.places;
    const auto is_less = [](const Application* a, const Application* b) {
        return service_order(*a, *b) < 0;
    };
    std::map<const Application*, std::vector<ClaimPool>, decltype(is_less)> winners(is_less);
    for (ClaimPool pool :
         ranked_pools(claims.routable, previous, planning.facts.ledger.ties.winners())) {
        if (const auto conflict = places.take(pool)) {
            for (const Claim& claim : pool.claims)
                planning.refusals.add(*claim.member_name, pool.application->name.text(), *conflict);
            Application& lost = add_lost_claim(planning, claims, pool);
            // The application still receives the domains that are free.
            Application& rest = claims.applications.emplace_back(*pool.application);
            const auto is_lost = [&](const Domain& each) {
                return places.conflict(rest, each).has_value();
            };
            std::erase_if(lost.domains, std::not_fn(is_lost));
            std::erase_if(rest.domains, is_lost);
            pool.application = &rest;
            if (rest.domains.empty() || places.take(pool)) continue;
        }
        winners[pool.application].push_back(pool);
    }
    for (const auto& [application, pools] : winners)
        std::ranges::move(groups_of(pools, previous), std::back_inserter(allotment.groups));
    return allotment;
}

}  // namespace scrimp::service
