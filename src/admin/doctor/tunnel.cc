#include "admin/doctor/tunnel.h"

#include <string_view>

namespace scrimp::admin {

Diagnoses judge_tunnel(const std::optional<TunnelStatus>& status, bool has_interface) {
    constexpr std::string_view check = "tunnel";
    if (!has_interface) {
        return {{check, Verdict::Problem, "the tunnel's interface is down",
                 "see why: journalctl -u scrimplb-tunnel. Then: systemctl start scrimplb-tunnel"}};
    }
    if (!status) {
        return {{check, Verdict::Unknown, "the tunnel's interface is up, and its peers are unknown",
                 "start the node, and run doctor as root"}};
    }
    Diagnoses found;
    for (const Notice& fault : tunnel_faults(*status))
        found.push_back({check, Verdict::Problem, fault.reason, fault.remedy});
    for (const TunnelPeerRow& peer : status->peers) {
        if (!peer.is_silent) {
            found.push_back({check, Verdict::Ok, handshake_words(peer)});
        } else if (peer.endpoint.empty()) {
            const Notice notice = silence_notice(*status, peer);
            found.push_back({check, Verdict::Warning, notice.reason, notice.remedy});
        }
    }
    if (found.empty()) found.push_back({check, Verdict::Ok, "no other machine has joined it yet"});
    return found;
}

}  // namespace scrimp::admin
