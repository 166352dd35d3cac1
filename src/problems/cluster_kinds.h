// The kinds of problems that concern other machines and the connections to them.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind machine_offline{
    "machine-offline", ProblemSeverity::Warning, "A machine is offline",
    "Check its power and network, then run `systemctl status scrimplb` on it. It is forgotten "
    "after three days, or when you run `scrimplb force-leave NAME`."};

inline constexpr ProblemKind machine_left{
    "machine-left", ProblemSeverity::Error, "A backend was shut down",
    "Its sites return 503. Switch it on, or run `systemctl start scrimplb` on it. To remove a "
    "site, run `scrimplb release SITE` on a balancer."};

inline constexpr ProblemKind node_not_running{
    "node-not-running", ProblemSeverity::Warning,
    "Scrimp LB has stopped on a machine that is still on",
    "Run `systemctl start scrimplb` there. If it is running, `scrimplb reachability` finds a "
    "blocked gossip port."};

inline constexpr ProblemKind no_balancer{
    "no-balancer", ProblemSeverity::Error, "A backend cannot reach any balancer",
    "Check this machine's network, and that the balancer is running. The balancer's firewall must "
    "allow the tunnel's port (51820), or else the gossip port (9999)."};

inline constexpr ProblemKind no_backend{"no-backend", ProblemSeverity::Warning,
                                        "No backend is connected to the balancer",
                                        "Run `scrimplb invite` to add one, or `scrimplb serve` to "
                                        "publish an application on the balancer itself."};

inline constexpr ProblemKind gossip_unreadable{
    "gossip-unreadable", ProblemSeverity::Warning,
    "Another machine uses a different gossip key or label",
    "Join that machine again with a new invitation from `scrimplb invite`."};

inline constexpr ProblemKind address_unknown{
    "address-unknown", ProblemSeverity::Warning, "This node does not know its own address",
    "Run `scrimplb doctor` to see why the resolver fails, or set `advertise-address`."};

inline constexpr ProblemKind tunnel_down{
    "tunnel-down", ProblemSeverity::Error, "The tunnel does not work on this machine",
    "Read `journalctl -u scrimplb-tunnel`, then run `systemctl restart scrimplb-tunnel`."};

inline constexpr ProblemKind tunnel_silent{
    "tunnel-silent", ProblemSeverity::Warning, "A balancer does not respond through the tunnel",
    "Check that it is running, and that its firewalls allow the tunnel's UDP port. A revoked "
    "machine needs a new invitation."};

inline constexpr ProblemKind tunnel_not_joined{
    "tunnel-not-joined", ProblemSeverity::Error, "This machine has no balancer in its tunnel",
    "Run `scrimplb invite` on a balancer, and `scrimplb setup backend` here."};

inline constexpr ProblemKind tunnel_mtu{"tunnel-mtu", ProblemSeverity::Error,
                                        "The tunnel loses large packets",
                                        "Pages load only in part. Lower the MTU on both machines, "
                                        "as in `scrimplb set tunnel.mtu 1180`."};

inline constexpr ProblemKind balancer_outside_tunnel{
    "balancer-outside-tunnel", ProblemSeverity::Error, "A balancer is not part of the tunnel",
    "It cannot reach the backends there. Run `scrimplb setup balancer --tunnel` on it."};

inline constexpr ProblemKind ip_forwarding_off{
    "ip-forwarding-off", ProblemSeverity::Error, "IP forwarding is off",
    "To serve another device through the tunnel, run `echo net.ipv4.ip_forward=1 "
    ">>/etc/sysctl.d/forward.conf && systemctl restart systemd-sysctl` on the backend."};

inline constexpr ProblemKind docker_blocks_tunnel{
    "docker-blocks-tunnel", ProblemSeverity::Error, "Docker's firewall drops tunnel requests",
    "Set `\"firewall-backend\": \"iptables\"` in `/etc/docker/daemon.json` on the backend, then "
    "restart Docker."};

inline constexpr std::array cluster_kinds{
    &machine_offline,   &machine_left,        &node_not_running, &no_balancer,
    &no_backend,        &gossip_unreadable,   &address_unknown,  &tunnel_down,
    &tunnel_silent,     &tunnel_not_joined,   &tunnel_mtu,       &balancer_outside_tunnel,
    &ip_forwarding_off, &docker_blocks_tunnel};

}  // namespace scrimp::problems
