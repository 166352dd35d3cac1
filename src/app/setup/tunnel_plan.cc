#include "app/setup/tunnel_plan.h"

#include <unistd.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "app/cluster/advertised_address.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/config/tunnel_key.h"
#include "app/setup/address.h"
#include "app/setup/invitation.h"
#include "app/setup/listener.h"
#include "app/setup/tunnel_steps.h"
#include "app/state/tunnel_file.h"
#include "runtime/host/scoped_user.h"
#include "runtime/host/single_request.h"
#include "runtime/loop/kernel_random.h"
#include "service/tunnel/addresses.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// Those of the tunnel itself are left out.
std::vector<providers::InterfaceAddress> outer_addresses() {
    auto all = providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>());
    std::erase_if(all, [](const providers::InterfaceAddress& each) {
        return !each.up || !each.global || each.interface == service::tunnel_interface;
    });
    return all;
}

/// A WireGuard of the operator's may have the usual one.
std::uint16_t free_tunnel_port() {
    std::uint16_t port = service::tunnel_port_default;
    while (!listening_at(port, true).empty() || !listening_at(port, false).empty()) ++port;
    return port;
}

std::optional<Endpoint> public_address() {
    auto addresses = outer_addresses();
    std::ranges::stable_partition(addresses,
                                  [](const auto& each) { return each.address.is_ipv4(); });
    const auto found = std::ranges::find_if(addresses, [](const providers::InterfaceAddress& each) {
        return each.lasting && !is_private(each.address);
    });
    // A cloud that translates IPv4 may give a public IPv6 address, which many homes do not reach.
    if (found == addresses.end() || found->address.is_ipv4() != addresses.front().address.is_ipv4())
        return std::nullopt;
    return found->address;
}

/// `wish` is ADDRESS or ADDRESS:PORT, or empty for the public address of an interface.
Result<Endpoint> choose_tunnel_endpoint(const std::string& wish,
                                        const std::optional<Endpoint>& before) {
    const std::uint16_t port = before ? before->port : free_tunnel_port();
    if (!wish.empty()) {
        return parse_tunnel_endpoint(wish, port).map_error([](const Error& error) {
            return Error{"--tunnel-endpoint: " + error.message};
        });
    }
    const std::optional<Endpoint> found = public_address();
    if (before && found && !is_own_address(*before)) {
        CommandOptions::warn(
            "the tunnel is reached at " + before->ip_text() +
            ", which this machine does not have: if it has moved, add --tunnel-endpoint " +
            found->ip_text());
    }
    if (before) return *before;
    if (found) return Endpoint{found->ip, port};
    return fail(
        "no interface of this machine has a public IPv4 address: name the address at which the "
        "other machines reach it, with --tunnel-endpoint ADDRESS");
}

/// `given`: that of the cluster, if it has one.
Result<Network> choose_network_of_tunnel(const std::optional<Network>& given) {
    std::vector<Network> local;
    for (const providers::InterfaceAddress& each : outer_addresses()) {
        local.push_back(network_of(each.address, each.prefix));
        if (!given || !given->contains(each.address)) continue;
        return fail("the tunnel's network is " + given->text() + ", and " + each.interface +
                    " has an address in it: give that interface another network");
    }
    if (const auto network = given ? given : service::choose_tunnel_network(local)) return *network;
    return fail(
        "each network that the tunnel could have is in use on this machine: leave it one of "
        "10.71.0.0/16, 10.249.0.0/16 and 172.29.0.0/16");
}

/// The first offer of the other balancers that this machine's running node knows.
std::optional<service::TunnelOffer> ask_own_cluster() {
    const auto keys = read_keyring(packaged::keyring_file);
    const auto balancers =
        find_admin_socket("", packaged::main_file).and_then([](const auto& socket) {
            return living_balancers(NodeClient(socket));
        });
    if (!keys || !balancers) return std::nullopt;
    for (const KnownBalancer& each : *balancers) {
        if (each.is_self) continue;
        const auto grant = redeem_invitation(
            invitation_to({each.tunnel_endpoint.value_or(each.address), each.address}, *keys,
                          invitation_default));
        if (grant && grant->tunnel) return grant->tunnel;
    }
    return std::nullopt;
}

Result<service::PeersAnswer> ask_for_peers(const service::TunnelPeer& own, const Endpoint& balancer,
                                           const wire::Keyring& keys) {
    const Bytes request = service::encode_peers_request({own}, keys, runtime::kernel_nonces());
    const auto bytes = runtime::await_answer(balancer, request, service::peers_answer_bytes_max);
    if (!bytes) {
        return fail("the balancer at " + balancer.text() + " cannot be reached (" +
                    bytes.error().message + "): open port " + std::to_string(balancer.port) +
                    " there, TCP and UDP");
    }
    if (auto answer = service::decode_peers_answer(*bytes, request, keys))
        return *std::move(answer);
    return fail("the balancer at " + balancer.text() +
                " does not have this machine's gossip key: run this again with a new invitation");
}

}  // namespace

void TunnelPlanner::note_grant(const Grant& grant) {
    has_grant_ = true;
    offer_ = grant.tunnel;
    is_far_ = offer_ && (!parse_ip(grant.seen_at).map(is_own_address).value_or(false) ||
                         !is_private(grant.answered_at) ||
                         std::ranges::count(offer_->endpoints, grant.answered_at) > 0);
}

bool TunnelPlanner::is_wished() const {
    return wishes_.tunnel || !wishes_.tunnel_endpoint.empty();
}

