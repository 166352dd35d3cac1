#include "plan/sites/bypasses.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "plan/sites/access_changes.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/local.h"
#include "service/table/places.h"

namespace scrimp::plan {
namespace {

/// A site, and what it serves.
struct Entrance {
    service::SiteKey site;
    const service::Application* routed;  ///< With the guards that the balancer applies.
    std::string resource;                ///< The path on the backend, or in the file system.
    bool is_proposed;  ///< This includes other backends of a proposed application.
    bool is_on_member;
};

/// By backend_of().
using Entrances = std::map<std::string, std::vector<Entrance>>;

/// Identifies what the application's requests reach. Empty for a redirect. All folders of a machine
/// count as one backend, and Entrance::resource tells them apart.
std::string backend_of(const service::Application& application, const std::string& machine,
                       std::span<const ForwardedTarget> forwarded) {
    const service::Options& options = *application.options;
    if (!options.redirect_to.empty()) return "";
    if (!options.folder.empty()) return machine + " folders";
    if (!options.application_socket.empty()) return machine + " " + options.application_socket;
    std::uint16_t port = application.application_port;
    if (port == service::discard_port) return "";
    std::string host = options.application_host;
    const auto forward = std::ranges::find(forwarded, port, &ForwardedTarget::port);
    if (host.empty() && forward != forwarded.end()) {
        const Endpoint target = parse_endpoint(forward->target).value_or(Endpoint{.port = port});
        host = target.ip_text();
        port = target.port;
    }
    const bool is_local =
        host.empty() || parse_ip(host).map(&Endpoint::is_loopback).value_or(false);
    return fmt::format("{} {}{}", is_local ? machine : host, port,
                       application.protocol == service::Protocol::Udp ? "/udp" : "");
}

std::string resource_of(const service::Application& application, const std::string& path,
                        const Proposal& proposal) {
    const auto real = proposal.real_folders.find(application.options->folder);
    const std::string& folder =
        real == proposal.real_folders.end() ? application.options->folder : real->second;
    const std::string_view prefix = service::stripped_prefix(*application.options, path);
    return fmt::format("{}{}", service::without_slash(folder),
                       std::string_view(path).substr(std::min(prefix.size(), path.size())));
}

Entrances find_entrances(const ClusterView& view, const std::string& member,
                         const Proposal& proposal) {
    Entrances entrances;
    const std::set<std::string> names(proposal.names.begin(), proposal.names.end());
    for (const service::BackendView& machine : view.backends) {
        const bool is_member = machine.member_name == member;
        for (const service::Application& application : machine.applications) {
            const std::string backend = backend_of(
                application, machine.address.empty() ? machine.member_name : machine.address,
                is_member ? proposal.forwarded : std::span<const ForwardedTarget>());
            if (backend.empty()) continue;
            for (service::SiteKey& site : service::SiteKey::all_of(application)) {
                const service::RouteMatcher* const owner = view.sites.find(site);
                if (owner == nullptr || owner->is_closed()) continue;
                if (owner->application->name != application.name) continue;
                std::string resource = resource_of(application, site.path, proposal);
                entrances[backend].push_back(
                    {std::move(site), owner->application, std::move(resource),
                     names.contains(application.name.folded()), is_member});
            }
        }
    }
    return entrances;
}

/// A bypass, with the backend and the entrance of its route.
struct FoundBypass {
    Bypass bypass;
    const std::string* backend;
    const Entrance* route;
};

std::size_t comparisons_among(const Entrances& all) {
    std::size_t count = 0;
    for (const auto& [backend, entrances] : all) {
        const auto proposed = std::ranges::count_if(entrances, &Entrance::is_proposed);
        count += static_cast<std::size_t>(proposed) * entrances.size();
    }
    return count;
}

const service::Application* receiving_application(const service::RouteIndex& sites,
                                                  const service::SiteKey& site) {
    const service::RouteMatcher* const receiver = sites.match_below(site);
    return receiver == nullptr ? nullptr : receiver->application;
}

/// Whether the route's URL led to the same resource of its backend before the change.
bool existed_before(const FoundBypass& found, const service::RouteIndex& sites,
                    const Entrances& earlier) {
    const auto entrances = earlier.find(*found.backend);
    if (entrances == earlier.end()) return false;
    const Entrance& route = *found.route;
    const service::Application* const receiver = receiving_application(sites, route.site);
    return std::ranges::any_of(entrances->second, [&](const Entrance& each) {
        return each.routed == receiver &&
               service::is_path_within(route.site.path, each.site.path) &&
               each.resource + route.site.path.substr(each.site.path.size()) == route.resource;
    });
}

/// Compares `inner` with the URL at which `outer` serves the same resource, if it does.
void compare_entrances(const service::RouteIndex& sites, const std::string& backend,
                       const Entrance& inner, const Entrance& outer,
                       std::vector<FoundBypass>& found) {
    if (inner.routed == outer.routed || !service::is_path_within(inner.resource, outer.resource))
        return;
    service::SiteKey url = outer.site;
    if (!url.domain.empty()) url.path += inner.resource.substr(outer.resource.size());
    if (receiving_application(sites, url) != outer.routed) return;
    const auto add = [&](const Entrance& route, const service::SiteKey& route_url,
                         const Entrance& guarded, const service::SiteKey& guarded_url) {
        auto keys = weakened_keys(*route.routed->options, *guarded.routed->options);
        if (keys.empty()) return;
        // The route's own `allow` or login counts as weaker, but the guarded site has neither.
        if (needs_link(*guarded.routed->options)) keys = {std::string(service::option_key::share)};
        found.push_back({{labeled(route_url, *route.routed), labeled(guarded_url, *guarded.routed),
                          std::move(keys)},
                         &backend,
                         &route});
    };
    add(outer, url, inner, inner.site);
    add(inner, inner.site, outer, url);
}

std::vector<FoundBypass> bypasses_among(const service::RouteIndex& sites, const Entrances& all) {
    std::vector<FoundBypass> found;
    for (const auto& [backend, entrances] : all) {
        for (const Entrance& proposed : entrances) {
            if (!proposed.is_proposed) continue;
            for (const Entrance& other : entrances) {
                compare_entrances(sites, backend, proposed, other, found);
                if (!other.is_proposed) compare_entrances(sites, backend, other, proposed, found);
            }
        }
    }
    return found;
}

}  // namespace

std::optional<std::vector<Bypass>> find_bypasses(const ClusterView& before,
                                                 const ClusterView& after,
                                                 const std::string& member,
                                                 const Proposal& proposal) {
    const Entrances later = find_entrances(after, member, proposal);
    if (comparisons_among(later) > comparisons_max) return std::nullopt;
    std::vector<FoundBypass> found = bypasses_among(after.sites, later);
    if (found.empty()) return std::vector<Bypass>();
    const Entrances earlier = find_entrances(before, member, proposal);
    if (comparisons_among(earlier) + comparisons_among(later) > comparisons_max)
        return std::nullopt;
    std::set<std::pair<service::SiteKey, std::string>> bypassed;
    for (const FoundBypass& each : bypasses_among(before.sites, earlier)) {
        for (const std::string& key : each.bypass.keys)
            bypassed.emplace(each.bypass.guarded.key, key);
    }
    std::set<Bypass> bypasses;
    for (FoundBypass& each : found) {
        Bypass& bypass = each.bypass;
        bypass.is_new = std::ranges::any_of(bypass.keys, [&](const std::string& key) {
            return !bypassed.contains({bypass.guarded.key, key});
        });
        bypass.is_new_route = bypass.is_new && !existed_before(each, before.sites, earlier);
        bypasses.insert(std::move(bypass));
    }
    return std::vector(bypasses.begin(), bypasses.end());
}

std::vector<Bypass> find_neighbors(const ClusterView& view, const std::string& member,
                                   const Proposal& proposal) {
    struct SiteBackends {
        const Entrance* entrance = nullptr;
        std::set<std::string_view> backends{};
    };
    const Entrances all = find_entrances(view, member, proposal);
    std::map<std::string_view, std::map<service::SiteKey, SiteBackends>> domains;
    // A site without a guard has none that a neighbor could lack.
    for (const auto& [backend, entrances] : all) {
        for (const Entrance& each : entrances) {
            if (each.is_proposed && has_guard(*each.routed->options)) domains[each.site.domain];
        }
    }
    for (const auto& [backend, entrances] : all) {
        for (const Entrance& each : entrances) {
            if (!domains.contains(each.site.domain)) continue;
            SiteBackends& site = domains[each.site.domain][each.site];
            if (site.entrance == nullptr || each.is_on_member) site.entrance = &each;
            site.backends.insert(backend);
        }
    }
    domains.erase("");  // TCP and UDP ports are unrelated to each other.
    std::vector<Bypass> neighbors;
    const auto compare = [&](const SiteBackends& guarded, const SiteBackends& other) {
        const Entrance& own = *guarded.entrance;
        const Entrance& route = *other.entrance;
        service::SiteKey url = route.site;
        if (!service::is_path_within(url.path, own.site.path)) url.path = own.site.path;
        const auto keys = service::missing_guards(*route.routed->options, *own.routed->options);
        // The command's notes list this machine's other paths, and a shared target is a bypass.
        if (keys.empty() || (route.is_on_member && url.port == own.site.port) ||
            receiving_application(view.sites, url) != route.routed ||
            std::ranges::find_first_of(guarded.backends, other.backends) != guarded.backends.end())
            return;
        neighbors.push_back({labeled(url, *route.routed),
                             labeled(own.site, *own.routed),
                             {keys.begin(), keys.end()}});
    };
    std::size_t comparisons = 0;
    for (const auto& [domain, sites] : domains) {
        for (const auto& [key, guarded] : sites) {
            if (!guarded.entrance->is_proposed) continue;
            comparisons += sites.size();
            if (comparisons > comparisons_max || neighbors.size() > evaluated_sites_max)
                return neighbors;
            for (const auto& [other_key, other] : sites) compare(guarded, other);
        }
    }
    return neighbors;
}

}  // namespace scrimp::plan
