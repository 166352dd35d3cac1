#include "proxy/nginx/upstreams.h"

#include <fmt/format.h>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>
#include "proxy/generator/login.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// All upstreams share one zone, through which workers share the state of backends. A server or an
/// upstream takes less than 1 kB.
std::size_t upstream_zone_kilobytes(const service::RoutingTable& table) {
    std::size_t kilobytes = nginx_zone_base_kilobytes + table.routes.size();
    for (const service::Route& route : table.routes) {
        const std::size_t upstreams = route.upstreams.size();
        kilobytes += upstreams == 1 ? 1 : 2 * upstreams;  // See ServerPolicy::has_backups.
        if (is_sticky(route.application)) kilobytes += upstreams + sticky_servers(upstreams);
    }
    return kilobytes;
}

void write_login_upstream(Text& text, const std::string& name, const service::Route& login) {
    text.open("upstream " + name);
    write_servers(text, service::Balance::RoundRobin, login.upstreams, first_try_policy({}));
    write_keepalive(text, login.application, login.upstreams.size());
    text.close();
}

void write_first_try_upstream(Text& text, const service::RoutingTable& table,
                              const RenderOptions& options, const service::Route& route,
                              const std::string& name, std::string_view zone) {
    text.open("upstream " + name);
    text.line(zone);
    ServerPolicy policy = first_try_policy(*route.application.options);
    policy.includes_long_lived = !separates_long_lived(table);
    policy.relaying = relaying_for(route.application, options);
    write_backends(text, route, policy);
    write_keepalive(text, route.application, route.upstreams.size(), table.routes.size());
    text.close();
}

/// A kept connection with TLS belongs to one name and one way of verifying it.
bool may_share_upstreams(const service::Application& application) {
    return application.protocol == service::Protocol::Http && !is_sticky(application);
}

}  // namespace

bool have_equal_upstreams(const RenderOptions& options, const service::Route& one,
                          const service::Route& other) {
    const auto text_of = [&options](const service::Route& route) {
        Text text;
        write_backends(text, route, first_try_policy(*route.application.options));
        write_keepalive(text, route.application, route.upstreams.size());
        if (forwards_http(route.application)) write_retry_upstream(text, options, "", route);
        return text.take();
    };
    return may_share_upstreams(one.application) && may_share_upstreams(other.application) &&
           text_of(one) == text_of(other);
}

void write_upstreams(Text& text, const service::RoutingTable& table, const RenderOptions& options,
                     const std::vector<std::string>& names, const NginxSites& sites,
                     const NginxDomains& domains) {
    // The locations of these routes do not show their domains to verify.h, so they need a note.
    std::set<std::size_t> with_locations;
    for (const auto& [paths, unused] : domains.own) {
        for (const auto& [path, route] : paths.all) {
            if (!is_closed_in_nginx(route))
                with_locations.insert({route, sites.upstream_owner(route)});
        }
    }
    // Only the first use of the zone specifies its size.
    std::string zone = fmt::format("zone scrimp_upstreams {}k;", upstream_zone_kilobytes(table));
    std::vector<std::size_t> forwarding;
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        const service::Route& route = table.routes[i];
        const service::Application& application = route.application;
        if (!has_requests(application)) continue;
        if (const auto login = own_login_service(route))
            write_login_upstream(text, sites.login_upstream(i), *login);
        if (application.options || with_locations.contains(i)) write_note(text, application);
        write_login_note(text, route);
        if (const std::size_t owner = sites.upstream_owner(i); owner != i) {
            text.line(fmt::format("{}{} {}", nginx_shared_upstream_mark, names[i], names[owner]));
            continue;
        }
        write_first_try_upstream(text, table, options, route, names[i],
                                 std::exchange(zone, "zone scrimp_upstreams;"));
        if (forwards_http(application)) forwarding.push_back(i);
        if (!is_sticky(application)) continue;
        write_sticky(text, options, NginxSticky(names[i]), route,
                     !sites.is_plain(application.listen_port));
    }
    // These are used less often and come last, because nginx searches the upstreams one by one.
    for (const std::size_t i : forwarding) {
        const service::Route& route = table.routes[i];
        write_retry_upstream(text, options, names[i], route);
        if (!separates_long_lived(table)) continue;
        write_long_lived_upstream(text, options, names[i],
                                  [&] { write_backends(text, route, {}); });
    }
}

}  // namespace scrimp::proxy
