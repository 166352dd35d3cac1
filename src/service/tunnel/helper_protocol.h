// What the daemon and scrimplb-tunnel, which runs as root, say to each other: a line of JSON each.
//
// The daemon sends all that it wants each time, so a new helper needs no history. It can send keys,
// addresses and numbers, but no text, and no address inside the tunnel.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "problems/problem.h"
#include "service/tunnel/served_ports.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Several times the most peers and ports.
inline constexpr std::size_t tunnel_message_bytes_max = std::size_t{1} << 20;

struct WantedPeer {
    std::string key{};
    std::optional<Endpoint> endpoint{};  ///< Of a balancer. Only these reach the served ports.
    friend auto operator<=>(const WantedPeer&, const WantedPeer&) = default;
};

struct WantedTunnel {
    std::vector<WantedPeer> peers{};
    std::vector<ServedPort> ports{};
    friend bool operator==(const WantedTunnel&, const WantedTunnel&) = default;
};
void visit_fields(StructFields& json, WantedTunnel& tunnel);

struct PeerReport {
    std::string key{};
    std::int64_t handshake = 0;  ///< Of the latest, in Unix seconds; 0: there was none.
    bool is_silent = false;      ///< Nothing has come from it for a while.
    bool loses_large = false;    ///< Small packets pass, and those of the tunnel's MTU do not.
    /// The source of its last authenticated packet.
    std::optional<Endpoint> heard_from{};
    friend bool operator==(const PeerReport&, const PeerReport&) = default;
};

/// What a helper that stops leaves for its successor, so that the tunnel resumes immediately.
struct TunnelHandover {
    std::string public_key{};
    std::int64_t stopped_at = 0;  ///< Unix seconds.
    WantedTunnel wanted{};
    std::vector<PeerReport> peers{};
};
void visit_fields(StructFields& json, TunnelHandover& handover);

struct TunnelReport {
    std::vector<PeerReport> peers{};
    Problem problem{};  ///< Set if the tunnel cannot do what the daemon wants.
};
void visit_fields(StructFields& json, TunnelReport& report);

}  // namespace scrimp::service
