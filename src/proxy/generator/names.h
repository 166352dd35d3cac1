// The names in a generated configuration: of upstreams, and those that a TLS port answers for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/generator/table_diff.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

// What a proxy's configuration calls the upstreams of each application.

inline constexpr std::string_view upstream_prefix = "scrimp_";

/// One name for each route, in lower case, since nginx ignores case. Names in a table need not be
/// unique then, so repeated ones get a number, and so do those for which `is_taken` returns true.
[[nodiscard]] std::vector<std::string> upstream_names(const Routes& routes,
                                                      bool (*is_taken)(std::string_view) = nullptr);

// Names that a TLS port answers for beside those of its applications.

/// The names on https_port that have no backend for the moment, sorted: clients get the 503 page,
/// not an error of TLS. Other ports may be closed meanwhile.
[[nodiscard]] std::vector<service::Domain> names_away(const service::RoutingTable& table,
                                                      const RenderOptions& options);

// Ports on which the name in a handshake decides whether TLS is passed on (`tls-passthrough`).

struct HandshakeName {
    const service::Domain* domain;
    std::optional<std::size_t> route;  ///< Nothing: the proxy ends TLS itself.
};

/// The names of each such port. The first one that matches counts; for others the proxy ends TLS.
/// `closed`: service::closed_places() of the table.
[[nodiscard]] std::map<std::uint16_t, std::vector<HandshakeName>> handshake_names(
    const service::RoutingTable& table, const std::vector<service::ClosedPlace>& closed);

/// Whether the domain is an IP address. A client that asks for one names nothing in the handshake
/// (RFC 6066), so it gets the certificate for clients without a name.
[[nodiscard]] bool is_address(const service::Domain& domain);

/// The first address; null if there is none.
[[nodiscard]] const service::Domain* first_address(
    const std::vector<const service::Domain*>& domains);

}  // namespace scrimp::proxy
