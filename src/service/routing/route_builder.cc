#include "service/routing/route_builder.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <numeric>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/assert.h"
#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/local.h"
#include "service/routing/places.h"
#include "service/routing/site_caches.h"
#include "service/routing/site_memory.h"
#include "service/routing/ties.h"

namespace scrimp::service {
/// Gives each (port, domain, path) to the first application that takes it. TCP and UDP requests
/// name no domain, so their applications take the whole port. Pools of one application may share a
/// place.
class RouteBuilder::PlaceTable {
  public:
    /// Takes everything that the pool needs, or nothing. In that case returns the conflict.
    std::optional<RefusalCause> take(const Pool& pool) {
        const Holder taker{pool.claims.front().application, pool.claims.front().member_name};
        const Application& application = *taker.application;
        const Port port(application.protocol == Protocol::Udp, application.listen_port);
        if (auto reason = port_in_the_way(application, port)) return reason;
        if (!is_stream(application.protocol)) {
            for (const Domain& domain : application.domains) {
                if (auto reason = in_the_way(application, domain)) return reason;
            }
            for (SiteKey& site : SiteKey::all_of(application))
                places_.emplace(std::move(site), taker);
        }
        ports_.emplace(port, taker);
        return std::nullopt;
    }

    /// Whether another application is in the way of this one in the domain, or on the whole port.
    [[nodiscard]] bool is_closed_to(const Application& application, const Domain& domain) const {
        return port_in_the_way(application, Port(false, application.listen_port)) ||
               in_the_way(application, domain);
    }

    /// Whether an application has the whole domain or the whole port.
    [[nodiscard]] bool is_taken(const Application& application, const Domain& domain) const {
        const auto port = ports_.find(Port(false, application.listen_port));
        if (port != ports_.end() && is_stream(port->second.application->protocol)) return true;
        const auto first = places_.lower_bound(SiteKey::of(application, domain, ""));
        return is_on(first, application.listen_port, domain) && !shares(*first->second.application);
    }

