#include "service/tunnel/addresses.h"

#include <algorithm>
#include <array>

#include <nettle/curve25519.h>

#include "base/assert.h"
#include "base/sha256.h"

namespace scrimp::service {
namespace {

constexpr int network_bits = 16;
/// All but the first and the last address of the network.
constexpr unsigned hosts_in_network = 65534;

using CurveBytes = std::array<std::byte, CURVE25519_SIZE>;

bool overlap(const Network& a, const Network& b) {
    return a.contains(b.base) || b.contains(a.base);
}

}  // namespace

bool is_tunnel_key(std::string_view text) {
    const Result<std::string> bytes = base64_decode(text);
    return bytes && bytes->size() == CURVE25519_SIZE && base64_encode(*bytes) == text;
}

std::string make_private_key(const wire::NonceSource& random) {
    CurveBytes key{};
    random(key);  // WireGuard and nettle both set the bits that RFC 7748 prescribes.
    return base64_encode(key);
}

std::string public_key_of(std::string_view private_key) {
    SCRIMP_ASSERT(is_tunnel_key(private_key));
    const Secret scalar(*base64_decode(private_key));
    CurveBytes point{};
    curve25519_mul_g(reinterpret_cast<std::uint8_t*>(point.data()),
                     reinterpret_cast<const std::uint8_t*>(scalar.text().data()));
    return base64_encode(point);
}

Result<Network> parse_tunnel_network(std::string_view text) {
    Result<Network> network = parse_network(text);
    if (!network) return network;
    for (const char* const range : {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"}) {
        if (network->prefix == network_bits && parse_network(range)->contains(network->base))
            return network;
    }
    return fail("must be a private IPv4 network of 16 bits, such as 10.71.0.0/16");
}

std::optional<Network> choose_tunnel_network(std::span<const Network> local) {
    for (const char* const text : {"10.71.0.0/16", "10.249.0.0/16", "172.29.0.0/16"}) {
        const Network network = *parse_network(text);
        const auto is_in_the_way = [&](const Network& each) { return overlap(each, network); };
        if (std::ranges::none_of(local, is_in_the_way)) return network;
    }
    return std::nullopt;
}

Endpoint tunnel_address(std::string_view public_key, const Network& network) {
    const std::uint32_t host = read_u32be(view_of(sha256(public_key)), 0) % hosts_in_network + 1;
    Endpoint address = network.base;
    address.ip[14] = static_cast<std::uint8_t>(host >> 8U);
    address.ip[15] = static_cast<std::uint8_t>(host);
    return address;
}

void visit_endpoint(StructFields& json, const char* key, std::optional<Endpoint>& endpoint) {
    std::string text = endpoint ? endpoint->text() : "";
    json.unless_empty(key, text);
    if (text.empty()) return;
    const Result<Endpoint> read = parse_endpoint(text);
    json.check(read.has_value());
    if (read) endpoint = *read;
}

}  // namespace scrimp::service
