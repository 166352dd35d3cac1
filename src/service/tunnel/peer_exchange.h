// Exchanges records of peers with a balancer: one request and one answer, over a TCP connection to
// its tunnel port. A new machine sends its key to the public address. Later exchanges go through
// the tunnel, and need no gossip.
//
//   request   mark | length | the sender's record, and at most one other, encrypted
//   answer    whether the sender is refused, and the records that it may know, encrypted
//
// The gossip key encrypts both. An answer can be decrypted only together with its request.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "service/tunnel/peers.h"
#include "wire/keyring.h"

namespace scrimp::service {

/// What a balancer tells the holder of an invitation.
struct TunnelOffer {
    Network network{};
    std::vector<Endpoint> endpoints{};     ///< Of the balancers, the one that answers first.
    std::vector<std::string> hostnames{};  ///< "NAME:PORT" of those that have a DNS name.
};
void visit_fields(StructFields& json, TunnelOffer& offer);

struct PeersRequest {
    TunnelPeer sender{};
    std::optional<TunnelPeer> news{};
};

struct PeersAnswer {
    bool is_refused = false;  ///< The sender needs another key.
    std::vector<TunnelPeer> peers{};
};

/// It differs from the first byte of an invitation's request.
inline constexpr std::byte peers_mark{0xf6};
/// Two records with the longest names take half of it.
inline constexpr std::size_t peers_request_bytes_max = 4096;
inline constexpr std::size_t peers_answer_bytes_max = tunnel_peers_max * 1024;

/// `keys` must not be empty (asserted).
[[nodiscard]] Bytes encode_peers_request(const PeersRequest& request, const wire::Keyring& keys,
                                         const wire::NonceSource& nonces);
/// Whether `bytes` begin with a complete request.
[[nodiscard]] bool is_whole_peers_request(ByteView bytes);
/// Nothing unless `answer` is a balancer's answer to `request`.
[[nodiscard]] std::optional<PeersAnswer> decode_peers_answer(ByteView answer, ByteView request,
                                                             const wire::Keyring& keys);

struct AnsweredPeers {
    Bytes answer{};                     ///< Empty: the request is not from this cluster.
    std::vector<TunnelPeer> changed{};  ///< The records that `peers` has taken.
};
/// A balancer's side. `request` may be any bytes.
[[nodiscard]] AnsweredPeers answer_peers_request(ByteView request, TunnelPeers& peers,
                                                 const wire::Keyring& keys,
                                                 const wire::NonceSource& nonces);

}  // namespace scrimp::service
