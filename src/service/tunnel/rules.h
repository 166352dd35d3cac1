// The rules of nftables that decide what comes in through the tunnel. They only drop and forward:
// what they admit, the operator's own firewall may still drop.
//
// Every peer reaches gossip, and a balancer's tunnel port. Only balancers reach the served ports.
// The rules use no connection tracking, whose table would limit the visitors of a small balancer.
// So of TCP they refuse the first segment of a connection, and answers by UDP are admitted by a
// set. Only a backend forwards, which does need it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "service/tunnel/served_ports.h"

namespace scrimp::service {

struct TunnelHost {
    Endpoint address{};  ///< In the tunnel.
    std::uint16_t gossip_port = 0;
    std::optional<std::uint16_t> tunnel_port{};  ///< Of a balancer.
    friend bool operator==(const TunnelHost&, const TunnelHost&) = default;
};

inline constexpr const char* tunnel_table_name = "scrimplb";

/// One line that makes the table, with no port served. The table belongs to the process that makes
/// it, so `nft flush ruleset` leaves it alone.
[[nodiscard]] std::string tunnel_table(const TunnelHost& host);

/// That table ends with its process. This one stays, and drops all that the other has not seen.
inline constexpr const char* fallback_table_name = "scrimplb_fallback";
/// One line that makes or replaces it.
[[nodiscard]] std::string fallback_table();

/// One line that replaces the balancers, by their tunnel addresses, and the ports.
[[nodiscard]] std::string tunnel_elements(const std::vector<Endpoint>& balancers,
                                          const std::vector<ServedPort>& ports);

}  // namespace scrimp::service