bool TunnelPlanner::announces_address() const {
    const auto network = parse_network(string_at(value_at(wanted_, "tunnel"), "network"));
    const auto bound = parse_ip(string_at(wanted_, "bind-address"));
    return network && bound && network->contains(*bound);
}

void TunnelPlanner::announce_address() {
    for (const char* const key : address_keys) wanted_.erase(key);
    wanted_["bind-address"] = address_->ip_text();
}

void TunnelPlanner::leave() {
    if (announces_address()) wanted_.erase("bind-address");
    wanted_.erase("tunnel");
}

Result<void> TunnelPlanner::choose(bool is_repeated) {
    if (!wishes_.is_balancer && !wishes_.address.empty()) {
        leave();
        if (is_wished()) return fail("--tunnel gives a backend its address: leave out --address");
        return {};
    }
    const Json had = value_at(wanted_, "tunnel");
    if (is_wished() && !offer_ && is_repeated) offer_ = ask_own_cluster();
    if (!is_wished() && !had.is_object() && !is_far_ && !(offer_ && wishes_.is_balancer)) return {};
    if (wishes_.runs) {
        return fail(
            "the balancer is reached only by its tunnel, which a container cannot have: install "
            "the package on this machine instead");
    }
    if (!offer_ && !had.is_object() && (!wishes_.is_balancer || has_grant_)) {
        return fail(
            "no balancer has offered a tunnel: run `scrimplb setup balancer --tunnel` on one, and "
            "give this command a new invitation from there");
    }
    return describe(had.is_object() ? had : Json::object());
}

Result<void> TunnelPlanner::describe(Json tunnel) {
    if (wishes_.is_balancer) {
        const auto before =
            parse_tunnel_endpoint(string_at(tunnel, "endpoint"), service::tunnel_port_default);
        const auto endpoint = choose_tunnel_endpoint(
            wishes_.tunnel_endpoint, before ? std::optional(*before) : std::nullopt);
        if (!endpoint && (is_wished() || is_far_)) return tl::unexpected(endpoint.error());
        if (!endpoint) {
            wishes_.command.report("no tunnel", endpoint.error().message);
            return {};
        }
        tunnel["endpoint"] = endpoint->text();
    }
    std::optional<Network> had;
    if (const auto read = service::parse_tunnel_network(string_at(tunnel, "network"))) had = *read;
    const auto network = choose_network_of_tunnel(offer_ ? offer_->network : had);
    if (!network) return tl::unexpected(network.error());
    const bool announces =
        wishes_.address.empty() && (!wishes_.is_balancer || is_far_ || announces_address());
    tunnel["network"] = network->text();
    wanted_["tunnel"] = std::move(tunnel);
    // Peers know a key with its role and its network, so a change of these takes a new one.
    keeps_peers_ = had == *network;
    if (keeps_peers_ && runtime::may_access(packaged::tunnel_key, F_OK)) {
        const Result<std::string> key = read_tunnel_public_key(packaged::tunnel_key);
        if (!key) return tl::unexpected(key.error());
        use_key(*key);
    } else {
        use_new_key();
    }
    if (announces) announce_address();
    plan_.tunnel.packages = missing_tunnel_packages();
    return {};
}

void TunnelPlanner::use_key(const std::string& public_key) {
    Json& tunnel = wanted_["tunnel"];
    tunnel["public-key"] = public_key;
    address_ = service::tunnel_address(public_key, *parse_network(string_at(tunnel, "network")));
    if (announces_address()) announce_address();
}

void TunnelPlanner::use_new_key() {
    plan_.tunnel.private_key = service::make_private_key(runtime::kernel_nonces());
    use_key(service::public_key_of(plan_.tunnel.private_key));
}

Result<bool> TunnelPlanner::join() {
    const Config& config = plan_.config;
    const TunnelSettings& tunnel = *config.tunnel;
    const auto keys =
        plan_.keys ? Result<wire::Keyring>(*plan_.keys) : read_keyring(config.keyring_file);
    if (!keys) return tl::unexpected(keys.error());
    const std::vector<service::TunnelPeer> stored = read_tunnel_file(config.state_dir).peers;
    service::TunnelPeers peers(tunnel.network, tunnel.public_key,
                               keeps_peers_ ? stored : std::vector<service::TunnelPeer>());
    service::TunnelPeer own{.name = config.node_name, .endpoint = tunnel.endpoint};
    if (const auto announced = stated_address(config, config.bind.port); tunnel.endpoint)
        own.gossip = announced ? announced->endpoint : peers.own().gossip;
    peers.set_own(runtime::unix_seconds(), own);
    std::optional<Result<service::PeersAnswer>> answer;
    for (const Endpoint& balancer : offer_ ? offer_->endpoints : std::vector<Endpoint>()) {
        if (balancer == tunnel.endpoint || (answer && *answer)) continue;
        auto asked = ask_for_peers(peers.own(), balancer, *keys);
        if (asked || !answer) answer = std::move(asked);
    }
    const auto given = answer.value_or(service::PeersAnswer());
    if (!given) return tl::unexpected(given.error());
    if (given->is_refused) {
        keeps_peers_ = false;
        use_new_key();
        return false;
    }
    for (const service::TunnelPeer& peer : given->peers) peers.merge(peer);
    if (peers.records() != stored && (answer || !keeps_peers_))
        plan_.tunnel.peers = peers.records();
    return true;
}

}  // namespace scrimp::app