    /// Whether each of the application's paths in the domain has a holder.
    [[nodiscard]] bool holds_all(const Application& application, const Domain& domain) const {
        return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
            return places_.contains(SiteKey::of(application, domain, path));
        });
    }

  private:
    struct Holder {
        const Application* application;
        const std::string* member_name;
    };
    using Places = std::map<SiteKey, Holder>;
    using Port = std::pair<bool, std::uint16_t>;  ///< Whether it is UDP, and the number.

    /// Whether `at` is a place in the domain.
    [[nodiscard]] bool is_on(Places::const_iterator at, std::uint16_t port,
                             const Domain& domain) const {
        return at != places_.end() && at->first.port == port && at->first.domain == domain.text();
    }

    [[nodiscard]] std::optional<RefusalCause> port_in_the_way(const Application& application,
                                                              const Port& port) const {
        const auto other = ports_.find(port);
        if (other == ports_.end()) return std::nullopt;
        const Holder& holder = other->second;
        const bool alone = is_stream(application.protocol);
        if (!alone && !is_stream(holder.application->protocol)) return std::nullopt;
        if (is_same_service(*holder.application, application)) return std::nullopt;
        return RefusalCause(
            RefusalKind::ListenPort,
            std::to_string(application.listen_port) + " is held by '" +
                holder.application->name.text() + "', and " +
                std::string(name_of((alone ? application : *holder.application).protocol)) +
                " cannot share a port");
    }

    /// Why the application cannot have its places in the domain.
    [[nodiscard]] std::optional<RefusalCause> in_the_way(const Application& application,
                                                         const Domain& domain) const {
        const std::uint16_t port = application.listen_port;
        const auto first = places_.lower_bound(SiteKey::of(application, domain, ""));
        if (!is_on(first, port, domain)) return std::nullopt;
        const std::string place = "'" + domain.text() + "' on port " + std::to_string(port);
        if (!shares(application)) {
            for (auto at = first; is_on(at, port, domain); ++at) {
                const Holder& holder = at->second;
                if (is_same_service(*holder.application, application)) continue;
                if (auto reason = differs(holder, application, place)) return reason;
                return RefusalCause(
                    RefusalKind::DomainTaken,
                    place + " is held by '" + holder.application->name.text() + "'" +
                        (shares(*holder.application)
                             ? ", which routes by path; to share the domain, set paths on this "
                               "application (\"/\" matches all other paths)"
                             : ""));
            }
            return std::nullopt;
        }
        const Holder& whole = first->second;
        if (!shares(*whole.application) && !is_same_service(*whole.application, application)) {
            if (auto reason = differs(whole, application, place)) return reason;
            return RefusalCause(RefusalKind::PathTaken,
                                place + " is held by '" + whole.application->name.text() +
                                    "' as a whole; to share the domain, set paths on that "
                                    "application (\"/\" matches all other paths)");
        }
        for (const std::string& path : paths_of(application)) {
            const auto held = places_.find(SiteKey::of(application, domain, path));
            if (held == places_.end()) continue;
            if (is_same_service(*held->second.application, application)) continue;
            if (auto reason = differs(held->second, application, place)) return reason;
            std::string reason = "'";
            reason.append(path).append("' of ").append(place).append(" is held by '");
            reason.append(held->second.application->name.text()).append("'");
            return RefusalCause(RefusalKind::PathTaken, reason);
        }
        return std::nullopt;
    }

    /// What keeps two announcements of one application from sharing a place; nothing if they are of
    /// different applications.
    static std::optional<std::string> differs(const Holder& holder, const Application& application,
                                              const std::string& place) {
        const Application& other = *holder.application;
        if (other.name != application.name) return std::nullopt;
        if (other.protocol != application.protocol) {
            return "protocol: " + std::string(name_of(application.protocol)) + " here, " +
                   std::string(name_of(other.protocol)) + " as " + *holder.member_name +
                   " announces; " + place +
                   " can have only one protocol, so use the same on all backends";
        }
        return std::string(option_key::proxy_protocol) + ": differs from what " +
               *holder.member_name + " announces; " + place +
               " can have only one setting, so use the same on all backends";
    }

    /// An application without paths needs its domains whole, so it cannot share them with others.
    static bool shares(const Application& application) {
        return !application.options->paths.empty();
    }

    Places places_;
    std::map<Port, Holder> ports_;  ///< The first application on each port.
};

namespace {

const Name& name_of_route(const Route& route) {
    return route.application.name;
}

/// A default name spells out a wildcard, and keeps only the beginning of a long domain.
bool is_named_after(const Name& name, const Domain& domain) {
    constexpr std::size_t compared_chars = 50;
    const std::string& text = domain.text();
    const std::string spelled = text.starts_with('*') ? "wildcard" + text.substr(1) : text;
    return name.folded().substr(0, compared_chars) == spelled.substr(0, compared_chars);
}

bool has_all_places(const Application& routed, const Application& application) {
    return routed.listen_port == application.listen_port && routed.domains == application.domains &&
           routed.options->paths == application.options->paths;
}

/// The current route of the application's first domain; null if there is none. Its protocol and
/// paths may differ, since an operator may have changed them.
const Route* held_route(std::span<const Route> held, const Application& application) {
    const auto named = std::ranges::equal_range(held, application.name, {}, name_of_route);
    const auto found = std::ranges::find_if(named, [&](const Route& route) {
        const Application& routed = route.application;
        return routed.listen_port == application.listen_port &&
               std::ranges::binary_search(routed.domains, application.domains.front());
    });
    return found == named.end() ? nullptr : &*found;
}

/// Closes the routes for which `cause_of` returns a cause.
template <class CauseOf>
void close_routes(RoutingTable& table, RefusalList& sheet, CauseOf cause_of) {
    std::erase_if(table.routes, [&](const Route& route) {
        const std::optional<RefusalCause> cause = cause_of(route.application);
        if (!cause) return false;
        for (const Upstream& upstream : route.upstreams) {
            sheet.add(upstream.member_name, route.application.name.text(), *cause);
        }
        table.closed.push_back(place_of(route.application));
        return true;
    });
}

/// No port has both TLS and plain HTTP. It stays as it is in `held` while a route wants that; a new
/// one gets TLS.
void close_mixed_ports(RoutingTable& table, const RoutingTable& held, std::uint16_t http_port,
                       RefusalList& sheet) {
    std::map<std::uint16_t, std::set<bool>> kinds;
    for (const Route& route : table.routes) {
        if (!is_stream(route.application.protocol))
            kinds[route.application.listen_port].insert(is_plain(route.application, http_port));
    }
    std::erase_if(kinds, [](const auto& each) { return each.second.size() == 1; });
    if (kinds.empty()) return;
    const std::set<std::uint16_t> were_plain = plain_ports(held, http_port);
    close_routes(table, sheet, [&](const Application& application) -> std::optional<RefusalCause> {
        const std::uint16_t port = application.listen_port;
        const bool plain = is_plain(application, http_port);
        if (is_stream(application.protocol) || !kinds.contains(port) ||
            plain == were_plain.contains(port))
            return std::nullopt;
        return RefusalCause(
            RefusalKind::ListenPort,
            std::to_string(port) + " has sites " + (plain ? "with" : "without") +
                " TLS, and all sites of a port must have the same plain-http setting");
    });
}

}  // namespace

