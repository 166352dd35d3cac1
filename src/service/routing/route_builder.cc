#include "service/routing/route_builder.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <iterator>
#include <optional>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/assert.h"
#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/local.h"
#include "service/sites/site_caches.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::service {
namespace {

using Claim = RouteBuilder::Claim;

/// The backends that announce an application with the same places.
struct Pool {
    const Application* application;  ///< It has the places that the pool competes for.
    std::span<const Claim> claims;
};

/// The places of one application that the same backends serve.
struct Share {
    Application application;    ///< As the strongest pool announces it, with these places only.
    std::vector<Claim> claims;  ///< Sorted by is_before().
    const Route* incumbent = nullptr;  ///< See held_route().
};

/// Gives each (port, domain, path) to the first application that takes it. TCP and UDP requests
/// name no domain, so their applications take the whole port. Pools of one application may share a
/// place.
class PlaceTable {
  public:
    /// Takes everything that the pool needs, or nothing. In that case returns the conflict.
    std::optional<RefusalCause> take(const Pool& pool) {
        const Application& application = *pool.application;
        for (const Domain& domain : application.domains) {
            if (auto reason = conflict(application, domain)) return reason;
        }
        for (SiteKey& site : SiteKey::all_of(application)) places_.emplace(std::move(site), pool);
        ports_.emplace(port_key(application), &application);
        return std::nullopt;
    }

    /// Returns why the application cannot have its places in the domain, if it cannot.
    [[nodiscard]] std::optional<RefusalCause> conflict(const Application& application,
                                                       const Domain& domain) const {
        const auto port = ports_.find(port_key(application));
        if (port == ports_.end()) return std::nullopt;
        const Application& first = *port->second;
        const Protocol protocol = (is_stream(application.protocol) ? application : first).protocol;
        if (is_stream(protocol)) {
            if (is_same_service(first, application)) return std::nullopt;
            return RefusalCause(
                RefusalKind::ListenPort,
                fmt::format("{} is held by '{}', and {} cannot share a port", first.listen_port,
                            first.name.text(), name_of(protocol)));
        }
        // An application without paths needs its domains whole.
        const SiteKey host = SiteKey::of(application, domain, "");
        for (auto at = places_.lower_bound(host); at != places_.end(); ++at) {
            const Application& other = *at->second.application;
            if (!at->first.has_host_of(host) || (has_paths(application) && has_paths(other))) break;
            if (!is_same_service(other, application))
                return rejection(at->second, application, domain, "");
        }
        for (const std::string& path : application.options->paths) {
            const auto at = places_.find(SiteKey::of(application, domain, path));
            if (at != places_.end() && !is_same_service(*at->second.application, application))
                return rejection(at->second, application, domain, path);
        }
        return std::nullopt;
    }

    [[nodiscard]] const Application* holder(const SiteKey& site) const {
        const auto found = places_.find(site);
        return found == places_.end() ? nullptr : found->second.application;
    }

    /// Whether an application has the whole domain or the whole port.
    [[nodiscard]] bool is_taken(const Application& application, const Domain& domain) const {
        const Application* const whole = holder(SiteKey::of(application, domain, ""));
        return places_.contains({port_key(application)}) ||
               (whole != nullptr && !has_paths(*whole));
    }

    /// Whether each of the application's paths in the domain has a holder.
    [[nodiscard]] bool holds_all(const Application& application, const Domain& domain) const {
        return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
            return places_.contains(SiteKey::of(application, domain, path));
        });
    }

  private:
    static bool has_paths(const Application& each) { return !each.options->paths.empty(); }

    /// `path` is empty if either application needs the whole domain.
    static RefusalCause rejection(const Pool& rival, const Application& application,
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
        if (has_paths(application))
            return {RefusalKind::PathTaken, held + " as a whole" + advice("that")};
        return {RefusalKind::DomainTaken,
                has_paths(other) ? held + ", which routes by path" + advice("this") : held};
    }

    std::map<SiteKey, Pool> places_;
    std::map<std::uint32_t, const Application*> ports_;  ///< The first application on each port.
};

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

