// Conventions by which a rendered text lets single addresses be banned without a reload.
//
// The proxy rejects an HTTP request if a folder beside the target contains a file that is named
// after the client's address. TCP and UDP sites have no such test, so the text lists their ports
// for the firewall (admin/reach/ban_rules.h).
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "proxy/generator/text.h"

namespace scrimp::proxy {

/// The proxy responds with ban_probe_success at this path if its workers can see ban_probe_file.
inline constexpr std::string_view ban_probe_path = "/.well-known/scrimplb/bans";
inline constexpr std::string_view ban_probe_success = "visible";
/// The folder contains this file for as long as it contains a ban.
inline constexpr std::string_view ban_probe_file = "probe";

/// Returns "/etc/a/.lb.conf.bans" for the target "/etc/a/lb.conf".
[[nodiscard]] std::string ban_folder(std::string_view target);
/// Returns every spelling that the proxy may use for the address.
[[nodiscard]] std::vector<std::string> ban_file_names(const Endpoint& address);

struct StreamPorts {
    std::set<std::uint16_t> tcp{};
    std::set<std::uint16_t> udp{};

    [[nodiscard]] bool empty() const { return tcp.empty() && udp.empty(); }
    friend bool operator==(const StreamPorts&, const StreamPorts&) = default;
};

/// Writes comments that list the ports at which the firewall may reject banned addresses.
void write_stream_ports(Text& text, const StreamPorts& ports);
/// Adds the ports that those comments list to `ports`.
[[nodiscard]] StreamPorts stream_ports_in(std::string_view text, StreamPorts ports = {});

}  // namespace scrimp::proxy
