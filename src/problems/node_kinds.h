// The kinds of problems that concern this node's own configuration, files and address.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind config_invalid{
    "config-invalid", ProblemSeverity::Warning, "A configuration file contains an error",
    "The message names the file and the error. The node keeps using the last valid version of that "
    "file. Correct the file, then run `scrimplb reload`. `scrimplb validate` checks the "
    "configuration without applying it."};

inline constexpr ProblemKind config_warning{
    "config-warning", ProblemSeverity::Note, "A setting probably does not do what you intend",
    "The configuration is valid, but one setting is ignored or has an unexpected effect. The "
    "message names the setting. Change or remove the setting, then run `scrimplb reload`."};

inline constexpr ProblemKind restart_needed{
    "restart-needed", ProblemSeverity::Warning, "A changed setting needs a restart",
    "Some settings are read only when the node starts. Run `systemctl restart scrimplb` to apply "
    "them. The reverse proxy keeps serving your sites during the restart."};

inline constexpr ProblemKind guard_unused{
    "guard-unused", ProblemSeverity::Warning, "An access rule matches no site",
    "An entry under `load-balancer-config.applications` contains an access rule, but the entry's "
    "name does not match any application or domain. If the name is mistyped, the site is not "
    "protected. Correct the name or remove the rule, then run `scrimplb reload`."};

inline constexpr ProblemKind guard_overridden{
    "guard-overridden", ProblemSeverity::Note, "A balancer overrides the access rules of a site",
    "Rules under `load-balancer-config.applications` on a balancer take precedence over the "
    "backend's access rules. To use the backend's rules, remove the balancer's rule."};

inline constexpr ProblemKind guard_bypassed{
    "guard-bypassed", ProblemSeverity::Error, "A public port bypasses access rules",
    "The site has access rules, but its application listens on a public address, or its container "
    "publishes a port there. Visitors can connect to that port directly, and `ufw` does not block "
    "ports that Docker publishes. Bind the application to 127.0.0.1 or to a private address, or "
    "run `scrimplb close-port PORT` on its machine. Scrimp LB cannot see a provider's or router's "
    "firewall. If such a firewall blocks the port, list the port in the node's setting "
    "`firewalled-ports`."};

inline constexpr ProblemKind container_not_served{
    "container-not-served", ProblemSeverity::Warning, "A container cannot be served",
    "A container's labels are invalid, or the container engine cannot be queried. Correct the "
    "labels and create the container again. If the message names the engine, check that Docker or "
    "Podman is running."};

inline constexpr ProblemKind container_approval{
    "container-approval", ProblemSeverity::Note, "A container has only another proxy's labels",
    "Another proxy's labels, or the variable `VIRTUAL_HOST`, do not publish a container until you "
    "approve it. Review its sites with `scrimplb containers balancer` (or `backend`), and approve "
    "it with `--confirm`. To keep a container private and hide this note, add the label "
    "`scrimplb.enable=false`. For a week after the upgrade from 0.5.0, this note also lists the "
    "containers that the upgrade approved."};

inline constexpr ProblemKind disk_failing{
    "disk-failing", ProblemSeverity::Warning, "A disk is full, read-only or not responding",
    "The node keeps running and retries, but it cannot read or save the files that the message "
    "names. Check the free space with `df -h`, the permissions of the directory, and the kernel's "
    "messages with `dmesg`."};

inline constexpr ProblemKind state_file_damaged{
    "state-file-damaged", ProblemSeverity::Warning, "A state file was damaged",
    "A file in the node's state directory could be read only in part. The node saved the damaged "
    "file as `NAME.damaged`. Run `scrimplb apps` to check that all sites and their access rules "
    "are present. Then delete `NAME.damaged`."};

inline constexpr ProblemKind guards_lost{
    "guards-lost", ProblemSeverity::Warning, "The balancer has lost its record of guards",
    "The balancer's state was damaged or deleted, so an old file could bring back access that you "
    "revoked. A site that would be less protected than before rejects all clients. If the earlier "
    "guards are unknown, the proxy keeps its whole configuration, and if that is destroyed too, "
    "every site rejects all clients. Check each site with `scrimplb "
    "set SITE` on a backend, and set any guard that is missing. Then run `scrimplb config unpin` "
    "on the balancer."};

inline constexpr ProblemKind name_conflict{"name-conflict", ProblemSeverity::Warning,
                                           "Two machines have the same node name",
                                           "Each node needs a unique name. Set another `node-name` "
                                           "on one of the machines and restart Scrimp LB there."};

inline constexpr ProblemKind address_ambiguous{
    "address-ambiguous", ProblemSeverity::Warning, "This node may announce the wrong address",
    "The machine is in several networks, and the node cannot tell which network the cluster uses. "
    "Set `advertise-address` to the address at which the other nodes reach this machine, then "
    "restart Scrimp LB."};