/// A backend that is starting or draining does not count in a vote.
bool is_settled(const Claim& claim) {
    return claim.fitness.state != Availability::Initial &&
           claim.fitness.state != Availability::Draining;
}

bool is_before(const Claim& a, const Claim& b) {
    return std::tie(*a.member_name, a.endpoint) < std::tie(*b.member_name, b.endpoint);
}

/// Groups the claims into pools, and sorts those by their strength (service/routing/registry.h).
std::vector<Pool> ranked_pools(std::vector<Claim>& claims, std::span<const Route> held,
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
    std::multimap<std::array<std::ptrdiff_t, 5>, Pool, std::greater<>> ranking;
    for (auto first = claims.cbegin(), last = first; first != claims.cend(); first = last) {
        while (last != claims.cend() && order_of(*last, *first) == 0) ++last;
        const Application& claimed = *first->application;
        const bool is_preferred = std::ranges::any_of(preferred, [&](const SiteHolder& each) {
            return each.place.name == claimed.name && claims_overlap(each.place, claimed);
        });
        ranking.insert({{std::count_if(first, last, is_settled), last - first, is_preferred,
                         is_held(held, claimed), held_route(held, claimed) != nullptr},
                        {&claimed, {first, last}}});
    }
    const auto pools = std::views::values(ranking);
    return {pools.begin(), pools.end()};
}

Share whole_share(const Pool& pool, std::span<const Route> held) {
    const Application& site = *pool.application;
    return {site, {pool.claims.begin(), pool.claims.end()}, held_route(held, site)};
}

