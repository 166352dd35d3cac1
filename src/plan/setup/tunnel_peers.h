// Computes the list of peers with which a machine starts its tunnel.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "plan/setup/plan.h"
#include "service/tunnel/peers.h"

namespace scrimp::plan {

struct TunnelPeerFacts {
    Network network{};
    std::string public_key{};
    std::string node_name{};
    std::optional<Endpoint> endpoint{};  ///< Only a balancer has an endpoint.
    std::optional<Endpoint> gossip{};    ///< The address that the file makes the node announce.
    std::vector<service::TunnelPeer> stored{};
    std::int64_t unix_now = 0;
    std::string hostname{};  ///< The DNS name of `endpoint`, if it has one.
};

/// The record that this machine sends to a balancer.
[[nodiscard]] service::TunnelPeer own_tunnel_peer(const TunnelPlan& plan,
                                                  const TunnelPeerFacts& facts);

/// `received` is a balancer's list, if one was asked. No result means that the stored list is kept.
[[nodiscard]] std::optional<std::vector<service::TunnelPeer>> tunnel_peers_to_store(
    const TunnelPlan& plan, const TunnelPeerFacts& facts,
    const std::optional<std::vector<service::TunnelPeer>>& received);

}  // namespace scrimp::plan
