// Describes the state of this node's WireGuard tunnel to each machine.

/** Finds the member's tunnel peer. A balancer can have another address in the cluster than in the tunnel. */
function peerOf({ address }) {
    return known.status.tunnel?.peers.find((peer) => peer.gossip === address || address.startsWith(`${peer.address}:`));
}

/** Returns the peers that have a key for the tunnel but are not in the list of members. */
function peersWithoutMember() {
    const matched = new Set(known.members.map(peerOf));
    return known.status.tunnel?.peers.filter((peer) => !matched.has(peer)) ?? [];
}

/** Returns the state that provides the mark, a label and a detail; empty if there is no tunnel to the machine. */
function tunnelState({ name, self }, peer) {
    const { problem, outside = [] } = known.status.tunnel;
    const isDown = problem?.code === "tunnel-down";
    if (self) return isDown ? ["down", "interface down"] : ["up", "interface up"];
    if (!peer) return outside.includes(name) ? ["degraded", "not in the tunnel"] : [];
    if (isDown) return ["unknown", "unknown"];
    const age = peer.handshake_age_seconds;
    // WireGuard forgets its handshakes at a reboot, so the peer may have been connected before that.
    if (age === undefined) return [peer.silent ? "down" : "initial", "not connected", "no handshake yet"];
    const handshake = `handshake ${duration(age)} ago`;
    if (peer.silent) return ["down", "silent", handshake];
    return peer.loses_large_packets ? ["degraded", "loses large packets", handshake] : ["up", "connected", handshake];
}

function tunnelCell(member, peer) {
    const [state, label, detail] = tunnelState(member, peer);
    return h("td.tunnel", state && h(`span.${lookOf(state).tone}`, mark(state), label),
        detail && [" ", h("small", detail)]);
}
