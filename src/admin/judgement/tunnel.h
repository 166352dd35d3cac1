// The tunnel as one of its machines finds it: handshakes, and what is wrong.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/judgement/words.h"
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
    std::string fault{};  ///< Of this machine, with the remedy.
    std::vector<TunnelPeerRow> peers{};
    /// The living balancers that are no peers, and so do not reach the machines of the tunnel.
    std::vector<std::string> outside{};
};
void visit_fields(StructFields& json, TunnelStatus& status);

/// "home (10.71.3.4): last handshake 12 s ago".
[[nodiscard]] std::string handshake_words(const TunnelPeerRow& peer);

/// Why nothing may come from the peer.
[[nodiscard]] Notice silence_notice(const TunnelStatus& status, const TunnelPeerRow& peer);

/// What degrades the node. A silent backend does not: gossip tells whether it is missed.
[[nodiscard]] std::vector<Notice> tunnel_faults(const TunnelStatus& status);

}  // namespace scrimp::admin
