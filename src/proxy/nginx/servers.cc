#include "proxy/nginx/servers.h"

#include <algorithm>
#include <functional>
#include <string>
#include <tuple>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/hold.h"
#include "proxy/generator/place_pattern.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

/// A consistent hash takes 160 points of 16 bytes for each unit of weight: 41 kB a server at this
/// limit, and 655 kB at the full weight of 256.
constexpr unsigned hash_weight_max = 16;

/// Idle connections that a worker keeps open to an upstream: two for each server, because round
/// robin would otherwise rarely find one to the next server. The minimum is for HTTP/2, where a
/// browser sends dozens of requests at once. Each request beyond it opens and closes a connection,
/// which under load uses up the machine's ports. An unused connection is closed after a second.
constexpr std::size_t kept_min = 64;
constexpr std::size_t kept_max = 256;
/// Each place for a connection takes 150 bytes even while it is unused. Above 1,000 applications
/// the minimum therefore falls, so that a small machine can still hold 5,000.
constexpr std::size_t kept_in_total = 1000 * kept_min;
constexpr std::size_t kept_min_among_thousands = 16;

std::string_view method_of(service::Balance balance) {
    switch (balance) {
        case service::Balance::RoundRobin:
            break;
        case service::Balance::LeastConnections:
            return "least_conn;";
        case service::Balance::IpHash:
            return "hash $remote_addr consistent;";
        case service::Balance::RandomTwo:
            return "random two;";
    }
    return {};
}

bool allows_backups(service::Balance balance) {
    return balance == service::Balance::RoundRobin || balance == service::Balance::LeastConnections;
}

struct Claimed {
    std::uint16_t port;
    const service::Domain* domain;
    std::string_view path;
    std::size_t route;
    bool any_case;  ///< The path matches without case.
};

/// Sorts longer paths first.
bool stands_before(const Claimed& a, const Claimed& b) {
    return std::tuple(a.port, std::string_view(a.domain->text()), b.path.size(), a.path, a.route) <
           std::tuple(b.port, std::string_view(b.domain->text()), a.path.size(), b.path, b.route);
}

/// The order of nginx's locations, the first of which wins. A path that matches without case must
/// not take the requests of a path that is claimed as it is written.
bool is_tried_before(const Claimed& a, const Claimed& b) {
    return std::tuple(a.port, std::string_view(a.domain->text()), b.path.size(), a.any_case,
                      a.path) < std::tuple(b.port, std::string_view(b.domain->text()),
                                           a.path.size(), b.any_case, b.path);
}

bool is_same_place(const Claimed& a, const Claimed& b) {
    return a.port == b.port && *a.domain == *b.domain && a.path == b.path;
}

std::vector<Claimed> sorted_claims(const service::RoutingTable& table,
                                   const std::vector<service::ClosedPlace>& closed) {
    std::vector<Claimed> claims;
    std::size_t first = 0;  // Of the same application.
    for (std::size_t i = 0; i < closed.size(); ++i) {
        const service::ClosedPlace& place = closed[i];
        if (place.application != closed[first].application) first = i;
        const bool has_page = !place.application->options->error_page.empty();
        const std::size_t route = has_page ? nginx_closed_with_page + first : nginx_closed;
        claims.push_back({place.port, place.domain, place.path,
                          passes_tls(*place.application) ? nginx_passed_on : route, true});
    }
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        const auto& application = table.routes[i].application;
        if (!has_requests(application)) continue;
        const bool any_case = restricts_clients(*application.options);
        for (const auto& domain : application.domains) {
            for (const std::string& path : application.options->paths) {
                claims.push_back({application.listen_port, &domain, path, i, any_case});
            }
            if (application.options->paths.empty()) {
                claims.push_back({application.listen_port, &domain, "/", i, any_case});
            }
        }
    }
    std::ranges::sort(claims, stands_before);
    const auto repeated = std::ranges::unique(claims, is_same_place);
    claims.erase(repeated.begin(), repeated.end());
    std::ranges::sort(claims, is_tried_before);
    return claims;
}

