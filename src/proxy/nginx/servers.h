// The servers of an upstream, and where each server block listens.
//
// Round robin, least connections and `random two` are nginx's own methods. Balancing by the
// client's address uses a consistent hash of the whole address instead of `ip_hash`: that one uses
// three quarters of an IPv4 address, and moves nearly all clients when a backend comes or goes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/domains.h"
#include "service/table/places.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Failures after which a server is skipped for a second. Not one: a backend that closes idle
/// connections causes some by chance.
inline constexpr int nginx_failures_max = 3;

/// The size of a zone for upstreams before its contents are added. nginx rejects a zone of fewer
/// than eight memory pages, and uses one page for each size of object, so this is 16 pages of 64
/// kB. Pages that nginx does not use cost no memory.
inline constexpr std::size_t nginx_zone_base_kilobytes = 1024;

/// When nginx skips the servers of an upstream.
struct ServerPolicy {
    int failures_max = 0;  ///< Zero: a server is never skipped because of failures.
    /// Repeats each server as a backup that is never skipped. nginx also counts a request that
    /// crashes its handler as the server's failure, so one such page could disable all servers.
    /// nginx allows no backups with `ip-hash` and `random-two`.
    bool has_backups = false;
    /// Limits the connections to all servers together. Zero means no limit.
    std::size_t connections_max = 0;
    /// `least_conn` would count idle WebSockets as running requests, so it is not the default.
    bool includes_long_lived = false;
    const RenderOptions* relaying = nullptr;  ///< See write_server().
};

/// Returns the policy for the first try of an HTTP request.
[[nodiscard]] ServerPolicy first_try_policy(const service::Options& options);

/// Writes the method and the servers of an open upstream block. Weights appear only if they differ.
void write_servers(Text& text, service::Balance balance, std::span<const service::Upstream> servers,
                   const ServerPolicy& policy);

/// The same for the upstreams of a route, or for its socket.
void write_backends(Text& text, const service::Route& route, const ServerPolicy& policy);

/// Writes one line; `parameters` begin with a space. With `relaying`, a server that is among
/// RenderOptions::relayed gets the address of its relay.
void write_server(Text& text, const service::Upstream& server, std::string_view parameters,
                  int failures_max, const RenderOptions* relaying = nullptr);
/// Returns the argument `relaying` for the first try of the application's requests.
[[nodiscard]] inline const RenderOptions* relaying_for(const service::Application& application,
                                                       const RenderOptions& options) {
    return application.protocol == service::Protocol::Http ? &options : nullptr;
}
/// Returns the parameter that gives one of `servers` its part of `connections_max`, unless that is
/// 0.
[[nodiscard]] std::string max_conns_parameter(std::size_t connections_max, std::size_t servers);
/// Must follow the servers of an upstream for HTTP. `servers` is their number. `applications` is
/// the size of the table, if each of its applications has such an upstream.
void write_keepalive(Text& text, const service::Application& application, std::size_t servers,
                     std::size_t applications = 1);

// Listening, and the client's address
//
// On one address, nginx cannot accept connections both with and without a PROXY protocol header. So
// behind other balancers, every connection needs the header. Exceptions are 127.0.0.1 and ::1, for
// the operator's health checks, and generation_address. nginx ignores the header's contents if the
// connection does not come from one of the balancers.

/// Writes to a server of the http block. `parameters` are those of `listen`, each after a space.
void write_nginx_listen(Text& text, const RenderOptions& options, std::uint16_t port,
                        std::string_view parameters);
/// Writes to a server of the stream block. UDP has no PROXY protocol header here.
void write_nginx_stream_listen(Text& text, const RenderOptions& options, std::uint16_t port,
                               std::string_view parameters);
void write_nginx_udp_listen(Text& text, const RenderOptions& options, std::uint16_t port);

// A port on which TLS is passed on belongs to the stream block. That sends each connection on to a
// server at a loopback address, with a PROXY protocol header. These addresses have ports that nginx
// holds anyway.

inline constexpr std::string_view nginx_inner_network = "127.84.";

/// Where the http block serves this port then: "127.84.1.187:80" for 443.
[[nodiscard]] std::string nginx_inner_address(const RenderOptions& options, std::uint16_t port);
void write_nginx_inner_listen(Text& text, std::string_view address, std::string_view parameters);

}  // namespace scrimp::proxy
