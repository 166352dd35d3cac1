#include "service/tunnel/peer_exchange.h"

#include <string>
#include <string_view>
#include <utility>

#include "service/tunnel/addresses.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

constexpr std::size_t peers_head_bytes = 3;
/// Keeps requests apart from gossip's packets, which the same key encrypts.
constexpr std::string_view peers_purpose = "scrimplb tunnel peers";
/// A few are enough to find one that answers.
constexpr std::size_t offered_endpoints_max = 8;

template <class Message>
std::optional<Message> decrypt(ByteView bytes, ByteView associated, const wire::Keyring& keys) {
    const Result<Bytes> plain = keys.open(bytes, associated);
    if (!plain) return std::nullopt;
    Result<Message> message = parse_struct<Message>(text_of(*plain));
    return message ? std::optional(*std::move(message)) : std::nullopt;
}

}  // namespace

void visit_fields(StructFields& json, TunnelOffer& offer) {
    std::string network = offer.network.text();
    std::vector<std::string> endpoints;
    for (const Endpoint& each : std::exchange(offer.endpoints, {}))
        endpoints.push_back(each.text());
    json.required("network", network);
    json.required("endpoints", endpoints, {.entries = offered_endpoints_max});
    json.unless_empty("hostnames", offer.hostnames, {.entries = offered_endpoints_max});
    const Result<Network> read = parse_tunnel_network(network);
    json.check(read.has_value());
    offer.network = read.value_or(Network());
    for (const std::string& text : endpoints) {
        if (const auto endpoint = parse_endpoint(text)) offer.endpoints.push_back(*endpoint);
    }
    json.check(!offer.endpoints.empty());
}

static void visit_fields(StructFields& json, PeersRequest& request) {
    json.required("sender", request.sender);
    json.unless_empty("news", request.news);
}

static void visit_fields(StructFields& json, PeersAnswer& answer) {
    json.unless_empty("refused", answer.is_refused);
    json.required("peers", answer.peers, {.entries = tunnel_peers_max});
}

Bytes encode_peers_request(const PeersRequest& request, const wire::Keyring& keys,
                           const wire::NonceSource& nonces) {
    const Bytes body =
        keys.seal(view_of(json_text(struct_json(request))), view_of(peers_purpose), nonces);
    Bytes bytes{peers_mark};
    append_u16be(bytes, static_cast<std::uint16_t>(body.size()));
    append(bytes, body);
    return bytes;
}

bool is_whole_peers_request(ByteView bytes) {
    return bytes.size() >= peers_head_bytes && bytes[0] == peers_mark &&
           bytes.size() >= peers_head_bytes + read_u16be(bytes, 1);
}

std::optional<PeersAnswer> decode_peers_answer(ByteView answer, ByteView request,
                                               const wire::Keyring& keys) {
    return decrypt<PeersAnswer>(answer, request, keys);
}

AnsweredPeers answer_peers_request(ByteView request, TunnelPeers& peers, const wire::Keyring& keys,
                                   const wire::NonceSource& nonces) {
    if (!is_whole_peers_request(request)) return {};
    const auto asked =
        decrypt<PeersRequest>(request.subspan(peers_head_bytes), view_of(peers_purpose), keys);
    if (!asked) return {};
    AnsweredPeers answered;
    const auto take = [&](const TunnelPeer& peer) {
        const TunnelPeers::Merged merged = peers.merge(peer);
        if (merged == TunnelPeers::Merged::Changed) answered.changed.push_back(peer);
        return merged != TunnelPeers::Merged::Refused;
    };
    PeersAnswer answer{.is_refused = asked->sender.is_revoked || !take(asked->sender)};
    if (!answer.is_refused) {
        if (asked->news && asked->sender.is_balancer()) take(*asked->news);
        answer.peers = peers.records(asked->sender.is_balancer());
    }
    answered.answer = keys.seal(view_of(json_text(struct_json(answer))), request, nonces);
    return answered;
}

}  // namespace scrimp::service
