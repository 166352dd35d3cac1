#include "admin/views/subject_lookup.h"

#include <algorithm>
#include <utility>

#include "base/strings.h"
#include "service/input/site.h"
#include "service/table/route_index.h"
#include "service/table/route_samples.h"

namespace scrimp::admin {
namespace {

std::vector<std::string> paths_of_row(const RouteRow& row) {
    return row.paths.empty() ? std::vector<std::string>{"/"} : row.paths;
}

/// Adds a route for each site of `routes` that covers `host` and is missing from the table.
service::RoutingTable with_unrouted_sites(const service::RoutingTable& table,
                                          const RoutesView& routes, const std::string& host) {
    const service::RouteIndex index(table);
    service::RoutingTable completed = table;
    for (const RouteRow& row : routes.routes) {
        for (const std::string& name : row.domains) {
            const auto domain = service::Domain::parse(name);
            if (!domain || !service::covers_host(name, host)) continue;
            for (const std::string& path : paths_of_row(row)) {
                if (index.find({row.listen_port, name, path}) != nullptr) continue;
                completed.routes.push_back(
                    service::placeholder_route(row.listen_port, *domain, path));
            }
        }
    }
    return completed;
}

}  // namespace

Subject subject_of(std::string_view asked) {
    Subject subject{.whole = std::string(asked), .name = lower(asked)};
    const auto url = service::parse_url(asked, [](const std::string& domain) { return domain; });
    if (!url) return subject;
    subject.name = url->origin.domains.front();
    subject.port = url->origin.listen_port();
    if (!url->target.empty() || url->origin.scheme != service::Scheme::Unspecified) {
        subject.path =
            service::normalized_request_path(url->target.substr(0, url->target.find('?')));
    }
    Result<Endpoint> address = parse_endpoint(subject.name);
    if (!address) address = parse_ip(subject.name);
    if (address) subject.address = Endpoint{.ip = address->ip};
    return subject;
}

bool is_it(const Subject& subject, const std::string& name, const std::string& address) {
    if (!subject.address) return lower(name) == subject.name || name == subject.whole;
    const auto endpoint = parse_endpoint(address);
    return endpoint && endpoint->ip == subject.address->ip;
}

std::vector<const RouteRow*> routes_for(const RoutesView& routes, const Subject& subject,
                                        const service::RoutingTable* table) {
    const service::RoutingTable none;
    const auto completed =
        with_unrouted_sites(table == nullptr ? none : *table, routes, subject.name);
    const service::RouteIndex index(completed);
    std::vector<const RouteRow*> found;
    for (const RouteRow& row : routes.routes) {
        const service::HostRoutes* const host = index.host(row.listen_port, subject.name);
        if (host == nullptr || std::ranges::count(row.domains, host->domain().text()) == 0)
            continue;
        const service::RouteMatcher* const receiver = host->match(subject.path);
        const bool receives =
            receiver != nullptr &&
            std::ranges::count(paths_of_row(row), service::without_slash(receiver->path),
                               service::without_slash) > 0;
        if (receives || subject.path.empty()) found.push_back(&row);
    }
    return found;
}

}  // namespace scrimp::admin
