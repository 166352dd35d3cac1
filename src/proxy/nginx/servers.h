// The servers of an upstream, the domains of each server block, and where it listens.
//
// Round robin, least connections and `random two` are nginx's own methods. Balancing by the
// client's address uses a consistent hash of the whole address instead of `ip_hash`: that one uses
// three quarters of an IPv4 address, and moves nearly all clients when a backend comes or goes.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "service/routing/places.h"
#include "service/routing/routing_table.h"

namespace scrimp::proxy {

/// Failures after which a server is skipped for a second. Not one: a backend that closes idle
/// connections causes some by chance.
inline constexpr int nginx_failures_max = 3;

/// When nginx skips the servers of an upstream.
struct ServerPolicy {
    int failures_max = 0;  ///< Zero: a server is never skipped because of failures.
    /// Repeats each server as a backup that is never skipped. nginx also counts a request that
    /// crashes its handler as the server's failure, so one such page could disable all servers.
    /// nginx allows no backups with `ip-hash` and `random-two`.
    bool has_backups = false;
    /// Limits the connections to all servers together. Zero means no limit.
    std::size_t connections_max = 0;
};

/// Returns the policy for the first try of an HTTP request.
[[nodiscard]] ServerPolicy first_try_policy(const service::Options& options);

/// Writes the method and the servers of an open upstream block. Weights appear only if they differ.
void write_servers(Text& text, service::Balance balance, std::span<const service::Upstream> servers,
                   const ServerPolicy& policy);

/// The same for the upstreams of a route, or for its socket.
void write_backends(Text& text, const service::Route& route, const ServerPolicy& policy);

/// Writes one line; `parameters` begin with a space.
void write_server(Text& text, const service::Upstream& server, std::string_view parameters,
                  int failures_max);
/// Returns the parameter that gives one of `servers` its part of `connections_max`, unless that is
/// 0.
[[nodiscard]] std::string max_conns_parameter(std::size_t connections_max, std::size_t servers);
/// Must follow the servers of an upstream for HTTP. `servers` is their number. `applications` is
/// the size of the table, if each of its applications has such an upstream.
void write_keepalive(Text& text, const service::Application& application, std::size_t servers,
                     std::size_t applications = 1);

// Shared and own servers
//
// A plain application costs a line in its port's map. Other applications need locations with their
// own directives, so their domains get an own server (own_servers.h).
// Domains whose paths lead to the same applications share one. A domain too long for nginx's
// default hash bucket gets an own server too. Each name is in exactly one server of its port, so
// nginx's order of precedence (exact, longest wildcard) holds across all of them.

/// nginx's default hash bucket is one cache line of 64 bytes. It holds a pointer, two bytes for the
/// length, the name and a closing pointer, padded to multiples of eight. Longer names need a larger
/// bucket.
inline constexpr std::size_t domain_bytes_in_default_bucket = 46;

/// A domain, and the index of its route.
using NginxLead = std::pair<const service::Domain*, std::size_t>;
using NginxLeads = std::vector<NginxLead>;

/// Replaces the index of a route if the path is closed (service/routing/places.h).
inline constexpr std::size_t nginx_closed = SIZE_MAX;
/// Likewise, if the TLS of its application is passed on.
inline constexpr std::size_t nginx_passed_on = nginx_closed - 1;
/// Likewise, if the application has an error page: this and the index of its first closed place.
inline constexpr std::size_t nginx_closed_with_page = SIZE_MAX / 2;
[[nodiscard]] constexpr bool is_closed_in_nginx(std::size_t route) {
    return route >= nginx_closed_with_page;
}

/// A path, and the index of its route.
using NginxPath = std::pair<std::string_view, std::size_t>;
/// The paths of a domain, longest first.
struct NginxPaths {
    std::vector<NginxPath> all;
    std::uint16_t port = 0;
    friend auto operator<=>(const NginxPaths&, const NginxPaths&) = default;
};

/// Points into the table.
struct NginxDomains {
    std::map<std::uint16_t, NginxLeads> shared;  ///< By port, sorted.
    /// Paths, with the domains that have exactly these.
    std::map<NginxPaths, std::vector<const service::Domain*>> own;
};

/// If two routes claim the same place, the first one gets it. A Registry prevents that.
[[nodiscard]] NginxDomains nginx_domains(const service::RoutingTable& table,
                                         const std::vector<service::ClosedPlace>& closed);

/// Whether the route needs directives in an own location.
[[nodiscard]] bool needs_own_location(const service::Route& route);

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
                               bool udp);

// A port on which TLS is passed on belongs to the stream block. That sends each connection on to a
// server at a loopback address, with a PROXY protocol header. These addresses have ports that nginx
// holds anyway.

inline constexpr std::string_view nginx_inner_network = "127.84.";

/// Where the http block serves this port then: "127.84.1.187:80" for 443.
[[nodiscard]] std::string nginx_inner_address(const RenderOptions& options, std::uint16_t port);
void write_nginx_inner_listen(Text& text, std::string_view address, std::string_view parameters);

}  // namespace scrimp::proxy