/// The options that most settled backends announce, then those in force, then the first in sort
/// order. Standbys vote only if there is no regular backend. The guards of all backends apply.
SharedOptions voted_options(const Share& share) {
    const SharedOptions& first = share.claims.front().application->options;
    const std::vector<std::string>& paths = share.application.options->paths;
    const auto agrees = [&](const Claim& claim) { return claim.application->options == first; };
    if (std::ranges::all_of(share.claims, agrees) && first->paths == paths && !first->standby &&
        !first->shared_data && first->tls_name.empty())
        return first;
    const auto rank_of = [](const Claim& claim) {
        return std::pair(!is_standby(*claim.application) && !claim.only_guards, is_settled(claim));
    };
    const auto voting_rank = rank_of(std::ranges::max(share.claims, {}, rank_of));
    std::map<Options, std::size_t> votes;
    bool has_tls_name = false;
    for (const Claim& claim : share.claims) {
        Options options = *claim.application->options;
        options.application_host.clear();  // It is in the endpoints.
        options.standby.reset();
        options.shared_data.reset();
        has_tls_name |= !std::exchange(options.tls_name, {}).empty();
        options.paths = paths;
        votes[std::move(options)] += rank_of(claim) == voting_rank ? 1U : 0U;
    }
    std::vector<const Options*> ranked;
    ranked.reserve(votes.size());
    for (const auto& [options, count] : votes) ranked.push_back(&options);
    const auto is_in_force = [&](const Options& options) {
        if (share.incumbent == nullptr) return false;
        Options routed = *share.incumbent->application.options;
        routed.tls_name.clear();  // TrustedTargets sets these two after the vote.
        if (has_tls_name && !options.verify_backend) routed.verify_backend.reset();
        return routed == options;
    };
    std::ranges::stable_sort(ranked, std::greater(), [&](const Options* each) {
        return std::pair(votes.at(*each), is_in_force(*each));
    });
    Options settled = *ranked.front();
    merge_guards(settled, ranked);
    return SharedOptions(std::move(settled));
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
void separate_own_targets(Share& share) {
    const Application& site = share.application;
    std::set<std::pair<const std::string*, Endpoint>> outer_targets;
    for (const Claim& claim : share.claims) {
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
    if (std::ranges::none_of(share.claims, is_own) ||
        std::ranges::none_of(share.claims, is_accidental))
        return;
    for (Claim& claim : share.claims) {
        claim.only_guards = is_outer(claim);
        claim.fitness.is_reserve |= claim.only_guards;
    }
}

/// Sorts the claims. A backend that announces a path and one around it counts once, with the
/// options of the longer path.
void keep_closest_claims(Share& share) {
    const auto length = [&share](const Claim& claim) {
        return serving_path_length(*claim.application, share.application);
    };
    std::ranges::sort(share.claims, [&](const Claim& a, const Claim& b) {
        return is_before(a, b) || (!is_before(b, a) && length(a) > length(b));
    });
    for (const Claim& claim : std::exchange(share.claims, {})) {
        if (share.claims.empty() || is_before(share.claims.back(), claim) ||
            length(share.claims.back()) == length(claim))
            share.claims.push_back(claim);
    }
}

/// Divides the places of one application into groups, so that those of a group are served by the
/// same backends. `pools` are its pools, the strongest first. Usually there is one, but while a
/// domain is added host by host, the old domains have more backends than the new one. A backend
/// serves a path if it announces it or one around it.
std::vector<Share> shares_of(std::span<const Pool> pools, std::span<const Route> held) {
    if (pools.size() == 1) return {whole_share(pools.front(), held)};
    using Serving = std::set<const Pool*>;
    // All pools of a TCP or UDP application have the same place, which is the port.
    const bool is_port = is_stream(pools.front().application->protocol);
    std::map<Domain, std::map<std::string_view, Serving>> announced;
    for (const Pool& pool : pools) {
        const Application& site = *(is_port ? pools.front() : pool).application;
        for (const Domain& domain : site.domains) {
            for (const std::string_view path : paths_of(site))
                announced[domain][without_slash(path)].insert(&pool);
        }
    }
    const bool is_whole = std::ranges::all_of(
        pools, [](const Pool& pool) { return pool.application->options->paths.empty(); });
    std::map<std::pair<Serving, std::vector<std::string>>, std::vector<Domain>> groups;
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
            groups[{serving, std::move(its_paths)}].push_back(domain);
        }
    }
    std::vector<Share> shares;
    for (auto& [who, domains] : groups) {
        const auto& [serving, paths] = who;
        Share& share =
            shares.emplace_back(Share{with_paths(*(*serving.begin())->application, paths), {}});
        share.application.domains = std::move(domains);
        for (const Pool* const each : serving)
            std::ranges::copy(each->claims, std::back_inserter(share.claims));
        separate_own_targets(share);
        keep_closest_claims(share);
        share.incumbent = held_route(held, share.application);
    }
    return shares;
}

/// A folder or a socket of this balancer gets all requests while it is healthy, whatever the vote.
/// A socket also keeps the route while requests wait for its deployment.
void take_local_path(Application& routed, const Share& share) {
    const auto serves = [](const Claim& claim) {
        return claim.fitness.state == Availability::Healthy && !claim.fitness.is_reserve;
    };
    const bool any_serves = std::ranges::any_of(share.claims, serves);
    const auto local = std::ranges::find_if(share.claims, [&](const Claim& claim) {
        return (any_serves ? serves(claim) : claim.fitness.can_hold && !claim.fitness.is_reserve) &&
               !local_path(*claim.application->options).empty();
    });
    const bool has_one = local != share.claims.end();
    if (!has_one && local_path(*routed.options).empty()) return;
    Options options = *routed.options;
    options.folder = has_one ? local->application->options->folder : "";
    options.application_socket = has_one ? local->application->options->application_socket : "";
    options.folder_prefix.clear();
    if (has_one) inherit_folder_prefix(options, *local->application->options);
    if (has_one && !options.spa) options.spa = local->application->options->spa;
    if (options.folder.empty()) options.spa.reset();
    routed.options = SharedOptions(std::move(options));
    if (has_one) routed.application_port = discard_port;
}

