#include "admin/doctor/tunnel.h"

#include <algorithm>
#include <string_view>

#include "problems/cluster_kinds.h"

namespace scrimp::admin {

Diagnoses judge_tunnel(const std::optional<TunnelStatus>& status, bool has_interface,
                       const std::vector<StatusAnswer::Entry>& reported) {
    constexpr std::string_view check = "tunnel";
    const auto is_reported = [&reported](const ProblemKind& kind, std::string_view subject) {
        return std::ranges::any_of(reported, [&](const StatusAnswer::Entry& each) {
            return each.problem.is(kind) && (subject.empty() || each.problem.subject == subject);
        });
    };
    if (is_reported(problems::tunnel_down, "")) return {};
    if (!has_interface) {
        return {{check, Verdict::Problem, "The tunnel's interface is down.",
                 "Run `systemctl start scrimplb-tunnel`. If that fails, read `journalctl -u "
                 "scrimplb-tunnel`.",
                 problems::tunnel_down.code}};
    }
    if (!status) {
        return {{check, Verdict::Unknown, "the tunnel's interface is up, and its peers are unknown",
                 "start the node, and run doctor as root"}};
    }
    Diagnoses found;
    for (const TunnelPeerRow& peer : status->peers) {
        // The node itself reports a silent balancer and a machine that is offline.
        if (!peer.is_silent) {
            found.push_back({check, Verdict::Ok, handshake_words(peer)});
        } else if (peer.endpoint.empty() && !is_reported(problems::machine_offline, peer.name) &&
                   !is_reported(problems::machine_left, peer.name)) {
            const Problem silent = silent_peer_problem(*status, peer);
            found.push_back({check, Verdict::Warning, silent.cause, silent.fix, silent.code()});
        }
    }
    if (status->peers.empty() && !status->endpoint.empty()) {
        found.push_back({check, Verdict::Ok, "no other machine has joined the tunnel yet"});
    }
    return found;
}

}  // namespace scrimp::admin
