// The nftables table with which `scrimplb close-port` closes an application's port.
//
// The table filters before destination NAT, so it also covers ports that a container engine
// publishes. It only drops packets, and never opens what another firewall blocks.
//
// A node without root cannot list rules. The table therefore also drops datagrams to one loopback
// address (a marker) for each of its entries. The kernel reports that drop to the sender, which
// tells the node whether the entry is in force right now.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/endpoint.h"

namespace scrimp::admin {

inline constexpr const char* closed_ports_table = "scrimplb_ports";

struct TransportPort {
    std::uint16_t number = 0;
    bool is_udp = false;

    [[nodiscard]] std::string_view protocol() const { return is_udp ? "udp" : "tcp"; }
    /// Returns "8080/tcp".
    [[nodiscard]] std::string text() const;
    friend auto operator<=>(const TransportPort&, const TransportPort&) = default;
};

/// Each closed port, with the public addresses of the balancers that may still connect to it.
using ClosedPorts = std::map<TransportPort, std::set<Endpoint>>;

/// Returns a script for `nft -f` that replaces the table in one transaction.
[[nodiscard]] std::string closed_ports_script(const ClosedPorts& ports);
/// Reads the ports back from such a script.
[[nodiscard]] ClosedPorts parse_closed_ports(std::string_view script);

/// The table drops UDP datagrams to this address if it closes the port.
[[nodiscard]] Endpoint closed_marker(TransportPort port);
/// The table drops UDP datagrams to this address if it allows the balancer to use the port.
[[nodiscard]] Endpoint allowed_marker(TransportPort port, const Endpoint& balancer);
/// The table never drops datagrams to this address, so a drop is caused by another firewall.
[[nodiscard]] Endpoint control_marker();

}  // namespace scrimp::admin
