// The kinds of problems that concern this node's own configuration, files and address.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind config_invalid{
    "config-invalid", ProblemSeverity::Warning, "A configuration file contains an error",
    "The last valid version stays in use. Correct the file, then run `scrimplb reload`."};

inline constexpr ProblemKind config_warning{"config-warning", ProblemSeverity::Note,
                                            "A setting probably does not do what you intend",
                                            "Change or remove it, then run `scrimplb reload`."};

inline constexpr ProblemKind restart_needed{
    "restart-needed", ProblemSeverity::Warning, "A changed setting needs a restart",
    "Run `systemctl restart scrimplb`. Your sites stay online."};

inline constexpr ProblemKind guard_unused{
    "guard-unused", ProblemSeverity::Warning, "An access rule matches no site",
    "A mistyped name under `load-balancer-config.applications` protects nothing. Correct it, then "
    "run `scrimplb reload`."};

inline constexpr ProblemKind guard_overridden{
    "guard-overridden", ProblemSeverity::Note, "A balancer overrides the access rules of a site",
    "To use the backend's rules, remove the rule under `load-balancer-config.applications`."};

inline constexpr ProblemKind guard_bypassed{
    "guard-bypassed", ProblemSeverity::Error, "A public port bypasses access rules",
    "Bind the application to a private address, or run `scrimplb close-port PORT` on its machine. "
    "If an outside firewall blocks the port, list it in `firewalled-ports`."};

inline constexpr ProblemKind container_not_served{
    "container-not-served", ProblemSeverity::Warning, "A container cannot be served",
    "Correct its labels and create it again, or start Docker or Podman."};

inline constexpr ProblemKind container_approval{
    "container-approval", ProblemSeverity::Note, "A container has only another proxy's labels",
    "Review its sites with `scrimplb containers balancer` (or `backend`), and approve it with "
    "`--confirm`. To keep it private, add the label `scrimplb.enable=false`. For a week after the "
    "upgrade from 0.5.0, the note also lists the containers that the upgrade approved."};

inline constexpr ProblemKind disk_failing{
    "disk-failing", ProblemSeverity::Warning, "A disk is full, read-only or not responding",
    "The node keeps retrying. Check `df -h`, the folder's permissions, and `dmesg`."};

inline constexpr ProblemKind state_file_damaged{
    "state-file-damaged", ProblemSeverity::Warning, "A state file was damaged",
    "Check your sites and their access rules with `scrimplb apps`, then delete the copy "
    "`NAME.damaged`."};

inline constexpr ProblemKind guards_lost{
    "guards-lost", ProblemSeverity::Warning, "The balancer has lost its record of guards",
    "A site that may be less protected than before rejects all clients. If the earlier guards are "
    "unknown, the proxy keeps its configuration, and without that too, every site rejects all "
    "clients. Check each site with `scrimplb set SITE` on a backend, and set any missing guard. "
    "Then run `scrimplb config unpin` on the balancer."};

inline constexpr ProblemKind name_conflict{"name-conflict", ProblemSeverity::Warning,
                                           "Two machines have the same node name",
                                           "Change `node-name` on one of them, and restart it."};

inline constexpr ProblemKind address_ambiguous{
    "address-ambiguous", ProblemSeverity::Warning, "This node may announce the wrong address",
    "The machine is in several networks. Set `advertise-address`, and restart the node."};

inline constexpr ProblemKind seed_store_failing{
    "seed-store-failing", ProblemSeverity::Warning, "The balancer cannot publish its address",
    "Only new machines are affected. Run `scrimplb doctor` to test the seed store."};

inline constexpr ProblemKind gossip_unencrypted{
    "gossip-unencrypted", ProblemSeverity::Warning, "Gossip is not encrypted",
    "Other machines can join. Create a key with `scrimplb keygen` and set "
    "`gossip-config.keyring-file`, or set `gossip-config.allowed-cidrs`."};

inline constexpr ProblemKind backends_unreachable{
    "backends-unreachable", ProblemSeverity::Warning,
    "The balancer cannot reach many of its backends",
    "It keeps their routes, because its own network may be the cause. Check that network."};

inline constexpr ProblemKind pin_lost{"pin-lost", ProblemSeverity::Warning,
                                      "A rollback could not be restored",
                                      "The current configuration is served. Roll back again, or "
                                      "accept it with `scrimplb config unpin`."};

inline constexpr ProblemKind proxy_limitation{
    "proxy-limitation", ProblemSeverity::Note, "The reverse proxy limits a feature",
    "All sites are served. The message describes the limitation and how to avoid it."};

inline constexpr ProblemKind connection_limit_low{
    "connection-limit-low", ProblemSeverity::Note,
    "The reverse proxy allows only a few hundred connections",
    "Raise its limits as the message describes, then reload it."};

inline constexpr ProblemKind connection_limit_reached{
    "connection-limit-reached", ProblemSeverity::Error,
    "The reverse proxy has run out of connections",
    "Requests to all sites fail. Raise its limits as the message describes, then reload it."};

inline constexpr ProblemKind site_overloaded{
    "site-overloaded", ProblemSeverity::Error, "A site has too many concurrent requests",
    "Restart the application if it hangs. Otherwise, raise the limit that the message names."};

inline constexpr ProblemKind alerts_undelivered{
    "alerts-undelivered", ProblemSeverity::Warning, "Alerts cannot be delivered",
    "Run `scrimplb set notify` with the correct value, which sends a test message."};

inline constexpr ProblemKind conntrack_table_full{
    "conntrack-table-full", ProblemSeverity::Error, "The connection tracking table is full",
    "Visitors see timeouts. Raise `net.netfilter.nf_conntrack_max` as the message describes."};

inline constexpr ProblemKind failover_update_failed{
    "failover-update-failed", ProblemSeverity::Warning,
    "A failover record or floating address cannot be updated",
    "Correct the cause that the message quotes, such as an expired token. The update is retried "
    "automatically."};

inline constexpr ProblemKind failover_address_dead{
    "failover-address-dead", ProblemSeverity::Error,
    "Visitors are sent to an address where no balancer responds",
    "Start that balancer's proxy, and let the others reach its port 80. If you created the record "
    "yourself, remove it."};

inline constexpr ProblemKind failover_limited{
    "failover-limited", ProblemSeverity::Note, "Failover may not work as expected",
    "The message names the cause, such as a missing record or a long TTL."};

inline constexpr std::array node_kinds{
    &config_invalid,        &config_warning,       &restart_needed,
    &guard_unused,          &guard_overridden,     &guard_bypassed,
    &container_not_served,  &disk_failing,         &state_file_damaged,
    &name_conflict,         &address_ambiguous,    &seed_store_failing,
    &gossip_unencrypted,    &backends_unreachable, &pin_lost,
    &proxy_limitation,      &connection_limit_low, &connection_limit_reached,
    &site_overloaded,       &conntrack_table_full, &failover_update_failed,
    &failover_address_dead, &failover_limited,     &guards_lost,
    &alerts_undelivered,    &container_approval};

}  // namespace scrimp::problems
