#include "service/tunnel/endpoint_finder.h"

#include <algorithm>
#include <utility>

#include "service/tunnel/addresses.h"
#include "service/tunnel/hostname.h"

namespace scrimp::service {

void visit_fields(StructFields& json, WorkingEndpoint& working) {
    json.required("key", working.key);
    visit_endpoint(json, "endpoint", working.endpoint);
}

void EndpointFinder::Balancer::try_next_address(Instant now) {
    std::vector<Endpoint> order = resolved;
    for (const Endpoint& each : {known(), recorded}) {
        if (std::ranges::count(order, each) == 0) order.push_back(each);
    }
    const auto current = candidate ? std::ranges::find(order, *candidate) : order.end();
    if (current != order.end()) {
        candidate = current + 1 == order.end() ? order.front() : *(current + 1);
    } else {
        // Responses that keep changing must not take every turn.
        candidate = candidate ? known() : order.front();
    }
    next_attempt = now + attempt;
}

EndpointFinder::EndpointFinder(const Network& network, const std::vector<WorkingEndpoint>& stored)
    : network_(network) {
    for (const WorkingEndpoint& each : stored) balancers_[each.key].working = each.endpoint;
}

void EndpointFinder::set_peers(const std::vector<TunnelPeer>& peers) {
    auto before = std::exchange(balancers_, {});
    for (const TunnelPeer& peer : peers) {
        if (!peer.endpoint || peer.hostname.empty()) continue;
        Balancer& balancer = balancers_[peer.key] = std::move(before[peer.key]);
        const bool is_renamed = !balancer.hostname.empty() && balancer.hostname != peer.hostname;
        if (is_renamed || (balancer.working && balancer.working->port != peer.endpoint->port))
            balancer = {};
        balancer.hostname = peer.hostname;
        balancer.recorded = *peer.endpoint;
    }
}

std::vector<std::string> EndpointFinder::handle_report(Instant now,
                                                       const std::vector<PeerReport>& reports) {
    std::vector<std::string> lookups;
    for (const PeerReport& report : reports) {
        const auto found = balancers_.find(report.key);
        if (found == balancers_.end()) continue;
        Balancer& balancer = found->second;
        if (!report.is_silent && report.handshake != 0) {
            balancer.next_attempt.reset();
            // Another port is a mapping of a NAT router, which does not last.
            if (report.heard_from && report.heard_from->port == balancer.recorded.port) {
                balancer.working = report.heard_from;
                balancer.candidate.reset();
            }
            continue;
        }
        if (!balancer.next_attempt)
            balancer.next_attempt = report.is_silent ? now : now + first_attempt;
        if (now < *balancer.next_attempt) continue;
        if (std::exchange(balancer.is_looking_up, true)) {
            // A lookup that hangs must not keep the tunnel on a wrong address.
            balancer.try_next_address(now);
        } else {
            balancer.next_attempt = now + attempt;
            lookups.push_back(balancer.hostname);
        }
    }
    return lookups;
}

void EndpointFinder::handle_lookup(Instant now, const std::string& hostname,
                                   const std::vector<Endpoint>& addresses) {
    for (auto& [key, balancer] : balancers_) {
        if (balancer.hostname != hostname || !std::exchange(balancer.is_looking_up, false))
            continue;
        balancer.resolved = usable_tunnel_addresses(addresses, balancer.recorded.port);
        std::erase_if(balancer.resolved,
                      [this](const Endpoint& each) { return network_.contains(each); });
        if (balancer.next_attempt) balancer.try_next_address(now);
    }
}

std::optional<Endpoint> EndpointFinder::endpoint_to_try(const TunnelPeer& peer) const {
    const auto found = balancers_.find(peer.key);
    if (found == balancers_.end()) return peer.endpoint;
    return found->second.candidate.value_or(found->second.known());
}

std::optional<Endpoint> EndpointFinder::known_endpoint(const TunnelPeer& peer) const {
    const auto found = balancers_.find(peer.key);
    return found == balancers_.end() ? peer.endpoint : found->second.known();
}

std::vector<WorkingEndpoint> EndpointFinder::working_endpoints() const {
    std::vector<WorkingEndpoint> all;
    for (const auto& [key, balancer] : balancers_) {
        if (balancer.working) all.push_back({key, balancer.working});
    }
    return all;
}

}  // namespace scrimp::service