bool is_held(std::span<const Route> held, const Application& application) {
    const auto named = std::ranges::equal_range(held, application.name, {}, name_of_route);
    const auto is_on = [&](const Domain& domain, std::string_view path) {
        return std::ranges::any_of(named, [&](const Route& route) {
            return is_same_service(route.application, application) &&
                   is_at(route.application, application.listen_port, domain, path);
        });
    };
    const bool is_whole = std::ranges::any_of(named, [&](const Route& route) {
        return is_same_service(route.application, application) &&
               has_all_places(route.application, application);
    });
    return is_whole || std::ranges::all_of(application.domains, [&](const Domain& domain) {
               return std::ranges::all_of(paths_of(application), [&](std::string_view path) {
                   return is_on(domain, path);
               });
           });
}

void RefusalList::add(const std::string& member_name, std::string_view application,
                      const RefusalCause& cause, bool is_served) {
    Page& page = pages_[member_name];
    Refusal refusal{member_name, std::string(application), cause.reason, is_served, cause.kind};
    const auto place = std::ranges::lower_bound(page.first, refusal);
    if (place != page.first.end() && *place == refusal) return;
    page.first.insert(place, std::move(refusal));
    if (page.first.size() <= refusals_per_member_max) return;
    page.first.pop_back();
    ++page.left_out;
}

std::vector<Refusal> RefusalList::take() {
    std::vector<Refusal> all;
    for (auto& [member_name, page] : pages_) {
        if (page.left_out > 0) {
            const std::string count = std::to_string(page.left_out + 1);
            page.first.back() = {member_name, "others",
                                 count + " more applications are not routed"};
        }
        std::ranges::move(page.first, std::back_inserter(all));
    }
    pages_.clear();
    std::ranges::sort(all);
    return all;
}

void RouteBuilder::add(const Application& application, const std::string& member_name,
                       const Endpoint& endpoint, const Fitness& fitness) {
    claims_.push_back({&application, &member_name, endpoint, fitness});
}

void RouteBuilder::apply(const Failovers& failovers) {
    for (Claim& claim : claims_) failovers.adjust(*claim.application, claim.fitness);
}

bool RouteBuilder::is_settled(const Claim& claim) {
    return claim.fitness.state != Availability::Initial &&
           claim.fitness.state != Availability::Draining;
}

