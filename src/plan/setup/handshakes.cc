#include "plan/setup/handshakes.h"

#include <algorithm>
#include <vector>

#include "text/text_format.h"

namespace scrimp::plan {

bool has_tunnel_handshake(const admin::TunnelPeerRow& peer) {
    return peer.handshake_age && !peer.is_silent;
}

Result<std::string> check_tunnel_handshakes(const TunnelPlan& plan,
                                            const admin::TunnelStatus& tunnel,
                                            std::span<const admin::MemberRow> members) {
    const std::string fix =
        " If this balancer's address has changed, run `scrimplb setup backend` there with a new "
        "invitation.";
    std::vector<std::string> backends;
    for (const admin::TunnelPeerRow& peer : tunnel.peers) {
        if (has_tunnel_handshake(peer)) continue;
        const auto is_alive_there = [&peer](const admin::MemberRow& member) {
            return !swim::is_gone(member.state) && member.address.starts_with(peer.address + ":");
        };
        if (std::ranges::any_of(members, is_alive_there))
            return fail(admin::silent_peer_problem(tunnel, peer).text() + fix);
        if (peer.endpoint.empty()) backends.push_back(peer.name);
    }
    if (backends.empty()) return "";
    const std::string missing = "no handshake has come from " + shortened_list(backends);
    if (plan.changes_identity) return fail(missing + "." + fix);
    return missing + ", which may be switched off." + fix;
}

}  // namespace scrimp::plan
