#include "service/tunnel/peers.h"

#include <algorithm>
#include <utility>

#include "service/tunnel/addresses.h"
#include "service/tunnel/hostname.h"

namespace scrimp::service {

/// The limit of a member's name.
constexpr std::size_t peer_name_chars_max = 255;

void visit_fields(StructFields& json, TunnelPeer& peer) {
    json.required("key", peer.key);
    json.check(is_tunnel_key(peer.key));
    json.unless_empty("name", peer.name, {.chars = peer_name_chars_max});
    visit_endpoint(json, "endpoint", peer.endpoint);
    visit_endpoint(json, "gossip", peer.gossip);
    json.unless_empty("revoked", peer.is_revoked);
    json.unless_empty("version", peer.version);
    json.unless_empty("hostname", peer.hostname);
    if (!is_tunnel_hostname(peer.hostname)) peer.hostname.clear();
}

TunnelPeers::TunnelPeers(const Network& network, std::string own_key,
                         const std::vector<TunnelPeer>& stored)
    : network_(network), own_address_(tunnel_address(own_key, network)) {
    by_address_[own_address_] = {.key = std::move(own_key)};
    for (const TunnelPeer& peer : stored) merge(peer);
}

TunnelPeers::Merged TunnelPeers::merge(const TunnelPeer& peer) {
    const Endpoint address = address_of(peer);
    const auto found = by_address_.find(address);
    if (found == by_address_.end()) {
        if (!make_room()) return Merged::Refused;
        by_address_[address] = peer;
        return Merged::Changed;
    }
    TunnelPeer& known = found->second;
    if (known.key != peer.key) return Merged::Refused;
    if (known.is_revoked) return peer.is_revoked ? Merged::Unchanged : Merged::Refused;
    if (!peer.is_revoked && peer.version <= known.version) return Merged::Unchanged;
    known = peer;
    return Merged::Changed;
}

bool TunnelPeers::make_room() {
    if (by_address_.size() < tunnel_peers_max) return true;
    const auto oldest = std::ranges::min_element(by_address_, {}, [this](const auto& each) {
        return std::pair(!each.second.is_revoked || each.first == own_address_,
                         each.second.version);
    });
    if (!oldest->second.is_revoked || oldest->first == own_address_) return false;
    by_address_.erase(oldest);
    return true;
}

bool TunnelPeers::set_own(std::int64_t unix_now, TunnelPeer own) {
    TunnelPeer& known = by_address_.at(own_address_);
    own.key = known.key;
    own.is_revoked = known.is_revoked;
    own.version = known.version;
    if (own == known) return false;
    own.version = std::max(unix_now, known.version + 1);
    known = std::move(own);
    return true;
}

bool TunnelPeers::rename(const Endpoint& gossip, const std::string& name) {
    const auto found = by_address_.find({.ip = gossip.ip});
    if (found == by_address_.end() || found->first == own_address_) return false;
    return std::exchange(found->second.name, name) != name;
}

Endpoint TunnelPeers::address_of(const TunnelPeer& peer) const {
    return tunnel_address(peer.key, network_);
}

std::vector<TunnelPeer> TunnelPeers::others() const {
    std::vector<TunnelPeer> peers;
    for (const auto& [address, peer] : by_address_) {
        if (!peer.is_revoked && address != own_address_) peers.push_back(peer);
    }
    return peers;
}

std::vector<TunnelPeer> TunnelPeers::find(std::string_view name_or_address) const {
    std::vector<TunnelPeer> peers = others();
    std::erase_if(peers, [&](const TunnelPeer& peer) {
        return peer.name != name_or_address && address_of(peer).ip_text() != name_or_address;
    });
    return peers;
}

std::vector<TunnelPeer> TunnelPeers::records(bool of_backends_too) const {
    std::vector<TunnelPeer> peers;
    for (const auto& [address, peer] : by_address_) {
        if (of_backends_too || peer.is_balancer()) peers.push_back(peer);
    }
    return peers;
}

}  // namespace scrimp::service