/// Returns the application as the backends of the share announce it together.
Application merged_application(const Share& share) {
    Application merged = share.application;
    merged.options = voted_options(share);
    merged.application_port = share.claims.front().application->application_port;
    const auto differs = [&merged](const Claim& claim) {
        return claim.application->application_port != merged.application_port;
    };
    if (std::ranges::any_of(share.claims, differs)) merged.application_port = merged.listen_port;
    // Weight and label belong to single backends, so the route has the defaults.
    merged.weight = announced_weight_max;
    merged.label = {};
    take_local_path(merged, share);
    return merged;
}

/// Explains why the claim's own guard does not apply alone. The result is empty if that is unknown.
/// `sides` are two claims of its share, whose guards differ if any do.
std::string dispute(const Claim& claim, const std::array<Claim, 2>& sides,
                    std::span<const StandingGuard* const> standing) {
    const Options& own = *claim.application->options;
    const auto text = [&](const Application& other, const std::string& member) {
        const std::string keys = shortened_list(guard_difference(own, *other.options));
        return fmt::format("{}: {} announces a different value",
                           keys.empty() ? "access rules" : keys, member);
    };
    for (const Claim& other : sides) {
        if (!has_same_guard(own, *other.application->options))
            return text(*other.application, *other.member_name);
    }
    for (const StandingGuard* const each : standing) {
        if (each->is_known && has_same_guard(own, *each->application->options)) continue;
        if (!each->is_gone) return text(*each->application, *each->member_name);
        Options filled = own;
        enforce(filled, {each});
        const auto keys = each->is_shadowed ? weaker_rules(own, *each->application->options)
                                            : guard_difference(own, filled);
        if (keys.empty()) continue;
        return fmt::format(
            "{}: the rule of {}, which no longer serves the site, still applies; set the key here, "
            "or drop that rule on a balancer: scrimplb release {}{}",
            keys.front(), *each->member_name, each->application->domains.front().text(),
            paths_of(*each->application).front());
    }
    return "";
}

/// Adds the guards of announcements without a route. Returns false if this balancer cannot enforce
/// them.
bool add_standing_guards(Application& routed, const Share& share,
                         const std::vector<const StandingGuard*>& others,
                         const RoutingPolicy& policy, RefusalList& sheet) {
    if (!others.empty())
        routed.options = routed.options.edited([&](Options& each) { enforce(each, others); });
    const Claim& first = share.claims.front();
    const auto differs = [&first](const Claim& each) {
        return !has_same_guard(*each.application->options, *first.application->options);
    };
    const std::array sides{first, std::ranges::max(share.claims, {}, differs)};
    const auto lack = others.empty() ? std::nullopt : unsupported(policy, routed);
    for (const Claim& claim : share.claims) {
        if (lack) {
            sheet.add(*claim.member_name, routed.name.text(),
                      lack->reason + "; " + *others.front()->member_name + " announces it");
        }
        if (claim.only_guards || has_same_guard(*claim.application->options, *routed.options))
            continue;
        const std::string reason = dispute(claim, sides, others);
        if (!reason.empty()) sheet.add(*claim.member_name, routed.name.text(), reason, true);
    }
    return !lack;
}

