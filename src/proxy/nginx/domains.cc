#include "proxy/nginx/domains.h"

#include "proxy/generator/defaults.h"
#include "proxy/generator/hold.h"
#include "service/application/option_rows.h"

namespace scrimp::proxy {
namespace {

std::size_t route_position(const service::RoutingTable& table, const service::RouteMatcher& rule) {
    if (passes_tls(*rule.application)) return nginx_passed_on;
    if (!rule.is_closed()) return static_cast<std::size_t>(rule.route - table.routes.data());
    if (rule.options().error_page.empty()) return nginx_closed;
    return nginx_closed_with_page +
           static_cast<std::size_t>(rule.application - table.closed.data());
}

}  // namespace

NginxDomains nginx_domains(const service::RoutingTable& table, const service::RouteIndex& index) {
    NginxDomains domains;
    for (const auto& [key, host] : index.hosts()) {
        const auto& [port, name] = key;
        if (name.empty() || host.rules().empty()) continue;
        NginxPaths paths{.all = {}, .port = static_cast<std::uint16_t>(port), .host = &host};
        for (const service::RouteMatcher& rule : host.rules())
            paths.all.emplace_back(rule.path, route_position(table, rule));
        NginxLeads& shared = domains.shared[paths.port];
        const auto [longest_path, route] = paths.all.front();
        if (name.size() > domain_bytes_in_default_bucket || longest_path != "/" ||
            is_closed_in_nginx(route) || needs_own_location(table.routes[route])) {
            domains.own[std::move(paths)].push_back(&host.domain());
        } else {
            shared.emplace_back(&host.domain(), route);
        }
    }
    return domains;
}

bool needs_own_location(const service::Route& route) {
    if (route.login_headers || route.receives_share_keys || holds_requests(route)) return true;
    const service::Application& application = route.application;
    if (is_grpc(application.protocol) || has_several_tls_names(application)) return true;
    if (!application.options) return false;
    return !service::keys_where([&application](const auto& row) {
                return row.applies.directives == service::Directives::Own &&
                       row.has_effect(*application.options);
            }).empty();
}

}  // namespace scrimp::proxy
