#include "cluster/settings.h"

#include <string.h>

#include <array>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/host_name.h"
#include "base/quoting.h"
#include "runtime/loop/socket_address.h"

namespace scrimp::cluster {
namespace {

constexpr std::size_t label_bytes_max = 255;
/// Of Base64, for 32 bytes, with room for white space around it.
constexpr std::size_t key_chars_max = 64;

Result<void> add_key(std::string_view text, wire::Keyring& keys) {
    if (text.size() > key_chars_max) return fail("it is longer than any key");
    std::array<std::byte, base64_decoded_max(key_chars_max)> bytes;
    const Result<std::size_t> size = base64_decode(text, bytes);
    Result<void> added = size ? keys.add(ByteView(bytes).first(*size)) : fail("it is not Base64");
    explicit_bzero(bytes.data(), bytes.size());
    return added;
}

swim::Config config_of(Profile profile) {
    switch (profile) {
        case Profile::Wan:
            return swim::wan_profile();
        case Profile::Local:
            return swim::local_profile();
        case Profile::Lan:
            break;
    }
    return swim::lan_profile();
}

}  // namespace

Result<Seed> parse_seed(std::string_view text, std::uint16_t port) {
    if (const auto whole = parse_endpoint(text)) return Seed{whole->ip_text(), whole->port, *whole};
    if (const auto ip = parse_ip(text, port)) return Seed{ip->ip_text(), port, *ip};
    const std::size_t colon = text.rfind(':');
    const std::string_view host = text.substr(0, colon);
    if (!is_host_name(host)) {
        return fail("seed " + in_quotes(text, host_name_chars_max) +
                    ": expected an IP address or a host name, then :PORT "
                    "unless it is " +
                    std::to_string(port));
    }
    if (colon != std::string_view::npos) {
        const Result<std::uint16_t> given = parse_port(text.substr(colon + 1));
        if (!given) {
            return fail("seed " + in_quotes(text, host_name_chars_max) + ": " +
                        given.error().message);
        }
        port = *given;
    }
    return Seed{std::string(host), port, std::nullopt};
}

Result<std::vector<Seed>> parse_seeds(const std::vector<std::string>& texts, std::uint16_t port) {
    std::vector<Seed> seeds;
    for (const std::string& text : texts) {
        Result<Seed> seed = parse_seed(text, port);
        if (!seed) return tl::unexpected(std::move(seed.error()));
        seeds.push_back(std::move(*seed));
    }
    return seeds;
}

Result<wire::Keyring> parse_keys(const std::vector<std::string>& texts) {
    wire::Keyring keys;
    for (std::size_t i = 0; i < texts.size(); ++i) {
        if (const auto added = add_key(texts[i], keys); !added) {
            return fail("key " + std::to_string(i + 1) + ": " + added.error().message);
        }
    }
    return keys;
}

Result<swim::Config> parse_config(const Options& options) {
    swim::Config config = config_of(options.profile);
    if (options.label.size() > label_bytes_max) {
        return fail("the label has " + std::to_string(options.label.size()) + " bytes, at most " +
                    std::to_string(label_bytes_max) + " are allowed");
    }
    config.envelope.label = options.label;
    Result<wire::Keyring> keys = parse_keys(options.keys);
    if (!keys) return tl::unexpected(std::move(keys.error()));
    config.envelope.keys = std::move(*keys);
    for (const std::string& text : options.allowed_networks) {
        const Result<Network> network = parse_network(text);
        if (!network) {
            return fail("allowed network " + in_quotes(text, host_name_chars_max) + ": " +
                        network.error().message);
        }
        config.allowed_networks.push_back(*network);
    }
    return config;
}

Result<Endpoint> find_own_address(boost::asio::io_context& loop, std::span<const Seed> seeds) {
    for (const Seed& seed : seeds) {
        if (!seed.address) continue;
        if (const auto own = runtime::source_address_to(loop, *seed.address)) return *own;
    }
    // Of the blocks for documentation (RFC 5737, RFC 3849): on the way to anywhere else.
    for (const char* const elsewhere : {"192.0.2.1", "2001:db8::1"}) {
        if (const auto own = runtime::source_address_to(loop, *parse_ip(elsewhere, 9))) return *own;
    }
    return fail(
        "this machine has no address at which others reach it: set the address to advertise");
}

}  // namespace scrimp::cluster