void choose_upstreams(Route& route, const Share& share, OnAllUnhealthy on_all_unhealthy,
                      RefusalList& sheet) {
    // Nothing takes requests for a container that is down, or for a backend that redirects a site
    // which most others serve.
    const auto takes_part = [&route](const Claim& claim) {
        if (claim.fitness.is_reserve) return false;
        if (!route.application.options->redirect_to.empty()) return true;
        if (const std::string& path = local_path(*route.application.options); !path.empty())
            return local_path(*claim.application->options) == path;
        return claim.application->options->redirect_to.empty() &&
               (claim.application->application_port != discard_port ||
                claim.fitness.state == Availability::Healthy);
    };
    std::vector<Fitness> candidates;
    candidates.reserve(share.claims.size());
    for (const Claim& claim : share.claims) {
        if (takes_part(claim)) candidates.push_back(claim.fitness);
    }
    const Choice choice = choose(candidates, on_all_unhealthy);
    route.is_held = choice == Choice::Hold;
    route.upstreams.reserve(share.claims.size());
    std::vector<bool> is_canary;
    const std::optional<Canary>& canary = route.application.options->canary;
    for (const Claim& claim : share.claims) {
        if (!takes_part(claim)) continue;
        if (is_chosen(claim.fitness, choice)) {
            const bool is_repeated = !route.upstreams.empty() &&
                                     route.upstreams.back().endpoint == claim.endpoint &&
                                     route.upstreams.back().member_name == *claim.member_name;
            if (is_repeated) continue;
            const int weight = claim.application->weight * claim.fitness.start_percent / 100;
            route.upstreams.push_back({*claim.member_name, claim.endpoint,
                                       static_cast<std::uint16_t>(std::max(weight, 1))});
            if (canary) is_canary.push_back(*claim.application->label == canary->label);
        } else if (claim.fitness.damped && claim.fitness.state == Availability::Healthy) {
            sheet.add(*claim.member_name, route.application.name.text(),
                      {RefusalKind::HeldBack,
                       "it failed several times within minutes, and gets no traffic until it stays "
                       "healthy"});
        }
    }
    if (canary) share_out(route.upstreams, is_canary, canary->share);
    // A container has no address while a deployment replaces it. Its route stays held with the
    // previous address, to which the proxy will send the requests that are already waiting.
    if (choice < Choice::Hold || route.is_held || share.incumbent == nullptr ||
        !share.incumbent->is_held) {
        return;
    }
    const std::vector<Upstream>& previous = share.incumbent->upstreams;
    route.is_held = std::ranges::any_of(share.claims, [&previous](const Claim& claim) {
        return claim.fitness.can_hold && !claim.fitness.is_reserve &&
               std::ranges::count(previous, *claim.member_name, &Upstream::member_name) > 0;
    });
    if (route.is_held) route.upstreams = previous;
}

/// Closes the place of a route without upstreams. It shows the maintenance page if an operator has
/// taken all backends out, and at least one for maintenance.
void close_empty_route(RoutingTable& table, const Route& route, const Share& share,
                       const RoutingPolicy& policy) {
    std::set<Availability> states;
    for (const Claim& claim : share.claims) states.insert(claim.fitness.state);
    states.erase(Availability::Draining);
    const bool is_in_maintenance = states == std::set{Availability::Maintenance};
    const Application& site = route.application;
    if (is_cacheable(site) && !is_in_maintenance) table.offline.push_back(route);
    if (is_stream(site.protocol)) return;
    const std::string& own = site.options->maintenance_page;
    const std::string& page = own.empty() ? policy.maintenance_page : own;
    table.closed.push_back(place_with(
        site, {.error_page = is_in_maintenance && !page.empty() ? page : site.options->error_page,
               .plain_http = site.options->plain_http}));
}

