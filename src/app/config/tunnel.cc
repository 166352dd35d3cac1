#include <array>
#include <string>

#include "app/config/rows.h"
#include "app/config/sections.h"
#include "base/strings.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/hostname.h"

namespace scrimp::app {
namespace {

void read_tunnel_key(const Setting& key, TunnelSettings& to) {
    key.into(to.public_key);
    to.public_key = std::string(trimmed(to.public_key));
    if (to.public_key.empty()) return key.refuse("required, and missing");
    if (!service::is_tunnel_key(to.public_key))
        key.refuse("is not a valid WireGuard key; remove `tunnel`, and run `scrimplb setup` again");
}

void read_tunnel_network(const Setting& key, TunnelSettings& to) {
    std::string text;
    key.into(text);
    if (text.empty()) return key.refuse("required, and missing");
    const Result<Network> network = service::parse_tunnel_network(trimmed(text));
    if (!network) return key.refuse(network.error().message);
    to.network = *network;
}

void read_tunnel_endpoint(const Setting& key, TunnelSettings& to) {
    std::string text;
    key.into(text);
    if (text.empty()) return;
    const Result<Endpoint> endpoint = parse_tunnel_endpoint(text, service::tunnel_port_default);
    if (!endpoint) return key.refuse(endpoint.error().message);
    to.endpoint = *endpoint;
}

void read_tunnel_hostname(const Setting& key, TunnelSettings& to) {
    std::string text;
    key.into(text);
    if (text.empty()) return;
    const auto hostname = service::parse_tunnel_hostname(text);
    if (!hostname || hostname->port != 0)
        return key.refuse("must be a DNS name without a port, such as vps.example.com");
    to.hostname = hostname->name;
}

constexpr auto tunnel_keys_table = std::to_array<KeyRow<TunnelSettings>>({
    {"public-key", takes::text, required_key, Shown::All, Needs::Restart,
     "the public key of `/etc/scrimplb/tunnel.key`, from which this machine's address is derived",
     read_tunnel_key},
    {"network", takes::network, required_key, Shown::All, Needs::Restart,
     "a private /16 network, identical on all machines", read_tunnel_network},
    {"endpoint", takes::text_of("IP address, perhaps with a port"), no_default, Shown::All,
     Needs::Restart, "a balancer's public address, and its port for UDP and TCP (51820)",
     read_tunnel_endpoint},
    {"hostname", takes::text, no_default, Shown::All, Needs::Restart,
     "a DNS name for `endpoint`, which other machines look up when the balancer stops responding",
     read_tunnel_hostname},
    {"mtu", takes::number(service::tunnel_mtu_min, service::tunnel_mtu_max), "1280", Shown::All,
     Needs::Restart, "the largest packet inside the tunnel, in bytes",
     [](const Setting& key, TunnelSettings& to) { key.into(to.mtu); }},
});

void read_tunnel(const Setting& key, NodeReading& to) {
    Json* const object = key.fields.object(key.spec.name);
    if (object == nullptr) return;
    Config& config = to.config;
    const std::size_t mistakes_before = key.mistakes.count();
    read_object(tunnel_keys_table, *object, key, config.tunnel.emplace());
    if (key.mistakes.count() > mistakes_before) return;
    if (config.keyring_file.empty()) {
        key.refuse("needs gossip-config.keyring-file: without a key anybody could join the tunnel");
    } else if (config.load_balancer != config.tunnel->endpoint.has_value()) {
        key.refuse(config.load_balancer ? "a balancer needs `endpoint` here, its public address"
                                        : "`endpoint` is for a balancer; remove it");
    } else if (!config.load_balancer && !config.tunnel->hostname.empty()) {
        key.refuse("`hostname` is for a balancer; remove it");
    } else if (!is_allowed(config.tunnel->address(), config.gossip.allowed_networks)) {
        key.refuse("gossip-config.allowed-cidrs would reject the machines in the tunnel; add " +
                   config.tunnel->network.text() + " there, on each node");
    }
}

constexpr auto tunnel_table = std::to_array<NodeRow>({
    {"tunnel", takes::object([] { return specs_of(tunnel_keys_table); }), no_default, Shown::All,
     Needs::Restart, "the [tunnel settings](configuration.md#the-tunnel), which `setup` writes",
     read_tunnel},
});

}  // namespace

Result<Endpoint> parse_tunnel_endpoint(std::string_view text, std::uint16_t port) {
    Result<Endpoint> endpoint = parse_ip(trimmed(text), port);
    if (!endpoint) endpoint = parse_endpoint(trimmed(text));
    if (endpoint && !endpoint->is_unspecified() && !endpoint->is_loopback()) return endpoint;
    return fail("'" + printable(text) +
                "' is not an address that other machines can reach; use the public IP address, or "
                "ADDRESS:PORT");
}

std::span<const NodeRow> tunnel_rows() {
    return tunnel_table;
}

}  // namespace scrimp::app
