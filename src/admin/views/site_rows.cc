#include "admin/views/site_rows.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/offline.h"
#include "admin/judgement/site.h"
#include "admin/judgement/site_problems.h"
#include "service/application/access_control.h"
#include "service/routing/registry.h"
#include "service/table/places.h"

namespace scrimp::admin {
namespace {

using ApplicationOnPort = std::pair<std::string, std::uint16_t>;  ///< Identifies an application.

ApplicationOnPort name_on_port(const service::Application& application) {
    return {application.name.text(), application.listen_port};
}

/// Closes the sites of the applications that the proxy did not accept.
service::RoutingTable without_left_out(service::RoutingTable table,
                                       const std::vector<proxy::LeftOut>& left_out) {
    const auto is_out = [&left_out](const service::Route& route) {
        return std::ranges::any_of(left_out, [&route](const proxy::LeftOut& each) {
            return ApplicationOnPort(each.application, each.listen_port) ==
                   name_on_port(route.application);
        });
    };
    std::vector<const service::Route*> out;
    for (const service::Route& route : table.routes) {
        if (is_out(route)) out.push_back(&route);
    }
    table.closed = service::closed_with(std::move(table.closed), out);
    std::erase_if(table.routes, is_out);
    return table;
}

/// Describes an application that is still announced.
void describe_announced(ClosedRow& row, const RouteRow& route) {
    bool any_healthy = false;
    for (const admin::UpstreamRow& upstream : route.upstreams) {
        any_healthy = any_healthy || upstream.state == service::Availability::Healthy;
        row.since = std::max(row.since, upstream.since);
    }
    row.why = any_healthy ? "this balancer does not route it" : "no backend of it is in service";
    row.release = any_healthy ? "`scrimplb explain " + row.application + "` says why"
                              : "it opens when a backend is back in service";
}

/// Describes an application that no backend announces any more.
void describe_vacant(ClosedRow& row, const service::SiteRecord& site) {
    row.why = site.members.empty() ? "it has no backend"
                                   : "its last backend, " + site.members.back() + ", has gone";
    row.since = site.since;
    row.until = site.since + service::site_keep_seconds;
    row.release =
        "`scrimplb release " + release_subject(route_row(site.application)) + "` forgets it";
}

}  // namespace

RouteRow route_row(const service::Application& application) {
    RouteRow row;
    row.application = application.name.text();
    row.listen_port = application.listen_port;
    row.protocol = service::name_of(application.protocol);
    for (const service::Domain& domain : application.domains) row.domains.push_back(domain.text());
    row.paths = application.options->paths;
    row.is_plain = application.options->plain_http == true;
    return row;
}

std::vector<std::string> guard_names(const service::Application& application) {
    const std::vector<std::string_view> keys = service::guards_of(*application.options);
    std::vector<std::string> names(keys.begin(), keys.end());
    for (const service::Options& path : *application.path_options) {
        for (const std::string_view key : service::missing_guards(*application.options, path)) {
            names.push_back(fmt::format("{} at {}", key, path.paths.front()));
        }
    }
    return names;
}

ServedGuards::ServedGuards(const service::RoutingTable* served) {
    if (served != nullptr) index_.emplace(*served);
}

std::vector<std::string> ServedGuards::of(const service::Application& wanted) const {
    const service::RouteMatcher* const receiver =
        index_ ? index_->match_below(service::SiteKey::first_of(wanted)) : nullptr;
    return guard_names(receiver == nullptr || receiver->is_closed() ? wanted
                                                                    : *receiver->application);
}

void mark_cached_rows(RoutesView& view, const service::RoutingTable& served) {
    std::set<std::string> cached;
    for (const auto* const routes : {&served.routes, &served.offline}) {
        for (const service::Route& route : *routes) {
            if (route.cache.epoch == 0) continue;
            const std::vector<std::string> places = places_of(route_row(route.application));
            cached.insert(places.begin(), places.end());
        }
    }
    if (cached.empty()) return;
    const auto mark = [&cached](RouteRow& row) {
        row.has_cache = std::ranges::any_of(
            places_of(row), [&cached](const std::string& place) { return cached.contains(place); });
    };
    std::ranges::for_each(view.routes, mark);
    std::ranges::for_each(view.vacant, mark, &VacantRow::route);
}

std::vector<RouteRow> served_rows(const service::Registry& registry, const std::string& member) {
    std::vector<RouteRow> rows;
    const auto applications = registry.members().applications_of(member);
    if (applications.empty()) return rows;
    const std::vector<service::BackendView> backends = registry.members().views();
    for (const service::Application& application :
         applications.first(std::min(applications.size(), offline_served_max))) {
        RouteRow& row = rows.emplace_back(route_row(application));
        for (const service::BackendView& backend : backends) {
            row.backends_before += static_cast<std::size_t>(std::ranges::count_if(
                std::ranges::equal_range(backend.applications, application.name, {},
                                         &service::Application::name),
                [&](const service::Application& each) {
                    return service::is_at(each, application.listen_port,
                                          application.domains.front(),
                                          service::paths_of(application).front());
                }));
        }
    }
    return rows;
}

std::vector<VacantRow> vacant_rows(const service::Registry& registry, const ServedGuards& served) {
    std::map<std::tuple<ApplicationOnPort, std::vector<std::string>, std::string>, VacantRow> rows;
    if (registry.plan().vacant.empty()) return {};
    std::map<service::SiteKey, std::vector<std::string>> guards;
    for (const service::Application& site : registry.plan().closed_guards)
        guards[service::SiteKey::first_of(site)] = served.of(site);
    for (const service::SiteRecord& site : registry.plan().vacant) {
        const std::string last = site.members.empty() ? "" : site.members.back();
        RouteRow route = route_row(site.application);
        route.guards = guards[service::SiteKey::first_of(site.application)];
        const auto [row, is_new] =
            rows.try_emplace({name_on_port(site.application), route.paths, last}, route, last,
                             site.since, site.maintenance);
        if (!is_new) row->second.route.domains.push_back(route.domains.front());
    }
    std::vector<VacantRow> all;
    all.reserve(rows.size());
    for (auto& [key, row] : rows) all.push_back(std::move(row));
    return all;
}

std::vector<ClosedRow> closed_rows(const service::RoutingTable& wanted,
                                   std::span<const service::SiteRecord> vacant,
                                   const std::vector<proxy::LeftOut>& left_out,
                                   const std::vector<RouteRow>& routes, std::uint16_t http_port) {
    if (wanted.closed.empty() && left_out.empty()) return {};
    const service::RoutingTable table = without_left_out(wanted, left_out);
    std::map<ApplicationOnPort, ClosedRow> rows;
    for (const service::ClosedPlace& place : service::closed_places(table, http_port)) {
        const ApplicationOnPort key = name_on_port(*place.application);
        ClosedRow& row = rows[key];
        std::tie(row.application, row.listen_port) = key;
        row.places.push_back(place.domain->text() +
                             (place.path == "/" ? "" : std::string(place.path)));
    }
    if (rows.empty()) return {};
    for (const RouteRow& route : routes) {
        const auto row = rows.find({route.application, route.listen_port});
        if (row != rows.end()) describe_announced(row->second, route);
    }
    for (const service::SiteRecord& site : vacant) {
        const auto row = rows.find(name_on_port(site.application));
        if (row != rows.end() && row->second.why.empty()) describe_vacant(row->second, site);
    }
    std::vector<ClosedRow> all;
    all.reserve(rows.size());
    for (auto& [key, row] : rows) {
        // The announcement has settings that we do not know; the refusals give the details.
        if (row.why.empty()) row.why = "this balancer cannot read its announcement";
        all.push_back(std::move(row));
    }
    return all;
}

}  // namespace scrimp::admin