/// The options that most settled backends announce, then those in force, then the first in sort
/// order. Standbys vote only if there is no regular backend. Access restrictions combine those of
/// all backends.
SharedOptions RouteBuilder::options_of(const Share& share) {
    const SharedOptions& first = share.claims.front().application->options;
    const bool agreed = std::ranges::all_of(
        share.claims, [&](const Claim& claim) { return claim.application->options == first; });
    const std::vector<std::string>& paths = share.application.options->paths;
    if (agreed && first->paths == paths && !first->standby) return first;
    // The paths are settled already, by place.
    const auto with_paths = [&](const SharedOptions& options) {
        if (options->paths == paths && options->application_host.empty() && !options->standby) {
            return options;
        }
        Options changed = *options;
        changed.application_host.clear();  // It is in the endpoints.
        changed.standby.reset();
        changed.paths = paths;
        return SharedOptions(std::move(changed));
    };
    const auto is_regular = [](const Claim& claim) {
        return !is_standby(*claim.application) && !claim.only_guards;
    };
    const bool any_regular = std::ranges::any_of(share.claims, is_regular);
    const auto may_vote = [&](const Claim& claim) { return !any_regular || is_regular(claim); };
    const bool any_settled = std::ranges::any_of(
        share.claims, [&](const Claim& claim) { return may_vote(claim) && is_settled(claim); });
    std::map<SharedOptions, std::size_t> votes;
    for (const Claim& claim : share.claims) {
        std::size_t& count = votes[with_paths(claim.application->options)];
        if (may_vote(claim) && (!any_settled || is_settled(claim))) ++count;
    }
    using Vote = decltype(votes)::value_type;
    std::vector<const Vote*> ranked;
    ranked.reserve(votes.size());
    for (const Vote& vote : votes) ranked.push_back(&vote);
    std::ranges::stable_sort(ranked, std::ranges::greater{}, [&share](const Vote* vote) {
        return std::pair(vote->second, share.incumbent != nullptr &&
                                           share.incumbent->application.options == vote->first);
    });
    std::vector<const Options*> announced;
    announced.reserve(ranked.size());
    for (const Vote* vote : ranked) announced.push_back(&*vote->first);
    Options settled = *announced.front();
    merge_guards(settled, announced);
    return SharedOptions(std::move(settled));
}

/// Sorts the applications by the strength of their claims (service/routing/registry.h).
std::vector<RouteBuilder::Pool> RouteBuilder::rank(std::span<const Route> held) {
    std::ranges::sort(claims_, [](const Claim& a, const Claim& b) {
        // Most claims of one application point to the same object, so comparing pointers is enough.
        if (a.application != b.application) {
            const auto order = pool_order(*a.application, *b.application);
            if (order != 0) return order < 0;
        }
        return is_before(a, b);
    });
    std::vector<Pool> pools;
    for (auto first = claims_.cbegin(); first != claims_.cend();) {
        const auto last = std::find_if(first, claims_.cend(), [&](const Claim& claim) {
            return claim.application != first->application &&
                   !same_pool(*claim.application, *first->application);
        });
        const auto settled = std::count_if(first, last, is_settled);
        const auto is_it = [&claimed = *first->application](const Application* place) {
            return place->name == claimed.name && claims_overlap(*place, claimed);
        };
        pools.push_back({{first, last},
                         static_cast<std::size_t>(settled),
                         held_route(held, *first->application),
                         service::is_held(held, *first->application),
                         std::ranges::any_of(preferred_, is_it)});
        first = last;
    }
    // The sort is stable: equal claims stay in the order of their applications.
    std::ranges::stable_sort(pools, [](const Pool& a, const Pool& b) {
        return std::tuple(a.settled, a.claims.size(), a.is_preferred, a.is_held,
                          a.incumbent != nullptr) > std::tuple(b.settled, b.claims.size(),
                                                               b.is_preferred, b.is_held,
                                                               b.incumbent != nullptr);
    });
    return pools;
}

bool RouteBuilder::is_before(const Claim& a, const Claim& b) {
    return std::tie(*a.member_name, a.endpoint) < std::tie(*b.member_name, b.endpoint);
}

