#include "app/setup/tunnel_join.h"

#include <optional>
#include <utility>
#include <vector>

#include "app/cluster/advertised_address.h"
#include "app/config/sections.h"
#include "app/state/tunnel_file.h"
#include "plan/setup/tunnel_peers.h"
#include "runtime/host/single_request.h"
#include "runtime/loop/kernel_random.h"
#include "service/tunnel/peer_exchange.h"

namespace scrimp::app {
namespace {

/// Even in a full tunnel, only one key in 64 has the same address as another.
constexpr int tunnel_key_attempts = 5;

plan::TunnelPeerFacts gather_peer_facts(const Config& config) {
    plan::TunnelPeerFacts facts{.network = config.tunnel->network,
                                .public_key = config.tunnel->public_key,
                                .node_name = config.node_name,
                                .endpoint = config.tunnel->endpoint,
                                .stored = read_tunnel_file(config.state_dir).peers,
                                .unix_now = runtime::unix_seconds(),
                                .hostname = config.tunnel->hostname};
    if (const auto stated = stated_address(config, config.bind.port))
        facts.gossip = stated->endpoint;
    return facts;
}

Result<service::PeersAnswer> request_peers(const service::TunnelPeer& own, const Endpoint& balancer,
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

/// Returns the first response, or the error of the first balancer. `balancers` must not be empty.
Result<service::PeersAnswer> request_peers_from_any(const service::TunnelPeer& own,
                                                    const std::vector<Endpoint>& balancers,
                                                    const wire::Keyring& keys) {
    std::optional<Error> first_error;
    for (const Endpoint& balancer : balancers) {
        auto response = request_peers(own, balancer, keys);
        if (response) return response;
        if (!first_error) first_error = response.error();
    }
    return tl::unexpected(*first_error);
}

/// Returns false if the balancer has rejected the key.
Result<bool> register_tunnel_key(SetupChange& change, const wire::Keyring& keys) {
    const plan::TunnelPlan& tunnel = change.plan.tunnel;
    const plan::TunnelPeerFacts facts = gather_peer_facts(change.config);
    std::optional<std::vector<service::TunnelPeer>> received;
    if (!tunnel.balancers.empty()) {
        const auto response =
            request_peers_from_any(plan::own_tunnel_peer(tunnel, facts), tunnel.balancers, keys);
        if (!response) return tl::unexpected(response.error());
        if (response->is_refused) return false;
        received = response->peers;
    }
    change.tunnel_peers = plan::tunnel_peers_to_store(tunnel, facts, received);
    return true;
}

}  // namespace

Result<void> join_tunnel(SetupChange& change, const CommandOptions& command) {
    if (!change.config.tunnel) return {};
    const auto keys = change.plan.keys ? Result<wire::Keyring>(*change.plan.keys)
                                       : read_keyring(change.config.keyring_file);
    if (!keys) return tl::unexpected(keys.error());
    for (int attempt = 0; attempt < tunnel_key_attempts; ++attempt) {
        const Result<bool> accepted = register_tunnel_key(change, *keys);
        if (!accepted) return tl::unexpected(accepted.error());
        if (*accepted) return {};
        change.facts.tunnel.is_key_rejected = true;
        change.facts.tunnel.generated_key = service::make_private_key(runtime::kernel_nonces());
        const Result<void> planned = update_setup_plan(change).and_then(
            [&] { return change.file.may_replace(change.text, command); });
        if (!planned) return tl::unexpected(planned.error());
    }
    return fail(
        "the tunnel has " + std::to_string(service::tunnel_peers_max) +
        " machines, which is the maximum. Remove a machine with `scrimplb revoke` on a balancer");
}

}  // namespace scrimp::app