inline constexpr ProblemKind seed_store_failing{
    "seed-store-failing", ProblemSeverity::Warning, "The balancer cannot publish its address",
    "New machines look up the balancer's address in the seed store, such as an S3 bucket. Machines "
    "that have already joined are not affected. Run `scrimplb doctor` to test the store and its "
    "credentials."};

inline constexpr ProblemKind gossip_unencrypted{
    "gossip-unencrypted", ProblemSeverity::Warning, "Gossip is not encrypted",
    "Without a gossip key, any machine that can reach the gossip port can join the cluster. Create "
    "a key with `scrimplb keygen` and set `gossip-config.keyring-file` on all nodes, or list the "
    "nodes' networks in `gossip-config.allowed-cidrs`."};

inline constexpr ProblemKind backends_unreachable{
    "backends-unreachable", ProblemSeverity::Warning,
    "The balancer cannot reach many of its backends",
    "The share of backends that failed at the same time exceeds `unavailable-share-max`. The "
    "balancer assumes that its own network is the cause, and keeps routing to those backends. "
    "Check the balancer's network connection. `scrimplb routes` lists the backends."};

inline constexpr ProblemKind pin_lost{
    "pin-lost", ProblemSeverity::Warning, "A rollback could not be restored",
    "The files that record a `scrimplb config rollback` were missing or damaged when the balancer "
    "started. The balancer has therefore returned to the current configuration. Roll back again, "
    "or run `scrimplb config unpin` to accept the current configuration."};

inline constexpr ProblemKind proxy_limitation{
    "proxy-limitation", ProblemSeverity::Note, "The reverse proxy limits a feature",
    "All sites are served, but the proxy has a limitation. It may support an option only in part, "
    "or close long-lived connections soon after a reload. The message describes the limitation and "
    "how to avoid it."};

inline constexpr ProblemKind connection_limit_low{
    "connection-limit-low", ProblemSeverity::Note,
    "The reverse proxy allows only a few hundred connections",
    "Each proxied request or WebSocket uses two connections and two open files. Raise "
    "`worker_connections` and `worker_rlimit_nofile` in the proxy's main configuration file as the "
    "message describes, then reload the proxy."};

inline constexpr ProblemKind connection_limit_reached{
    "connection-limit-reached", ProblemSeverity::Error,
    "The reverse proxy has run out of connections",
    "Requests to all sites fail while the proxy is at its limit of connections or open files. "
    "Raise `worker_connections` and `worker_rlimit_nofile` as the message describes, then reload "
    "the proxy."};

inline constexpr ProblemKind site_overloaded{
    "site-overloaded", ProblemSeverity::Error, "A site has too many concurrent requests",
    "The proxy rejects further requests for this site, so that the other sites keep working. "
    "Restart the application if it hangs. Otherwise, raise the site's `concurrency-limit`, "
    "`worker_connections` or the memory, as the message describes."};

inline constexpr ProblemKind alerts_undelivered{
    "alerts-undelivered", ProblemSeverity::Warning, "Alerts cannot be delivered",
    "The URL or the command in `notify` did not accept the last message, so you may miss an "
    "outage. Run `scrimplb set notify` with the correct value, which also sends a test message. "
    "The node retries every few minutes."};

inline constexpr ProblemKind conntrack_table_full{
    "conntrack-table-full", ProblemSeverity::Error, "The connection tracking table is full",
    "The kernel drops new connections, so visitors see timeouts. Raise the sysctl "
    "`net.netfilter.nf_conntrack_max` as the message describes. In a container or without our "
    "packages, set it and `nf_conntrack_buckets` on the host yourself."};

inline constexpr ProblemKind failover_update_failed{
    "failover-update-failed", ProblemSeverity::Warning,
    "A failover record or floating address cannot be updated",
    "The DNS provider returns an error, or the command that moves the floating address fails. If a "
    "balancer fails now, visitors are not sent to another balancer. Correct the cause that the "
    "message quotes, for example an expired credential. The update is retried automatically."};

inline constexpr ProblemKind failover_address_dead{
    "failover-address-dead", ProblemSeverity::Error,
    "Visitors are sent to an address where no balancer responds",
    "A DNS record or the floating address leads to a machine whose proxy does not respond on port "
    "80. Start that proxy, and make sure that the other balancers can reach port 80. If you "
    "created the record yourself, remove it at your DNS provider."};

inline constexpr ProblemKind failover_limited{
    "failover-limited", ProblemSeverity::Note, "Failover may not work as expected",
    "The message names the cause. This balancer may be missing from the DNS record, or may be "
    "unable to reach its own public address. The record's TTL may also be too long. `scrimplb "
    "status` lists each address of the record and whether it responds."};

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