RouteBuilder::Share RouteBuilder::whole_share(const Pool& pool) {
    return {*pool.claims.front().application, pool.claims, {}, pool.incumbent};
}

/// A target that is announced only for a path is not a replica of the site around that path, unless
/// both were deliberately given one name. The guards of that site still apply.
void RouteBuilder::separate_own_targets(Share& share) {
    const Application& site = share.application;
    const auto target_of = [](const Claim& claim) {
        return std::pair(claim.member_name, claim.endpoint);
    };
    std::set<std::pair<const std::string*, Endpoint>> outer_targets;
    for (const Claim& claim : share.gathered) {
        if (serves_around(*claim.application, site)) outer_targets.insert(target_of(claim));
    }
    const auto is_outer = [&](const Claim& claim) {
        return outer_targets.contains(target_of(claim));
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
    if (std::ranges::none_of(share.gathered, is_own) ||
        std::ranges::none_of(share.gathered, is_accidental))
        return;
    for (Claim& claim : share.gathered) {
        claim.only_guards = is_outer(claim);
        claim.fitness.is_reserve |= claim.only_guards;
    }
}

/// Sorts the gathered claims. A backend that announces a path and one around it counts once, with
/// the options of the longer path.
void RouteBuilder::keep_closest_claims(Share& share) {
    const auto length = [&share](const Claim& claim) {
        return serving_path_length(*claim.application, share.application);
    };
    std::vector<Claim>& claims = share.gathered;
    std::ranges::sort(claims, [&](const Claim& a, const Claim& b) {
        return is_before(a, b) || (!is_before(b, a) && length(a) > length(b));
    });
    std::vector<Claim> kept;
    for (const Claim& claim : claims) {
        if (kept.empty() || is_before(kept.back(), claim) || length(kept.back()) == length(claim))
            kept.push_back(claim);
    }
    claims = std::move(kept);
}

/// Divides the places of one application into groups, so that those of a group are served by the
/// same backends. `pools` are its pools, the strongest first. Usually there is one, but while a
/// domain is added host by host, the old domains have more backends than the new one. A backend
/// serves a path if it announces it or one around it.
std::vector<RouteBuilder::Share> RouteBuilder::shares_of(const std::vector<const Pool*>& pools,
                                                         std::span<const Route> held) {
    if (pools.size() == 1) return {whole_share(*pools.front())};
    using Serving = std::vector<std::size_t>;  ///< Numbers of pools, sorted.
    const bool is_port = is_stream(pools.front()->claims.front().application->protocol);
    std::map<Domain, std::map<std::string_view, Serving>> announced;
    for (std::size_t i = 0; i < pools.size() && !is_port; ++i) {
        const Application& application = *pools[i]->claims.front().application;
        for (const Domain& domain : application.domains) {
            for (const std::string_view path : paths_of(application)) {
                announced[domain][without_slash(path)].push_back(i);
            }
        }
    }
    std::map<std::pair<Serving, std::vector<std::string>>, std::vector<Domain>> groups;
    for (const auto& [domain, by_path] : announced) {
        std::map<Serving, std::vector<std::string>> paths;
        for (const auto& [path, its_own] : by_path) {
            std::set<std::size_t> serving;
            for (const std::string_view around : paths_around(path)) {
                const auto others = by_path.find(around);
                if (others != by_path.end()) {
                    serving.insert(others->second.begin(), others->second.end());
                }
            }
            paths[{serving.begin(), serving.end()}].emplace_back(path.empty() ? "/" : path);
        }
        const bool is_whole = by_path.size() == 1 && std::ranges::all_of(pools, [](auto* pool) {
                                  return pool->claims.front().application->options->paths.empty();
                              });
        for (auto& [serving, its_paths] : paths) {
            if (is_whole) its_paths.clear();
            groups[{serving, std::move(its_paths)}].push_back(domain);
        }
    }
    if (is_port) {
        Serving all(pools.size());
        std::iota(all.begin(), all.end(), std::size_t{0});
        groups[{all, {}}] = pools.front()->claims.front().application->domains;
    }
    std::vector<Share> shares;
    shares.reserve(groups.size());
    for (auto& [who, domains] : groups) {
        const auto& [serving, paths] = who;
        Share share{*pools[serving.front()]->claims.front().application, {}, {}, nullptr};
        share.application.domains = std::move(domains);
        if (share.application.options->paths != paths) {
            Options options = *share.application.options;
            options.paths = paths;
            share.application.options = SharedOptions(std::move(options));
        }
        for (const std::size_t each : serving) {
            const auto& claims = pools[each]->claims;
            share.gathered.insert(share.gathered.end(), claims.begin(), claims.end());
        }
        separate_own_targets(share);
        keep_closest_claims(share);
        share.claims = share.gathered;
        share.incumbent = held_route(held, share.application);
        shares.push_back(std::move(share));
    }
    return shares;
}

void RouteBuilder::fill(Route& route, const Share& share, OnAllUnhealthy on_all_unhealthy,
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

/// The places to close for applications without a route, not sorted.
std::vector<Application> RouteBuilder::places_left(const PlaceTable& allotment,
                                                   const RoutingTable& held) const {
    std::vector<Application> left;
    for (const auto& [guard, guarded, say] : unrouted_) {
        const Application& application = *guard.application;
        if (is_stream(application.protocol)) continue;
        Application closed = place_of(application);
        std::erase_if(closed.domains, [&](const Domain& domain) {
            // Its guard applies there, and the table stays as it is when a backend goes.
            if (guard.is_gone && allotment.holds_all(application, domain)) return true;
            const bool had = has_place(held, application, domain);
            if ((had || guard.is_gone) && guarded) return false;
            const bool counts = say == Say::First || (say == Say::Second && (had || guarded));
            return !counts || allotment.is_taken(application, domain);
        });
        // Its announcement ends the record of a site without a backend, but must not open the site.
        if (is_guarded_ && say != Say::None && closed.domains != application.domains) {
            for (Application& site : split_by_site(place_of(application))) {
                const Domain& domain = site.domains.front();
                if (is_guarded_(SiteKey::first_of(site)) && !allotment.holds_all(site, domain) &&
                    !std::ranges::binary_search(closed.domains, domain)) {
                    left.push_back(std::move(site));
                }
            }
        }
        if (!closed.domains.empty()) left.push_back(std::move(closed));
    }
    return left;
}

/// Divides a refused pool: returns the part with the domains that are open to it, or nullopt if
/// there are none. The pool keeps the others.
std::optional<RouteBuilder::Pool> RouteBuilder::take_open_part(Pool& pool,
                                                               const PlaceTable& allotment) {
    const Application& whole = *pool.claims.front().application;
    if (is_stream(whole.protocol)) return std::nullopt;
    std::vector<Domain> open = whole.domains;
    std::erase_if(open, [&](const Domain& each) { return allotment.is_closed_to(whole, each); });
    if (open.empty()) return std::nullopt;
    std::vector<Domain> closed;
    std::ranges::set_difference(whole.domains, open, std::back_inserter(closed));
    // A pool has the places of its first claim.
    const auto with = [&](std::vector<Domain>& domains) {
        Application& part = parts_.emplace_back(whole);
        part.domains = std::move(domains);
        auto& claims = claims_of_parts_.emplace_back(pool.claims.begin(), pool.claims.end());
        claims.front().application = &part;
        return Pool{claims, pool.settled, pool.incumbent, pool.is_held};
    };
    Pool rest = with(open);
    pool = with(closed);
    return rest;
}

/// An application that is refused although this balancer could route it.
void RouteBuilder::add_loser(const Pool& pool) {
    const Claim& first = pool.claims.front();
    const Application* application = first.application;
    const SharedOptions options = options_of(whole_share(pool));
    const bool guarded = has_guard(*options);
    if (guarded) {
        application = &losers_.emplace_back(*application);
        losers_.back().options = options;
    }
    refused_.push_back(application);
    add_unrouted({{application, first.member_name}, guarded, Say::Second});
}

StandingGuards RouteBuilder::standing_guards(const RoutingTable& held) const {
    StandingGuards standing;
    for (const auto& [guard, guarded, say] : unrouted_) {
        if (!guarded || say == Say::None || guard.is_gone) continue;
        std::vector<Domain> had = guard.application->domains;
        std::erase_if(had, [&](const Domain& domain) {
            return !has_place(held, *guard.application, domain);
        });
        standing.add(guard, had);
    }
    for (const StandingGuard& rule : gap_rules_) standing.add(rule, rule.application->domains);
    return standing;
}

/// Why the claim's own guard does not apply alone, with the other side; empty if it is not known.
/// `sides` are claims of the share with two different guards, or only one if all agree.
std::string RouteBuilder::dispute(const Claim& claim, std::span<const Claim* const> sides,
                                  const std::vector<const StandingGuard*>& standing) {
    const Options& own = *claim.application->options;
    const auto text = [&](const Options& other, const std::string& member) {
        std::string keys;
        for (const std::string_view key : guard_difference(own, other)) {
            keys.append(keys.empty() ? "" : ", ").append(key);
        }
        // They cannot be read.
        if (keys.empty()) keys = "access rules";
        return keys + ": " + member + " announces a different value";
    };
    for (const Claim* const other : sides) {
        if (has_same_guard(own, *other->application->options)) continue;
        return text(*other->application->options, *other->member_name);
    }
    for (const StandingGuard* const each : standing) {
        if (each->is_known && has_same_guard(own, *each->application->options)) continue;
        if (!each->is_gone) {
            return text(*each->application->options, *each->member_name);
        }
        Options filled = own;
        enforce(filled, {each});
        if (has_same_guard(own, filled)) continue;
        const std::string key(guard_difference(own, filled).front());
        return fmt::format(
            "{}: the rule of {}, which no longer serves the site, still applies; set the key here, "
            "or drop that rule on a balancer: scrimplb release {}{}",
            key, *each->member_name, each->application->domains.front().text(),
            paths_of(*each->application).front());
    }
    return "";
}

/// Applies the guards of all that announce its places. Returns false if this balancer cannot.
bool RouteBuilder::guard(Application& routed, const Share& share, const StandingGuards& standing,
                         RefusalList& sheet) const {
    const std::vector<const StandingGuard*> others = standing.on(routed);
    if (!others.empty()) {
        Options options = *routed.options;
        enforce(options, others);
        if (options != *routed.options) routed.options = SharedOptions(std::move(options));
    }
    std::vector<const Claim*> sides = {&share.claims.front()};
    for (const Claim& claim : share.claims) {
        const Options& first = *sides.front()->application->options;
        if (has_same_guard(*claim.application->options, first)) continue;
        sides.push_back(&claim);
        break;
    }
    for (const Claim& claim : share.claims) {
        if (claim.only_guards || has_same_guard(*claim.application->options, *routed.options))
            continue;
        const std::string reason = dispute(claim, sides, others);
        if (!reason.empty()) sheet.add(*claim.member_name, routed.name.text(), reason, true);
    }
    if (others.empty()) return true;
    const auto reason = unsupported(policy_, routed);
    if (!reason) return true;
    for (const Claim& claim : share.claims) {
        sheet.add(*claim.member_name, routed.name.text(),
                  reason->reason + "; " + *others.front()->member_name + " announces it");
    }
    return false;
}

/// The port on which all backends of the share listen; the listen port if they differ.
std::uint16_t RouteBuilder::port_of(const Share& share) {
    const std::uint16_t port = share.claims.front().application->application_port;
    const bool agreed = std::ranges::all_of(share.claims, [port](const Claim& claim) {
        return claim.application->application_port == port;
    });
    return agreed ? port : share.application.listen_port;
}

/// A folder or a socket of this balancer gets all requests while it is healthy, whatever the vote.
/// A socket also keeps the route while requests wait for its deployment.
void RouteBuilder::take_local_path(Application& routed, const Share& share) {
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

/// Whether an operator has taken all backends out, and at least one for maintenance.
bool RouteBuilder::is_in_maintenance(const Share& share) {
    const auto count = [&share](Availability state) {
        return std::ranges::count(share.claims, state,
                                  [](const Claim& claim) { return claim.fitness.state; });
    };
    const auto in_maintenance = count(Availability::Maintenance);
    return in_maintenance > 0 &&
           in_maintenance + count(Availability::Draining) == std::ssize(share.claims);
}

/// The place of a route without upstreams. It has the maintenance page during a maintenance.
Application RouteBuilder::closed_place(const Route& route, const Share& share) const {
    Application place = place_of(route.application);
    const std::string& own = route.application.options->maintenance_page;
    const std::string& page = own.empty() ? policy_.maintenance_page : own;
    if (is_in_maintenance(share) && !page.empty()) {
        place.options = SharedOptions(Options{.paths = place.options->paths,
                                              .error_page = page,
                                              .plain_http = place.options->plain_http});
    }
    return place;
}

RoutingTable RouteBuilder::build(const RoutingTable& held, OnAllUnhealthy on_all_unhealthy,
                                 RefusalList& sheet) {
    PlaceTable allotment;
    RoutingTable table;
    std::vector<Route>& routes = table.routes;
    std::vector<Pool> pools = rank(held.routes);
    std::deque<Pool> open_parts;
    const auto is_less = [](const Application* a, const Application* b) {
        return service_order(*a, *b) < 0;
    };
    std::map<const Application*, std::vector<const Pool*>, decltype(is_less)> winners(is_less);
    for (Pool& pool : pools) {
        const Application& application = *pool.claims.front().application;
        const auto reason = allotment.take(pool);
        if (!reason) {
            winners[&application].push_back(&pool);
            continue;
        }
        for (const Claim& claim : pool.claims) {
            sheet.add(*claim.member_name, application.name.text(), *reason);
        }
        if (const auto open = take_open_part(pool, allotment)) {
            const Pool& part = open_parts.emplace_back(*open);
            const auto refused = allotment.take(part);
            SCRIMP_ASSERT(!refused);
            winners[part.claims.front().application].push_back(&part);
        }
        add_loser(pool);
    }
    const StandingGuards standing = standing_guards(held);
    routes.reserve(pools.size());
    const auto add_route = [&](Share& share) {
        SharedOptions options = options_of(share);
        const std::uint16_t port = port_of(share);
        Route& route = routes.emplace_back(Route{std::move(share.application), {}});
        route.has_own_targets = std::ranges::any_of(share.claims, &Claim::only_guards);
        Application& application = route.application;
        application.options = std::move(options);
        application.application_port = port;
        // Weight and label belong to single backends, so the route has the defaults.
        application.weight = announced_weight_max;
        application.label = {};
        take_local_path(application, share);
        if (guard(application, share, standing, sheet)) {
            fill(route, share, on_all_unhealthy, sheet);
        }
        if (!route.upstreams.empty()) return;
        if (!is_stream(application.protocol)) table.closed.push_back(closed_place(route, share));
        if (is_cacheable(application) && !is_in_maintenance(share)) table.offline.push_back(route);
        routes.pop_back();
    };
    for (const auto& [application, its_pools] : winners) {
        std::vector<Share> shares = shares_of(its_pools, held.routes);
        std::ranges::for_each(shares, add_route);
    }
    std::ranges::move(places_left(allotment, held), std::back_inserter(table.closed));
    std::ranges::sort(routes, {}, &Route::application);
    // The guard of another backend may not go with a site's options.
    close_routes(table, sheet, option_conflict);
    close_mixed_ports(table, held,
                      policy_.http_ports.empty() ? std::uint16_t{} : policy_.http_ports.front(),
                      sheet);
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
