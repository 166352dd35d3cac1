#include "plan/sites/upstream_host.h"

#include <algorithm>

#include <fmt/format.h>

namespace scrimp::plan {
namespace {

bool is_localhost(const Endpoint& address) {
    return address == address.on_loopback();
}

/// Whether requests can reach an address of this machine that the node does not announce.
bool is_reachable(const Endpoint& address, const NetworkFacts& network) {
    return network.is_balancer ||
           (network.has_tunnel && address.is_ipv4() && is_allowed(address, private_networks()));
}

bool is_announced(const Endpoint& address, const NetworkFacts& network) {
    return network.announced && network.announced->ip == address.ip;
}

/// The host for a port that was typed without one.
std::string host_of_listeners(const std::vector<Endpoint>& listeners, const NetworkFacts& network) {
    if (listeners.empty()) return "";
    const auto is_elsewhere = [&network](const Endpoint& each) {
        return network.announced && !each.is_loopback() && !is_announced(each, network);
    };
    const bool needs_host = std::ranges::all_of(
        listeners, [&](const Endpoint& each) { return is_localhost(each) || is_elsewhere(each); });
    const auto usable = std::ranges::find_if(
        listeners, [&network](const Endpoint& each) { return is_reachable(each, network); });
    return needs_host && usable != listeners.end() ? usable->ip_text() : "";
}

}  // namespace

PortTarget with_upstream_host(PortTarget target, bool is_udp, const NetworkFacts& network,
                              std::vector<std::string>& notes) {
    const std::vector<Endpoint>& listeners = is_udp ? network.udp_listeners : network.tcp_listeners;
    const bool listens_everywhere = std::ranges::any_of(listeners, &Endpoint::is_unspecified);
    const Result<Endpoint> typed = parse_ip(target.host);
    if (target.host.empty() || target.host == "localhost" || (typed && typed->is_unspecified())) {
        target.host = listens_everywhere ? "" : host_of_listeners(listeners, network);
    } else if (typed && is_localhost(*typed)) {
        if (!listens_everywhere && is_reachable(*typed, network)) return target;
        if (!listens_everywhere) {
            notes.push_back(fmt::format(
                "the balancers cannot reach {} on this machine, so they connect to port {} at its "
                "cluster address",
                target.host, target.port));
        }
        target.host.clear();
    } else if (typed && std::ranges::count(network.own_addresses, *typed) > 0) {
        if (listens_everywhere || is_announced(*typed, network)) target.host.clear();
    }
    return target;
}

}  // namespace scrimp::plan
