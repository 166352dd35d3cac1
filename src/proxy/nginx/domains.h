// Assigns the hosts of the route index to nginx's server blocks.
//
// An application without options needs only a line in the map of its port's shared server. Other
// applications need their own locations, so their domains get separate servers (own_servers.h), as
// does a domain that is too long for the map. Domains with the same paths and routes share a
// server. Each name is in exactly one server of its port, so nginx's precedence (the exact name,
// then the longest wildcard) applies across all servers.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "service/table/route_index.h"

namespace scrimp::proxy {

/// nginx's default hash bucket is one cache line of 64 bytes. It holds a pointer, two bytes for the
/// length, the name and a closing pointer, padded to multiples of eight. Longer names need a larger
/// bucket.
inline constexpr std::size_t domain_bytes_in_default_bucket = 46;

/// A domain, and the position of its route in the table.
using NginxLead = std::pair<const service::Domain*, std::size_t>;
using NginxLeads = std::vector<NginxLead>;

/// Replaces the position of a route if the path is closed.
inline constexpr std::size_t nginx_closed = SIZE_MAX;
/// Replaces the position of a route with `tls-passthrough`.
inline constexpr std::size_t nginx_passed_on = nginx_closed - 1;
/// A closed application with an error page has this value plus its position among the closed ones.
inline constexpr std::size_t nginx_closed_with_page = SIZE_MAX / 2;
[[nodiscard]] constexpr bool is_closed_in_nginx(std::size_t route) {
    return route >= nginx_closed_with_page;
}

/// A path, and the position of its route in the table.
using NginxPath = std::pair<std::string_view, std::size_t>;

/// Identifies the locations of a server.
struct NginxPaths {
    std::vector<NginxPath> all;  ///< One entry for each rule of `host`.
    std::uint16_t port = 0;
    const service::HostRoutes* host = nullptr;  ///< Any one of the hosts that have these paths.

    friend auto operator<=>(const NginxPaths& a, const NginxPaths& b) {
        return std::tie(a.all, a.port) <=> std::tie(b.all, b.port);
    }
    friend bool operator==(const NginxPaths& a, const NginxPaths& b) { return std::is_eq(a <=> b); }
};

/// The members point into the table and its index.
struct NginxDomains {
    /// The sorted domains of each port's shared server. Every port with a site has an entry.
    std::map<std::uint16_t, NginxLeads> shared;
    /// The domains of the separate servers.
    std::map<NginxPaths, std::vector<const service::Domain*>> own;
};

[[nodiscard]] NginxDomains nginx_domains(const service::RoutingTable& table,
                                         const service::RouteIndex& index);

/// Returns true if the route needs directives that the shared server does not have.
[[nodiscard]] bool needs_own_location(const service::Route& route);

}  // namespace scrimp::proxy
