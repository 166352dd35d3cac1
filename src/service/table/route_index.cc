#include "service/table/route_index.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>
#include <string>

#include "service/application/page_path.h"
#include "service/table/folder_urls.h"
#include "service/table/format_urls.h"

namespace scrimp::service {

RouteIndex::RouteIndex(const RoutingTable& table, std::uint16_t redirecting_port) {
    for (const Route& route : table.routes) add_route(route);
    for (auto& [key, routes] : hosts_) routes.sort();
    add_closed(table, redirecting_port);
    add_aliases();
    for (auto& [key, routes] : hosts_) {
        routes.separate_spellings();
        // Shorter paths come first, because they decide which matcher encloses a longer one.
        for (RouteMatcher& each : std::views::reverse(routes.matchers_)) {
            each.has_formats = takes_formats(routes, each);
            each.front_controller_at = front_controller_offset(routes, each);
        }
        std::vector<RouteMatcher> data = data_file_matchers(routes);
        std::ranges::move(data, std::back_inserter(routes.matchers_));
        if (!data.empty()) routes.sort();
    }
}

const HostRoutes* RouteIndex::host(std::uint32_t port, std::string_view name) const {
    if (const auto exact = hosts_.find({port, name}); exact != hosts_.end()) return &exact->second;
    for (const std::string& wildcard : wildcards_around(name)) {
        const auto found = hosts_.find({port, wildcard});
        if (found != hosts_.end()) return &found->second;
    }
    return nullptr;
}

const RouteMatcher* RouteIndex::match(std::uint32_t port, std::string_view name,
                                      std::string_view url) const {
    const HostRoutes* const routes = host(port, name);
    return routes == nullptr ? nullptr : routes->match(url);
}

const RouteMatcher* RouteIndex::match_below(const SiteKey& site) const {
    return match(site.port, site.domain, sample_url_below(site.path));
}

const RouteMatcher* RouteIndex::find(const SiteKey& site) const {
    const auto found = hosts_.find({site.port, site.domain});
    return found == hosts_.end() ? nullptr : found->second.find(site.path);
}

HostRoutes& RouteIndex::host_of(const Application& application, const Domain& domain) {
    const auto name = is_stream(application.protocol) ? std::string_view() : domain.text();
    return hosts_.try_emplace({port_key(application), name}, domain).first->second;
}

void RouteIndex::add_route(const Route& route) {
    const Application& application = route.application;
    const bool is_restricted = restricts_clients(*application.options);
    for (const Domain& domain : application.domains) {
        if (passes_tls(application))
            closed_.push_back({application.listen_port, &domain, "/", &application});
        std::vector<RouteMatcher>& matchers = host_of(application, domain).matchers_;
        for (const std::string_view path : paths_of(application)) {
            matchers.push_back({.path = has_requests(application) ? path : "/",
                                .application = &application,
                                .route = &route,
                                .ignores_case = is_restricted,
                                .directory = restricted_directory(*application.options, path)});
        }
    }
}

/// The guards of a closed path are not always known, so it matches everything that a guard would.
void RouteIndex::add_closed(const RoutingTable& table, std::uint16_t redirecting_port) {
    // The matchers are added last, so that the lookups in this loop find only routes.
    std::vector<std::pair<const Domain*, RouteMatcher>> added;
    for (const Application& closed : table.closed) {
        for (const Domain& domain : closed.domains) {
            for (const std::string& path : paths_of(closed)) {
                const SiteKey site = SiteKey::of(closed, domain, path);
                if (find(site) != nullptr) continue;
                const bool needs_rule = closed.listen_port == redirecting_port ||
                                        !closed.options->error_page.empty() || is_enclosed(site);
                if (needs_rule) closed_.push_back({closed.listen_port, &domain, path, &closed});
                added.emplace_back(&domain, RouteMatcher{.path = path,
                                                         .application = &closed,
                                                         .ignores_case = true,
                                                         .directory = directory_of_index(path),
                                                         .needs_rule = needs_rule});
            }
        }
    }
    for (const auto& [domain, matcher] : added)
        host_of(*matcher.application, *domain).matchers_.push_back(matcher);
    for (auto& [key, routes] : hosts_) {
        if (routes.matchers_.back().is_closed()) routes.sort();
    }
}

/// Returns true if a route would receive the site's requests.
bool RouteIndex::is_enclosed(const SiteKey& site) const {
    const HostRoutes* const routes = host(site.port, site.domain);
    if (routes == nullptr) return false;
    const auto is_routed = [routes](std::string_view path) {
        return routes->find(path) != nullptr;
    };
    return routes->domain().text() != site.domain ||
           std::ranges::any_of(paths_around(site.path), is_routed);
}

void RouteIndex::add_aliases() {
    std::vector<HostRoutes*> with_folders;
    // A path that has aliases on one of its application's domains has them on all.
    std::set<std::pair<const Route*, std::string_view>> aliased;
    for (auto& [key, routes] : hosts_) {
        if (std::ranges::none_of(routes.matchers_, &RouteMatcher::serves_folder)) continue;
        with_folders.push_back(&routes);
        for (const RouteMatcher& each : routes.rules()) {
            if (takes_aliases(routes, each)) aliased.emplace(each.route, each.path);
        }
    }
    for (HostRoutes* const routes : with_folders) {
        for (RouteMatcher& each : routes->matchers_)
            each.has_aliases = aliased.contains({each.route, each.path});
    }
}

std::string sample_url_below(std::string_view path) {
    return std::string(without_slash(path)) + "/*";
}

std::vector<ClosedPlace> closed_places(const RoutingTable& table, std::uint16_t redirecting_port) {
    if (table.closed.empty() && std::ranges::none_of(table.routes, passes_tls, &Route::application))
        return {};
    return RouteIndex(table, redirecting_port).closed();
}

}  // namespace scrimp::service