void listen_at(Text& text, const RenderOptions& options, std::uint16_t port,
               std::string_view parameters, bool headed) {
    const std::string_view header = headed ? " proxy_protocol" : "";
    text.line(fmt::format("listen {}{}{};", port, parameters, header));
    if (headed) text.line(fmt::format("listen 127.0.0.1:{}{};", port, parameters));
    if (!options.ipv6) return;
    text.line(fmt::format("listen [::]:{}{}{};", port, parameters, header));
    if (headed) text.line(fmt::format("listen [::1]:{}{};", port, parameters));
}

void believe(Text& text, const std::vector<Network>& networks) {
    for (const Network& network : networks) {
        text.line(fmt::format("set_real_ip_from {};", network.text()));
    }
}

}  // namespace

ServerPolicy first_try_policy(const service::Options& options) {
    // Skipping a working backend would send its clients to another backend, or all of them to the
    // canary. Requests to a dead backend are still retried.
    if (options.canary || !allows_backups(options.balance.value_or(service::Balance::RoundRobin)))
        return {};
    return {.failures_max = nginx_failures_max, .has_backups = true};
}

std::string max_conns_parameter(std::size_t connections_max, std::size_t servers) {
    if (connections_max == 0) return "";
    return fmt::format(" max_conns={}", std::max<std::size_t>(1, connections_max / servers));
}

void write_server(Text& text, const service::Upstream& server, std::string_view parameters,
                  int failures_max) {
    text.line(fmt::format("server {}{} max_fails={} fail_timeout=1s;", server.endpoint.text(),
                          parameters, failures_max));
}

void write_keepalive(Text& text, const service::Application& application, std::size_t servers,
                     std::size_t applications) {
    const std::size_t least =
        std::clamp(kept_in_total / applications, kept_min_among_thousands, kept_min);
    text.line(fmt::format("keepalive {};", std::clamp(2 * servers, least, kept_max)));
    text.line(fmt::format("keepalive_timeout {}s;", backend_idle_timeout.count()));
    // Not by leaving out `keepalive`, which newer versions of nginx have by default.
    if (has_several_tls_names(application)) text.line("keepalive_requests 1;");
}

void write_servers(Text& text, service::Balance balance, std::span<const service::Upstream> servers,
                   const ServerPolicy& policy) {
    const bool weighted = std::ranges::adjacent_find(servers, std::not_equal_to{},
                                                     &service::Upstream::weight) != servers.end();
    // Between two equally busy servers `random two` takes the one drawn last, which is mostly the
    // one with less weight.
    if (balance == service::Balance::RandomTwo && weighted) {
        balance = service::Balance::LeastConnections;
    }
    // nginx requires the method before `keepalive`, which wraps it.
    if (balance != service::Balance::RoundRobin) text.line(method_of(balance));
    unsigned most = 1;
    for (const auto& server : servers) most = std::max<unsigned>(most, server.weight);
    const bool scaled = balance == service::Balance::IpHash && most > hash_weight_max;
    // nginx never skips the only server of an upstream.
    const bool has_backups = policy.has_backups && allows_backups(balance) && servers.size() > 1;
    const auto parameters_of = [&](const service::Upstream& server) {
        unsigned weight = server.weight;
        if (scaled) weight = std::max(1U, weight * hash_weight_max / most);
        return (weighted ? fmt::format(" weight={}", weight) : "") +
               max_conns_parameter(policy.connections_max, (has_backups ? 2 : 1) * servers.size());
    };
    for (const auto& server : servers)
        write_server(text, server, parameters_of(server), policy.failures_max);
    if (!has_backups) return;
    for (const auto& server : servers)
        write_server(text, server, " backup" + parameters_of(server), 0);
}

