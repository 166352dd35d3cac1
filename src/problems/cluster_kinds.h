// The kinds of problems that concern other machines and the connections to them.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind machine_offline{
    "machine-offline", ProblemSeverity::Warning, "A machine is offline",
    "The machine stopped responding without leaving the cluster. Check its power and its network "
    "connection, then run `systemctl status scrimplb` on it. Its sites come back on their own when "
    "it returns. If it is gone for good, run `scrimplb force-leave NAME`. An offline machine is "
    "forgotten after three days."};

inline constexpr ProblemKind machine_left{
    "machine-left", ProblemSeverity::Error, "A backend was shut down",
    "The machine was shut down, or Scrimp LB was stopped on it. Its sites respond with 503 until "
    "it returns. Switch it on, or run `systemctl start scrimplb` on it. To remove a site for good, "
    "run `scrimplb release SITE` on a balancer."};

inline constexpr ProblemKind node_not_running{
    "node-not-running", ProblemSeverity::Warning,
    "Scrimp LB has stopped on a machine that is still on",
    "The machine's applications still accept connections, but Scrimp LB on that machine does not "
    "respond. The balancer no longer receives that machine's health check results or configuration "
    "changes. Run `systemctl start scrimplb` on the machine. If the service is already running, "
    "run `scrimplb reachability` to find a blocked gossip port."};

inline constexpr ProblemKind no_balancer{
    "no-balancer", ProblemSeverity::Error, "A backend cannot reach any balancer",
    "Visitors reach your sites only through a balancer. Check this machine's internet connection "
    "first, then check that the balancer is running. With the tunnel, the balancer's firewall must "
    "allow the tunnel's UDP port (51820 by default). Without the tunnel, it must allow the gossip "
    "port (9999 by default) over TCP and UDP. If only Scrimp LB has stopped on the balancer, its "
    "proxy keeps serving the last configuration."};

inline constexpr ProblemKind no_backend{
    "no-backend", ProblemSeverity::Warning, "No backend is connected to the balancer",
    "The balancer has no site of its own and is the only machine in the cluster. Run `scrimplb "
    "invite` to add a backend, or `scrimplb serve` to publish an application that runs on the "
    "balancer itself."};

inline constexpr ProblemKind gossip_unreadable{
    "gossip-unreadable", ProblemSeverity::Warning,
    "Another machine uses a different gossip key or label",
    "Packets arrive from another machine, but this node cannot read them. All nodes need the same "
    "gossip key and label. Join the other machine again with a new invitation from `scrimplb "
    "invite`."};

inline constexpr ProblemKind address_unknown{
    "address-unknown", ProblemSeverity::Warning, "This node does not know its own address",
    "A node must announce an address before it can join the cluster. Run `scrimplb doctor` to see "
    "why the address resolver fails, or set `advertise-address`."};

inline constexpr ProblemKind tunnel_down{
    "tunnel-down", ProblemSeverity::Error, "The tunnel does not work on this machine",
    "The `scrimplb-tunnel` service is not running, or it cannot configure the WireGuard interface. "
    "Read `journalctl -u scrimplb-tunnel`, then run `systemctl restart scrimplb-tunnel`."};

inline constexpr ProblemKind tunnel_silent{
    "tunnel-silent", ProblemSeverity::Warning, "A balancer does not respond through the tunnel",
    "The balancer is down, or packets are blocked in one or both directions. Check that the "
    "balancer is running and that every firewall in front of it allows the tunnel's UDP port. The "
    "gossip port can stay closed. A machine whose access was revoked needs a new invitation."};

inline constexpr ProblemKind tunnel_not_joined{
    "tunnel-not-joined", ProblemSeverity::Error, "This machine has no balancer in its tunnel",
    "The tunnel has no other machine to connect to. Run `scrimplb invite` on a balancer, which "
    "prints a `scrimplb setup backend` command. Run that command on this machine."};

inline constexpr ProblemKind tunnel_mtu{
    "tunnel-mtu", ProblemSeverity::Error, "The tunnel loses large packets",
    "Small packets pass through the tunnel, but full-size packets are lost, so pages load only in "
    "part. Lower the MTU on both machines, for example with `scrimplb set tunnel.mtu 1180`."};

inline constexpr ProblemKind balancer_outside_tunnel{
    "balancer-outside-tunnel", ProblemSeverity::Error, "A balancer is not part of the tunnel",
    "Visitors who arrive at that balancer cannot reach the backends behind the tunnel. Run "
    "`scrimplb setup balancer --tunnel` on it."};

inline constexpr ProblemKind ip_forwarding_off{
    "ip-forwarding-off", ProblemSeverity::Error, "IP forwarding is off",
    "To serve another device in your LAN through the tunnel, the backend must forward packets to "
    "it. Run `echo net.ipv4.ip_forward=1 >>/etc/sysctl.d/forward.conf && systemctl restart "
    "systemd-sysctl` as root on the backend."};

inline constexpr ProblemKind docker_blocks_tunnel{
    "docker-blocks-tunnel", ProblemSeverity::Error, "Docker's firewall drops tunnel requests",
    "Docker uses its nftables backend, and the rule that allows requests from the tunnel could not "
    "be added to Docker's table. Set `\"firewall-backend\": \"iptables\"` in "
    "`/etc/docker/daemon.json` on the backend, then restart Docker."};

inline constexpr std::array cluster_kinds{
    &machine_offline,   &machine_left,        &node_not_running, &no_balancer,
    &no_backend,        &gossip_unreadable,   &address_unknown,  &tunnel_down,
    &tunnel_silent,     &tunnel_not_joined,   &tunnel_mtu,       &balancer_outside_tunnel,
    &ip_forwarding_off, &docker_blocks_tunnel};

}  // namespace scrimp::problems
