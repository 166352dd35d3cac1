#include "admin/judgement/tunnel.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/site_problems.h"
#include "problems/cluster_kinds.h"
#include "service/tunnel/addresses.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// More than a further tunnel adds to a packet.
constexpr int mtu_step = 100;

}  // namespace

static void visit_fields(StructFields& json, TunnelPeerRow& peer) {
    json.required("name", peer.name);
    json.required("address", peer.address);
    json.unless_empty("endpoint", peer.endpoint);
    json.unless_empty("gossip", peer.gossip);
    json.unless_empty("handshake_age_seconds", peer.handshake_age);
    json.required("silent", peer.is_silent);
    json.required("loses_large_packets", peer.loses_large);
}

void visit_fields(StructFields& json, TunnelStatus& status) {
    json.required("address", status.address);
    json.unless_empty("endpoint", status.endpoint);
    json.required("mtu", status.mtu);
    json.unless_empty("problem", status.problem);
    json.required("peers", status.peers);
    json.unless_empty("outside", status.outside);
}

std::string handshake_words(const TunnelPeerRow& peer) {
    return fmt::format("{} ({}): {}", peer.name, peer.address,
                       peer.handshake_age
                           ? "last handshake " + age_text(*peer.handshake_age, 0) + " ago"
                           : "no handshake");
}

Problem silent_peer_problem(const TunnelStatus& status, const TunnelPeerRow& peer) {
    const std::string& balancer = peer.endpoint.empty() ? status.endpoint : peer.endpoint;
    const std::size_t colon = std::min(balancer.rfind(':'), balancer.size());
    return {&problems::tunnel_silent, peer.name,
            fmt::format("{} does not respond through the tunnel.", peer.name),
            fmt::format("Check that {} is running, and that every firewall allows UDP port {} to "
                        "{}. {}",
                        peer.name, balancer.substr(std::min(colon + 1, balancer.size())),
                        balancer.substr(0, colon),
                        status.endpoint.empty()
                            ? "If this machine was revoked, it needs a new invitation."
                            : fmt::format("If {} is gone for good, run `scrimplb revoke {}`.",
                                          peer.name, peer.address))};
}

Problem broken_tunnel_problem(const TunnelStatus& status) {
    if (status.problem.is(problems::tunnel_down)) return status.problem;
    if (!status.endpoint.empty() || !status.peers.empty()) return {};
    return {&problems::tunnel_not_joined, this_machine,
            "This machine has no balancer in its tunnel.",
            "Run `scrimplb setup backend` with a new invitation."};
}

std::vector<Problem> tunnel_problems(const TunnelStatus& status) {
    std::vector<Problem> found;
    if (status.problem) found.push_back(status.problem);
    if (Problem broken = broken_tunnel_problem(status); broken && broken != status.problem) {
        found.push_back(std::move(broken));
    }
    for (const TunnelPeerRow& peer : status.peers) {
        if (peer.is_silent && !peer.endpoint.empty()) {
            found.push_back(silent_peer_problem(status, peer));
        }
        if (!peer.loses_large) continue;
        found.push_back({&problems::tunnel_mtu, peer.name,
                         fmt::format("The tunnel's MTU is too large for the connection to {}: "
                                     "packets of {} bytes are lost.",
                                     peer.name, status.mtu),
                         fmt::format("Run `scrimplb set tunnel.mtu {}` on both machines.",
                                     std::max(status.mtu - mtu_step, service::tunnel_mtu_min))});
    }
    for (const std::string& name : status.outside) {
        found.push_back({&problems::balancer_outside_tunnel, name,
                         fmt::format("The balancer {} is not in the tunnel, so it cannot reach the "
                                     "backends behind it.",
                                     name),
                         fmt::format("Run `scrimplb setup balancer --tunnel` on {}.", name)});
    }
    return found;
}

}  // namespace scrimp::admin
