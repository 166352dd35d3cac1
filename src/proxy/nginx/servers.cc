#include "proxy/nginx/servers.h"

#include <algorithm>
#include <functional>
#include <string>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/early_hints.h"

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

bool is_weighted(std::span<const service::Upstream> servers) {
    return std::ranges::adjacent_find(servers, std::not_equal_to{}, &service::Upstream::weight) !=
           servers.end();
}

bool allows_backups(service::Balance balance) {
    return balance == service::Balance::RoundRobin || balance == service::Balance::LeastConnections;
}

/// `least_conn` sends a slow backend fewer requests. It would also give an idle backend more than
/// its weight or its canary share, and place whole sessions by the load of one moment.
service::Balance default_balance(const service::Route& route) {
    const service::Options& options = *route.application.options;
    const bool has_shares = options.canary || is_weighted(route.upstreams);
    return has_shares || !options.sticky_cookie.empty() || is_grpc(route.application.protocol)
               ? service::Balance::RoundRobin
               : service::Balance::LeastConnections;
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
                  int failures_max, const RenderOptions* relaying) {
    std::string address = server.endpoint.text();
    if (relaying != nullptr && std::ranges::count(relaying->relayed, server.endpoint) > 0)
        address = fmt::format("unix:{}{}{}", relaying->hold_socket, relay_folder_suffix, address);
    text.line(fmt::format("server {}{} max_fails={} fail_timeout=1s;", address, parameters,
                          failures_max));
}

void write_keepalive(Text& text, const service::Application& application, std::size_t servers,
                     std::size_t applications) {
    const std::size_t least =
        std::clamp(kept_in_total / applications, kept_min_among_thousands, kept_min);
    text.line(fmt::format("keepalive {};", std::clamp(2 * servers, least, kept_max)));
    text.line(fmt::format("keepalive_timeout {}s;", backend_idle_timeout.count()));
    // Not by leaving out `keepalive`, which newer versions of nginx have by default.
    if (!reuses_connections(application)) text.line("keepalive_requests 1;");
}

void write_servers(Text& text, service::Balance balance, std::span<const service::Upstream> servers,
                   const ServerPolicy& policy) {
    const bool weighted = is_weighted(servers);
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
        write_server(text, server, parameters_of(server), policy.failures_max, policy.relaying);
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
    const service::Balance usual =
        policy.includes_long_lived ? service::Balance::RoundRobin : default_balance(route);
    write_servers(text, options.balance.value_or(usual), route.upstreams, policy);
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
                               std::string_view parameters) {
    listen_at(text, options, port, parameters, !options.proxy_protocol_from.empty());
    believe(text, options.proxy_protocol_from);
}

void write_nginx_udp_listen(Text& text, const RenderOptions& options, std::uint16_t port) {
    // Without reuseport any worker may get a client's next datagram, and each has its own
    // connection to the server, which then sees several clients.
    listen_at(text, options, port, " udp reuseport", false);
}

}  // namespace scrimp::proxy
