// The nftables table that keeps banned addresses from the ports of TCP and UDP sites.
//
// The table only rejects packets, and never opens what another firewall blocks. Like the table of
// closed_ports.h, it drops datagrams to a marker address, so that a node without root can tell
// whether the table is still loaded.
#pragma once

#include <span>
#include <string>

#include "base/endpoint.h"
#include "proxy/generator/ban_files.h"

namespace scrimp::admin {

inline constexpr const char* ban_table = "scrimplb_bans";

/// Returns a script for `nft -f` that replaces the table in one transaction. Neither argument may
/// be empty.
[[nodiscard]] std::string ban_rules_script(std::span<const Endpoint> addresses,
                                           const proxy::StreamPorts& ports);

/// The table drops UDP datagrams to this address.
[[nodiscard]] Endpoint ban_marker();

}  // namespace scrimp::admin
