// Any bytes as a request for peers, in clear and encrypted, and as the daemon's message to the
// helper: only an encrypted one changes the list, and no text gets into the rules.
#include <algorithm>
#include <string>

#include "fuzz.h"
#include "service/tunnel/helper_protocol.h"
#include "service/tunnel/peer_exchange.h"
#include "service/tunnel/rules.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const ByteView bytes = fuzz::view(data, size);
    const wire::NonceSource random = [](std::span<std::byte> out) {
        std::ranges::fill(out, std::byte{9});
    };
    wire::Keyring keys;
    SCRIMP_ASSERT(keys.add(Bytes(16, std::byte{7})));
    service::TunnelPeers peers(*parse_network("10.71.0.0/16"), std::string(43, 'A') + "=", {});
    SCRIMP_ASSERT(service::answer_peers_request(bytes, peers, keys, random).answer.empty());
    if (const auto peer = parse_struct<service::TunnelPeer>(text_of(bytes))) {
        const Bytes request = service::encode_peers_request({*peer, *peer}, keys, random);
        const Bytes answer = service::answer_peers_request(request, peers, keys, random).answer;
        SCRIMP_ASSERT(service::decode_peers_answer(answer, request, keys).has_value());
    }
    if (const auto wanted = parse_struct<service::WantedTunnel>(text_of(bytes))) {
        const std::string line = service::tunnel_elements({}, wanted->ports);
        SCRIMP_ASSERT(std::ranges::count(line, ';') <= 5 && line.find('\n') == std::string::npos);
    }
    return 0;
}
