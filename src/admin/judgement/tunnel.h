// The tunnel as one of its machines finds it: handshakes, and what is wrong.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "problems/problem.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

struct TunnelPeerRow {
    std::string name{};
    std::string address{};   ///< In the tunnel.
    std::string endpoint{};  ///< A balancer's public address and port; empty for a backend.
    std::string gossip{};    ///< Where a balancer is announced.
    std::optional<std::int64_t> handshake_age{};  ///< In seconds; nothing: there was none.
    bool is_silent = false;
    bool loses_large = false;
};

struct TunnelStatus {
    std::string address{};
    std::string endpoint{};  ///< As in a row.
    int mtu = 0;
    Problem problem{};  ///< What is wrong on this machine, if anything.
    std::vector<TunnelPeerRow> peers{};
    /// The living balancers that are no peers, and so do not reach the machines of the tunnel.
    std::vector<std::string> outside{};
};
void visit_fields(StructFields& json, TunnelStatus& status);

/// "home (10.71.3.4): last handshake 12 s ago".
[[nodiscard]] std::string handshake_words(const TunnelPeerRow& peer);

/// Explains why no packets may arrive from the peer.
[[nodiscard]] Problem silent_peer_problem(const TunnelStatus& status, const TunnelPeerRow& peer);

/// Returns the problem on this machine that keeps all packets out of the tunnel, if there is one.
[[nodiscard]] Problem broken_tunnel_problem(const TunnelStatus& status);

/// Returns the problems that degrade the node. A silent backend is not among them, because gossip
/// reports it if it is missed.
[[nodiscard]] std::vector<Problem> tunnel_problems(const TunnelStatus& status);

}  // namespace scrimp::admin
