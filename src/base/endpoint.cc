#include "base/endpoint.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

#include "base/sorted.h"

namespace scrimp {
namespace {

constexpr std::array<std::uint8_t, 12> mapped_prefix{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

/// Longer than any literal. The text is copied, since inet_pton() needs a C string.
constexpr std::size_t literal_chars_max = 63;

}  // namespace

bool Endpoint::is_ipv4() const {
    return std::equal(mapped_prefix.begin(), mapped_prefix.end(), ip.begin());
}

bool Endpoint::is_unspecified() const {
    const auto start = is_ipv4() ? ip.begin() + mapped_prefix.size() : ip.begin();
    return std::all_of(start, ip.end(), [](std::uint8_t byte) { return byte == 0; });
}

bool Endpoint::is_loopback() const {
    if (is_ipv4()) return ip[12] == 127;
    return ip[15] == 1 && std::all_of(ip.begin(), ip.end() - 1, [](auto b) { return b == 0; });
}

Endpoint Endpoint::on_loopback() const {
    Endpoint local{.ip = {}, .port = port};
    if (is_ipv4()) {
        local.ip = ip;  // With the prefix of mapped addresses.
        local.ip[12] = 127;
        local.ip[13] = 0;
        local.ip[14] = 0;
    }
    local.ip[15] = 1;
    return local;
}

bool Endpoint::is_link_local() const {
    if (is_ipv4()) return ip[12] == 169 && ip[13] == 254;
    return ip[0] == 0xfe && (ip[1] & 0xc0) == 0x80;
}

bool Endpoint::is_multicast_or_broadcast() const {
    return is_ipv4() ? ip[12] >= 224 && (ip[12] < 240 || ip[12] == 255) : ip[0] == 0xff;
}

std::string Endpoint::ip_text() const {
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (is_ipv4()) {
        inet_ntop(AF_INET, ip.data() + mapped_prefix.size(), text.data(), text.size());
    } else {
        inet_ntop(AF_INET6, ip.data(), text.data(), text.size());
    }
    return text.data();
}

std::string Endpoint::host_text() const {
    return is_ipv4() ? ip_text() : "[" + ip_text() + "]";
}

std::string Endpoint::text() const {
    return host_text() + ":" + std::to_string(port);
}

Bytes Endpoint::ip_bytes() const {
    const ByteView all = std::as_bytes(std::span(ip));
    return to_bytes(is_ipv4() ? all.subspan(mapped_prefix.size()) : all);
}

Result<Endpoint> parse_ip(std::string_view text, std::uint16_t port) {
    std::string_view bare = text;
    if (bare.size() >= 2 && bare.front() == '[' && bare.back() == ']') {
        bare = bare.substr(1, bare.size() - 2);
    }
    const bool bracketed = bare.size() != text.size();
    Endpoint endpoint{.port = port};
    const bool has_nul = bare.find('\0') != std::string_view::npos;
    if (bare.size() <= literal_chars_max && !has_nul) {
        const std::string literal(bare);
        if (!bracketed) {
            std::array<std::uint8_t, 4> four{};
            if (inet_pton(AF_INET, literal.c_str(), four.data()) == 1) {
                return endpoint_from_bytes(std::as_bytes(std::span(four)), port);
            }
        }
        if (inet_pton(AF_INET6, literal.c_str(), endpoint.ip.data()) == 1) return endpoint;
    }
    return fail("'" + std::string(text.substr(0, literal_chars_max)) + "' is not an IP address");
}

Result<Endpoint> parse_endpoint(std::string_view text) {
    const std::size_t colon = text.rfind(':');
    if (colon == std::string_view::npos) {
        return fail("'" + std::string(text.substr(0, literal_chars_max)) +
                    "' has no port; write ADDRESS:PORT, an IPv6 address in brackets");
    }
    const std::string_view host = text.substr(0, colon);
    if (host.find(':') != std::string_view::npos && !host.starts_with('[')) {
        return fail("'" + std::string(text.substr(0, literal_chars_max)) +
                    "' is ambiguous; write the IPv6 address in brackets");
    }
    const Result<std::uint16_t> port = parse_port(text.substr(colon + 1));
    if (!port) return tl::unexpected(port.error());
    return parse_ip(host, *port);
}

Result<std::uint16_t> parse_port(std::string_view text) {
    std::uint16_t port = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    if (error != std::errc{} || end != text.data() + text.size() || port == 0) {
        return fail("'" + std::string(text.substr(0, literal_chars_max)) +
                    "' is not a port from 1 to 65535");
    }
    return port;
}

Result<Endpoint> endpoint_from_bytes(ByteView ip, std::uint16_t port) {
    Endpoint endpoint{.port = port};
    if (ip.size() == 4) {
        std::ranges::copy(mapped_prefix, endpoint.ip.begin());
    } else if (ip.size() != endpoint.ip.size()) {
        return fail("an address has 4 or 16 bytes, not " + std::to_string(ip.size()));
    }
    std::ranges::transform(ip, endpoint.ip.end() - static_cast<std::ptrdiff_t>(ip.size()),
                           [](std::byte byte) { return std::to_integer<std::uint8_t>(byte); });
    return endpoint;
}

namespace {

constexpr int bits_v4 = 32;
constexpr int bits_v6 = 128;

int bits_of(const Endpoint& address) {
    return address.is_ipv4() ? bits_v4 : bits_v6;
}

/// Clears the bits after the prefix.
Endpoint masked(Endpoint address, int prefix) {
    // IPv4 is stored in the last four of the sixteen bytes.
    int left = bits_v6 - bits_of(address) + prefix;
    for (std::uint8_t& byte : address.ip) {
        const int kept = std::clamp(left, 0, 8);
        byte = static_cast<std::uint8_t>(byte & (0xff00 >> kept));
        left -= 8;
    }
    address.port = 0;
    return address;
}

}  // namespace

bool Network::contains(const Endpoint& address) const {
    return address.is_ipv4() == base.is_ipv4() && masked(address, prefix) == base;
}

std::string Network::text() const {
    return base.ip_text() + "/" + std::to_string(prefix);
}

Result<Network> parse_network(std::string_view text) {
    const std::string quoted = "'" + std::string(text) + "' ";
    const std::size_t slash = text.find('/');
    const auto address = parse_ip(text.substr(0, slash));
    if (!address || text.starts_with('['))
        return fail(quoted + "is not a network; write one as 10.0.0.0/8 or fd00::/8");
    const int bits = bits_of(*address);
    if (slash == std::string_view::npos)
        return fail(quoted + "is an address, not a network; for this single address, write " +
                    address->ip_text() + "/" + std::to_string(bits));
    const std::string_view length = text.substr(slash + 1);
    int prefix = 0;
    const auto [end, error] = std::from_chars(length.data(), length.data() + length.size(), prefix);
    if (error != std::errc() || end != length.data() + length.size() || prefix < 0 || prefix > bits)
        return fail(quoted + "has no prefix length from 0 to " + std::to_string(bits) +
                    " after the slash");
    const Network network{masked(*address, prefix), prefix};
    if (network.base.ip != address->ip)
        return fail(quoted + "has bits set after its prefix; did you mean " + network.text() + "?");
    return network;
}

Network network_of(const Endpoint& address, int prefix) {
    prefix = std::clamp(prefix, 0, bits_of(address));
    return {masked(address, prefix), prefix};
}

std::vector<Network> networks_without(std::span<const Network> networks,
                                      std::span<const Network> excluded) {
    std::vector<Network> parts;
    // A network is halved until each part is either excluded, or free of excluded addresses.
    for (std::vector<Network> open(networks.begin(), networks.end()); !open.empty();) {
        const Network network = open.back();
        open.pop_back();
        if (std::ranges::any_of(excluded, [&](const Network& it) { return it.includes(network); }))
            continue;
        if (std::ranges::none_of(excluded,
                                 [&](const Network& it) { return network.includes(it); })) {
            parts.push_back(network);
            continue;
        }
        const auto bit =
            static_cast<std::size_t>(network.prefix) + (network.base.is_ipv4() ? 96U : 0U);
        Endpoint upper = network.base;
        upper.ip.at(bit / 8) |= static_cast<std::uint8_t>(0x80U >> (bit % 8));
        open.push_back({network.base, network.prefix + 1});
        open.push_back({upper, network.prefix + 1});
    }
    sort_and_deduplicate(parts);
    return parts;
}

bool is_allowed(const Endpoint& address, std::span<const Network> networks) {
    return networks.empty() || std::ranges::any_of(networks, [&](const Network& each) {
               return each.contains(address);
           });
}

std::vector<Network> private_networks() {
    std::vector<Network> networks;
    for (const std::string_view text :
         {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16",
          "127.0.0.0/8", "fc00::/7", "fe80::/10", "::1/128"}) {
        networks.push_back(*parse_network(text));
    }
    return networks;
}

}  // namespace scrimp
