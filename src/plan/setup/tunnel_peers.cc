#include "plan/setup/tunnel_peers.h"

namespace scrimp::plan {
namespace {

service::TunnelPeers known_peers(const TunnelPlan& plan, const TunnelPeerFacts& facts) {
    service::TunnelPeers peers(
        facts.network, facts.public_key,
        plan.keeps_peers ? facts.stored : std::vector<service::TunnelPeer>());
    service::TunnelPeer own{
        .name = facts.node_name, .endpoint = facts.endpoint, .hostname = facts.hostname};
    if (facts.endpoint) own.gossip = facts.gossip ? facts.gossip : peers.own().gossip;
    peers.set_own(facts.unix_now, own);
    return peers;
}

}  // namespace

service::TunnelPeer own_tunnel_peer(const TunnelPlan& plan, const TunnelPeerFacts& facts) {
    return known_peers(plan, facts).own();
}

std::optional<std::vector<service::TunnelPeer>> tunnel_peers_to_store(
    const TunnelPlan& plan, const TunnelPeerFacts& facts,
    const std::optional<std::vector<service::TunnelPeer>>& received) {
    // The running node maintains a valid list itself.
    if (plan.keeps_peers && !received) return std::nullopt;
    service::TunnelPeers peers = known_peers(plan, facts);
    if (received) {
        for (const service::TunnelPeer& peer : *received) peers.merge(peer);
    }
    if (peers.records() == facts.stored) return std::nullopt;
    return peers.records();
}

}  // namespace scrimp::plan