/// Closes the places of an application without a route.
void close_unrouted(RoutingTable& table, const RouteBuilder::Unrouted& unrouted,
                    const PlaceTable& allotment, const RoutingTable& held,
                    const SiteMemory& sites) {
    using enum RouteBuilder::Say;
    const Application& application = *unrouted.guard.application;
    if (is_stream(application.protocol)) return;
    Application closed = place_of(application);
    std::erase_if(closed.domains, [&](const Domain& domain) {
        const auto& [guard, guarded, say] = unrouted;
        // Its guard applies there, and the table stays as it is when a backend goes.
        if (guard.is_gone && allotment.holds_all(application, domain)) return true;
        const bool had = has_place(held, application, domain);
        if ((had || guard.is_gone) && guarded) return false;
        const bool counts = say == First || (say == Second && (had || guarded));
        return !counts || allotment.is_taken(application, domain);
    });
    if (!closed.domains.empty()) table.closed.push_back(closed);
    if (unrouted.say == None || closed.domains == application.domains) return;
    // Its announcement ends the record of a site without a backend, but must not open the site.
    for (Application& site : split_by_site(place_of(application))) {
        const Domain& domain = site.domains.front();
        if (sites.at(SiteKey::first_of(site)).has_rule() && !allotment.holds_all(site, domain) &&
            !std::ranges::binary_search(closed.domains, domain))
            table.closed.push_back(std::move(site));
    }
}

/// Closes the routes whose merged options conflict. No port has both TLS and plain HTTP either: it
/// stays as it is in `held` while a route needs that, and a new port uses TLS.
void close_conflicting(RoutingTable& table, const RoutingTable& held, std::uint16_t http_port,
                       RefusalList& sheet) {
    std::set<std::pair<std::uint16_t, bool>> kinds;
    for (const Route& route : table.routes) {
        if (!is_stream(route.application.protocol) && !option_conflict(route.application))
            kinds.emplace(route.application.listen_port, is_plain(route.application, http_port));
    }
    const std::set<std::uint16_t> were_plain = plain_ports(held, http_port);
    std::erase_if(table.routes, [&](const Route& route) {
        const Application& site = route.application;
        const bool plain = is_plain(site, http_port);
        std::optional<RefusalCause> cause = option_conflict(site);
        if (!cause && !is_stream(site.protocol) && kinds.contains({site.listen_port, !plain}) &&
            plain != were_plain.contains(site.listen_port)) {
            cause.emplace(
                RefusalKind::ListenPort,
                std::to_string(site.listen_port) + " has sites " + (plain ? "with" : "without") +
                    " TLS, and all sites of a port must have the same plain-http setting");
        }
        if (!cause) return false;
        for (const Upstream& each : route.upstreams)
            sheet.add(each.member_name, site.name.text(), *cause);
        table.closed.push_back(place_of(site));
        return true;
    });
}

}  // namespace

bool is_held(std::span<const Route> held, const Application& application) {
    const std::span<const Route> named = routes_named(held, application.name);
    return std::ranges::all_of(application.domains, [&](const Domain& domain) {
        return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
            return std::ranges::any_of(named, [&](const Route& route) {
                return is_same_service(route.application, application) &&
                       is_at(route.application, application.listen_port, domain, path);
            });
        });
    });
}

void RefusalList::add(const std::string& member_name, std::string_view application,
                      const RefusalCause& cause, bool is_served) {
    Page& page = pages_[member_name];
    page.first.insert({member_name, std::string(application), cause.reason, is_served, cause.kind});
    if (page.first.size() <= refusals_per_member_max) return;
    page.first.erase(std::prev(page.first.end()));
    ++page.left_out;
}

std::vector<Refusal> RefusalList::take() {
    std::vector<Refusal> all;
    for (const auto& [member_name, page] : std::exchange(pages_, {})) {
        all.insert(all.end(), page.first.begin(), page.first.end());
        if (page.left_out == 0) continue;
        all.back() = {member_name, "others",
                      fmt::format("{} more applications are not routed", page.left_out + 1)};
    }
    std::ranges::sort(all);
    return all;
}

