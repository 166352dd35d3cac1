// An IP address and port, and networks of addresses.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace scrimp {

/// IPv4 is stored as ::ffff:a.b.c.d, so both forms that a peer may announce are equal.
struct Endpoint {
    std::array<std::uint8_t, 16> ip{};
    std::uint16_t port = 0;

    [[nodiscard]] bool is_ipv4() const;
    /// 0.0.0.0 or ::.
    [[nodiscard]] bool is_unspecified() const;
    [[nodiscard]] bool is_loopback() const;
    /// The same port on 127.0.0.1, or on ::1 for an IPv6 address.
    [[nodiscard]] Endpoint on_loopback() const;
    /// 169.254.0.0/16 or fe80::/10, which are valid only together with an interface.
    [[nodiscard]] bool is_link_local() const;
    /// An address for many hosts: multicast, or IPv4 broadcast.
    [[nodiscard]] bool is_multicast_or_broadcast() const;

    /// "10.0.0.1", "fd00::7": RFC 5952, without brackets.
    [[nodiscard]] std::string ip_text() const;
    /// "10.0.0.1", "[fd00::7]": the form for URLs and nginx.
    [[nodiscard]] std::string host_text() const;
    /// "10.0.0.1:9999", "[fd00::7]:9999".
    [[nodiscard]] std::string text() const;
    /// 4 bytes for IPv4, else 16, in network order.
    [[nodiscard]] Bytes ip_bytes() const;

    friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};

/// An IPv4 or IPv6 literal, IPv6 with or without brackets. No host name, zone or port.
[[nodiscard]] Result<Endpoint> parse_ip(std::string_view text, std::uint16_t port = 0);
/// "10.0.0.1:9999" or "[fd00::7]:9999"; port 1 to 65535.
[[nodiscard]] Result<Endpoint> parse_endpoint(std::string_view text);
/// A decimal port from 1 to 65535 without any other characters.
[[nodiscard]] Result<std::uint16_t> parse_port(std::string_view text);
/// 4 or 16 bytes in network order.
[[nodiscard]] Result<Endpoint> endpoint_from_bytes(ByteView ip, std::uint16_t port);

// A network of IP addresses: "10.0.0.0/8", "fd00::/8".

struct Network {
    Endpoint base;   ///< Port 0; no bits are set after the prefix.
    int prefix = 0;  ///< Number of bits: up to 32 for IPv4, else up to 128.

    /// The port does not matter. An IPv6 network contains no IPv4 addresses, not even ::/0.
    [[nodiscard]] bool contains(const Endpoint& address) const;
    [[nodiscard]] bool includes(const Network& other) const {
        return prefix <= other.prefix && contains(other.base);
    }
    [[nodiscard]] std::string text() const;
    friend auto operator<=>(const Network&, const Network&) = default;
};

/// CIDR notation. Errors are: an address without a prefix, a prefix that is too long, and bits
/// after the prefix.
[[nodiscard]] Result<Network> parse_network(std::string_view text);

/// The network of an address with a prefix of that many bits.
[[nodiscard]] Network network_of(const Endpoint& address, int prefix);

/// The network that contains only this address.
[[nodiscard]] inline Network network_of_one(const Endpoint& address) {
    return network_of(address, address.is_ipv4() ? 32 : 128);
}

/// Returns the sorted networks that cover `networks`, but no address of `excluded`.
[[nodiscard]] std::vector<Network> networks_without(std::span<const Network> networks,
                                                    std::span<const Network> excluded);

/// Whether one of the networks contains the address. An empty list allows every address.
[[nodiscard]] bool is_allowed(const Endpoint& address, std::span<const Network> networks);

/// Networks that are not routed on the internet: RFC 1918, 3927, 4193, 4291, 6598, and loopback.
[[nodiscard]] std::vector<Network> private_networks();

}  // namespace scrimp
