#include "service/tunnel/helper_protocol.h"

#include "service/tunnel/addresses.h"
#include "service/tunnel/peers.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, WantedPeer& peer) {
    json.required("key", peer.key);
    json.check(is_tunnel_key(peer.key));
    visit_endpoint(json, "endpoint", peer.endpoint);
}

void visit_fields(StructFields& json, WantedTunnel& tunnel) {
    json.required("peers", tunnel.peers, {.entries = tunnel_peers_max});
    json.required("ports", tunnel.ports, {.entries = applications_max});
}

static void visit_fields(StructFields& json, PeerReport& peer) {
    json.required("key", peer.key);
    json.unless_empty("handshake", peer.handshake);
    json.unless_empty("silent", peer.is_silent);
    json.unless_empty("loses-large", peer.loses_large);
    visit_endpoint(json, "heard-from", peer.heard_from);
}

void visit_fields(StructFields& json, TunnelHandover& handover) {
    json.required("public-key", handover.public_key);
    json.required("stopped-at", handover.stopped_at);
    json.required("wanted", handover.wanted);
    json.required("peers", handover.peers, {.entries = tunnel_peers_max});
}

void visit_fields(StructFields& json, TunnelReport& report) {
    json.required("peers", report.peers);
    json.unless_empty("problem", report.problem);
}

}  // namespace scrimp::service