RoutingTable RouteBuilder::build(const RoutingTable& held, std::span<const SiteHolder> preferred,
                                 OnAllUnhealthy on_all_unhealthy, RefusalList& sheet) {
    PlaceTable allotment;
    std::deque<Application> parts;  // These have only some of their pools' domains.
    const auto is_less = [](const Application* a, const Application* b) {
        return service_order(*a, *b) < 0;
    };
    std::map<const Application*, std::vector<Pool>, decltype(is_less)> winners(is_less);
    const std::vector<Pool> ranked = ranked_pools(claims_, held.routes, preferred);
    for (Pool pool : ranked) {
        if (const auto reason = allotment.take(pool)) {
            for (const Claim& claim : pool.claims)
                sheet.add(*claim.member_name, pool.application->name.text(), *reason);
            Application& lost = refused_.emplace_back(*pool.application);
            const SharedOptions voted = voted_options(whole_share(pool, held.routes));
            if (has_guard(*voted)) lost.options = voted;
            add_unrouted(
                {{&lost, pool.claims.front().member_name}, has_guard(*voted), Say::Second});
            // The application still receives the domains that are free.
            Application& part = parts.emplace_back(*pool.application);
            const auto is_lost = [&](const Domain& each) {
                return allotment.conflict(part, each).has_value();
            };
            std::erase_if(lost.domains, std::not_fn(is_lost));
            std::erase_if(part.domains, is_lost);
            pool.application = &part;
            if (part.domains.empty() || allotment.take(pool)) continue;
        }
        winners[pool.application].push_back(pool);
    }
    StandingGuards standing;
    for (const auto& [guard, guarded, say] : unrouted_) {
        if (!guarded || say == Say::None || guard.is_gone) continue;
        const Application& site = *guard.application;
        std::vector<Domain> had = site.domains;
        std::erase_if(had, [&](const Domain& domain) { return !has_place(held, site, domain); });
        standing.add(guard, had);
    }
    for (StandingGuard rule : gap_rules_) {
        rule.successor = allotment.holder(SiteKey::first_of(*rule.application));
        standing.add(rule, rule.application->domains);
    }
    RoutingTable table;
    table.routes.reserve(ranked.size());
    for (const auto& [application, pools] : winners) {
        for (const Share& share : shares_of(pools, held.routes)) {
            Route route{merged_application(share), {}};
            route.has_own_targets = std::ranges::any_of(share.claims, &Claim::only_guards);
            const std::vector<const StandingGuard*> guards = standing.on(route.application);
            for (const StandingGuard* const each : guards) {
                const Application& site = *each->application;
                if (!missing_guards(*route.application.options, *site.options).empty())
                    relied_on_.insert(SiteKey::first_of(site));
            }
            if (add_standing_guards(route.application, share, guards, policy_, sheet))
                choose_upstreams(route, share, on_all_unhealthy, sheet);
            if (route.upstreams.empty()) {
                close_empty_route(table, route, share, policy_);
            } else {
                table.routes.push_back(std::move(route));
            }
        }
    }
    for (const Unrouted& each : unrouted_) close_unrouted(table, each, allotment, held, sites_);
    std::ranges::sort(table.routes, {}, &Route::application);
    close_conflicting(table, held, policy_.http_ports.empty() ? 0 : policy_.http_ports[0], sheet);
    sort_and_deduplicate(table.closed);
    return table;
}

void share_out(std::span<Upstream> upstreams, const std::vector<bool>& is_canary,
               std::uint8_t percent) {
    SCRIMP_ASSERT(upstreams.size() == is_canary.size());
    double canaries = 0;
    double others = 0;
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        (is_canary[i] ? canaries : others) += upstreams[i].weight;
    }
    if (canaries == 0 || others == 0) return;
    std::vector<double> shares;
    shares.reserve(upstreams.size());
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        shares.push_back(is_canary[i] ? upstreams[i].weight * percent / canaries
                                      : upstreams[i].weight * (100 - percent) / others);
    }
    const double scale = weight_max / *std::ranges::max_element(shares);
    for (std::size_t i = 0; i < upstreams.size(); ++i) {
        const auto weight = std::lround(shares[i] * scale);
        upstreams[i].weight = static_cast<std::uint16_t>(std::max(weight, 1L));
    }
}

}  // namespace scrimp::service