void write_backends(Text& text, const service::Route& route, const ServerPolicy& policy) {
    const service::Options& options = *route.application.options;
    if (!options.application_socket.empty()) {
        return text.line(fmt::format("server unix:{}{};", options.application_socket,
                                     max_conns_parameter(policy.connections_max, 1)));
    }
    write_servers(text, options.balance.value_or(service::Balance::RoundRobin), route.upstreams,
                  policy);
}

NginxDomains nginx_domains(const service::RoutingTable& table,
                           const std::vector<service::ClosedPlace>& closed) {
    NginxDomains domains;
    const std::vector<Claimed> claims = sorted_claims(table, closed);
    for (auto at = claims.begin(); at != claims.end();) {
        const auto end = std::find_if(at, claims.end(), [at](const Claimed& each) {
            return each.port != at->port || *each.domain != *at->domain;
        });
        // Creates the port's entry: even without shared domains it needs a default server.
        NginxLeads& shared = domains.shared[at->port];
        NginxPaths paths{.all = {}, .port = at->port};
        bool own = at->domain->text().size() > domain_bytes_in_default_bucket || end - at > 1 ||
                   at->path != "/";
        for (auto each = at; each != end; ++each) {
            own = own || is_closed_in_nginx(each->route) ||
                  needs_own_location(table.routes[each->route]);
            paths.all.emplace_back(each->path, each->route);
        }
        if (own) {
            domains.own[std::move(paths)].push_back(at->domain);
        } else {
            shared.emplace_back(at->domain, at->route);
        }
        at = end;
    }
    return domains;
}

bool needs_own_location(const service::Route& route) {
    if (route.login_headers || holds_requests(route)) return true;
    const service::Application& application = route.application;
    if (is_grpc(application.protocol) || has_several_tls_names(application)) return true;
    if (!application.options) return false;
    const service::Options& asked = *application.options;
    return !asked.sticky_cookie.empty() || !asked.paths.empty() || asked.body_limit_bytes ||
           asked.connect_timeout || asked.read_timeout || asked.send_timeout ||
           asked.verify_backend.value_or(false) || has_guard(asked) || asked.www ||
           !asked.redirect_to.empty() || !asked.folder.empty() || !asked.host_header.empty() ||
           asked.buffer_uploads.value_or(false) || !asked.redirects.empty() ||
           !asked.request_headers.empty() || !asked.response_headers.empty() ||
           !asked.compression.value_or(true) || !asked.hsts.value_or(true) ||
           !asked.security_headers.value_or(true) || !asked.error_page.empty() ||
           asked.rate_limit || asked.concurrency_limit || !asked.cors_origins.empty();
}

void write_nginx_listen(Text& text, const RenderOptions& options, std::uint16_t port,
                        std::string_view parameters) {
    const bool headed = !options.proxy_protocol_from.empty();
    listen_at(text, options, port, parameters, headed);
    if (headed) {
        believe(text, options.proxy_protocol_from);
        text.line("real_ip_header proxy_protocol;");
    }
}

std::string nginx_inner_address(const RenderOptions& options, std::uint16_t port) {
    return fmt::format("{}{}.{}:{}", nginx_inner_network, port / 256, port % 256,
                       options.http_port);
}

void write_nginx_inner_listen(Text& text, std::string_view address, std::string_view parameters) {
    text.line(fmt::format("listen {}{} proxy_protocol;", address, parameters));
    text.line("set_real_ip_from 127.0.0.0/8;");
}

void write_nginx_stream_listen(Text& text, const RenderOptions& options, std::uint16_t port,
                               bool udp) {
    // Without reuseport any worker may get a client's next datagram, and each has its own
    // connection to the server, which then sees several clients.
    if (udp) return listen_at(text, options, port, " udp reuseport", false);
    listen_at(text, options, port, "", !options.proxy_protocol_from.empty());
    believe(text, options.proxy_protocol_from);
}

}  // namespace scrimp::proxy
