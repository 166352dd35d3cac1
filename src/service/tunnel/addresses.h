// WireGuard keys, and the addresses that follow from them. A machine's address in the tunnel is a
// hash of its public key, so nobody assigns addresses and nobody can ask for a certain one.
//
// They are IPv4, since many applications listen on 0.0.0.0 only.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/endpoint.h"
#include "base/result.h"
#include "text/struct_fields.h"
#include "wire/keyring.h"

namespace scrimp::service {

inline constexpr const char* tunnel_interface = "scrimplb0";
/// Of UDP for WireGuard, and of TCP for invitations and the list of peers.
inline constexpr std::uint16_t tunnel_port_default = 51820;
/// WireGuard adds at most 80 bytes, so this passes PPPoE, mobile networks and most other tunnels.
inline constexpr int tunnel_mtu_default = 1280;
inline constexpr int tunnel_mtu_min = 576;
inline constexpr int tunnel_mtu_max = 1420;

/// Whether it is 32 bytes in Base64, spelled as `wg` spells them.
[[nodiscard]] bool is_tunnel_key(std::string_view text);
[[nodiscard]] std::string make_private_key(const wire::NonceSource& random);
/// `private_key` must be a key (asserted).
[[nodiscard]] std::string public_key_of(std::string_view private_key);

/// Accepts a /16 of RFC 1918.
[[nodiscard]] Result<Network> parse_tunnel_network(std::string_view text);
/// One that clouds and container engines do not use by default, and that overlaps none of `local`.
[[nodiscard]] std::optional<Network> choose_tunnel_network(std::span<const Network> local);
/// With port 0.
[[nodiscard]] Endpoint tunnel_address(std::string_view public_key, const Network& network);

/// A field with an address and a port, as text. It is left out if there is none.
void visit_endpoint(StructFields& json, const char* key, std::optional<Endpoint>& endpoint);

}  // namespace scrimp::service
