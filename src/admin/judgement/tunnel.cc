#include "admin/judgement/tunnel.h"

#include <algorithm>

#include <fmt/format.h>

#include "service/tunnel/addresses.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// More than a further tunnel adds to a packet.
constexpr int mtu_step = 100;

}  // namespace

static void visit_fields(StructFields& json, TunnelPeerRow& peer) {
    json.required("name", peer.name);
    json.required("address", peer.address);
    json.unless_empty("endpoint", peer.endpoint);
    json.unless_empty("gossip", peer.gossip);
    json.unless_empty("handshake_age_seconds", peer.handshake_age);
    json.required("silent", peer.is_silent);
    json.required("loses_large_packets", peer.loses_large);
}

void visit_fields(StructFields& json, TunnelStatus& status) {
    json.required("address", status.address);
    json.unless_empty("endpoint", status.endpoint);
    json.required("mtu", status.mtu);
    json.unless_empty("fault", status.fault, any_text);
    json.required("peers", status.peers);
    json.unless_empty("outside", status.outside);
}

std::string handshake_words(const TunnelPeerRow& peer) {
    return fmt::format("{} ({}): {}", peer.name, peer.address,
                       peer.handshake_age
                           ? "last handshake " + age_text(*peer.handshake_age, 0) + " ago"
                           : "no handshake");
}

Notice silence_notice(const TunnelStatus& status, const TunnelPeerRow& peer) {
    const std::string& closed = peer.endpoint.empty() ? status.endpoint : peer.endpoint;
    const std::size_t colon = std::min(closed.rfind(':'), closed.size());
    return {
        "nothing comes through the tunnel from " + handshake_words(peer),
        fmt::format("if that machine runs, open UDP port {} of {} in each firewall on the way. {}",
                    closed.substr(std::min(colon + 1, closed.size())), closed.substr(0, colon),
                    status.endpoint.empty()
                        ? "If this machine was revoked, it needs a new invitation"
                        : "If it is gone for good: scrimplb revoke " + peer.address)};
}

std::vector<Notice> tunnel_faults(const TunnelStatus& status) {
    std::vector<Notice> faults;
    if (!status.fault.empty()) faults.push_back(notice_of(status.fault));
    if (status.endpoint.empty() && status.peers.empty()) {
        faults.push_back({"this machine knows no balancer of its tunnel",
                          "run `scrimplb setup backend` with a new invitation"});
    }
    for (const TunnelPeerRow& peer : status.peers) {
        if (peer.is_silent && !peer.endpoint.empty())
            faults.push_back(silence_notice(status, peer));
        if (!peer.loses_large) continue;
        faults.push_back({fmt::format("the tunnel's MTU is too large for the line to {}: small "
                                      "packets pass, and those of {} bytes are lost",
                                      peer.name, status.mtu),
                          fmt::format("on both machines: scrimplb set tunnel.mtu {}",
                                      std::max(status.mtu - mtu_step, service::tunnel_mtu_min))});
    }
    for (const std::string& name : status.outside) {
        faults.push_back(
            {"the balancer " + name +
                 " is not in the tunnel, so its visitors do not reach the backends there",
             "run there: scrimplb setup balancer --tunnel"});
    }
    return faults;
}

}  // namespace scrimp::admin
