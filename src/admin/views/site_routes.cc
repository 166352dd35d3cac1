#include "admin/views/site_routes.h"

#include <algorithm>

#include "service/table/places.h"

namespace scrimp::admin {
namespace {

/// This is enough to say who serves a domain. `scrimplb routes` lists all machines.
constexpr std::size_t site_machines_max = 5;

}  // namespace

bool RunningProxy::routes(const service::UpstreamStatus& status) const {
    if (!status.in_rotation) return false;
    if (table == nullptr) return has_configuration;
    const service::Application& application = status.shown();
    const auto named = std::ranges::equal_range(
        table->routes, application.name, {},
        [](const service::Route& route) -> const service::Name& { return route.application.name; });
    return std::ranges::any_of(named, [&](const service::Route& route) {
        return service::is_at(route.application, application.listen_port,
                              application.domains.front(),
                              service::paths_of(application).front()) &&
               (is_catching_up || route.upstreams.empty() ||
                std::ranges::count(route.upstreams, status.endpoint, &service::Upstream::endpoint) >
                    0);
    });
}

void show_pinned(const service::RecordedTargets& targets, const service::Name& application,
                 std::vector<UpstreamRow>& rows) {
    const std::string name = application.folded();
    auto target = targets.lower_bound({name, ""});
    if (target == targets.end() || target->first != name) return;
    for (UpstreamRow& row : rows) {
        if (std::exchange(row.in_rotation, false)) row.note = "not in the pinned configuration";
    }
    for (; target != targets.end() && target->first == name; ++target) {
        if (target->second.empty()) continue;
        auto row = std::ranges::find(rows, target->second, &UpstreamRow::endpoint);
        if (row == rows.end()) {
            row = rows.insert(
                row, {.endpoint = target->second, .state = service::Availability::Initial});
        }
        row->in_rotation = true;
        row->note = "in the pinned configuration";
    }
}

SiteRoutes site_routes(const SiteQuestion& question, const std::string& member,
                       std::span<const service::UpstreamStatus> statuses,
                       std::span<const service::SiteRecord> vacant, const RunningProxy& running) {
    SiteRoutes site;
    const auto is_asked_for = [&question](const service::Application& each) {
        return each.listen_port == question.listen_port &&
               std::ranges::count(each.domains, question.domain, &service::Domain::text) > 0;
    };
    const auto add = [&site](const service::Application& each, bool is_routed) {
        site.applications.push_back({each.name.text(),
                                     std::string(name_of(each.protocol)),
                                     each.options->paths,
                                     {},
                                     is_routed});
        site.needs_certificate |= has_requests(each) || is_tls_stream(each);
    };
    const service::Application* pool = nullptr;
    for (const service::UpstreamStatus& status : statuses) {
        if (!is_asked_for(status.shown())) continue;
        if (pool == nullptr || !same_pool(*pool, status.shown())) add(status.shown(), false);
        pool = &status.shown();
        SiteApplication& application = site.applications.back();
        if (application.machines.size() < site_machines_max)
            application.machines.push_back(status.member_name);
        application.is_routed = application.is_routed || running.routes(status);
        // The balancer may have ejected the upstream since the command found it in rotation.
        const bool can_be_probed = (status.in_rotation || status.is_reserve || status.is_outlier) &&
                                   pool->protocol != service::Protocol::Udp;
        if (site.probed == nullptr && can_be_probed && status.member_name == member &&
            status.endpoint.port == question.probe)
            site.probed = &status;
    }
    // A site without a backend still occupies its path in the proxy.
    for (const service::SiteRecord& each : vacant) {
        if (is_asked_for(each.application)) add(each.application, true);
    }
    return site;
}

std::vector<std::string> closed_paths(const service::RoutingTable& table,
                                      const service::Domain& domain, std::uint16_t port) {
    std::vector<std::string> paths;
    for (const service::ClosedPlace& place : service::closed_places(table, 0)) {
        if (place.port == port && *place.domain == domain)
            paths.emplace_back(service::without_slash(place.path));
    }
    return paths;
}

}  // namespace scrimp::admin
