// The kinds of problems that concern the reverse proxy and the delivery of changes to it.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind proxy_not_running{
    "proxy-not-running", ProblemSeverity::Error, "The reverse proxy is not running",
    "The reverse proxy on the balancer does not respond, so no site is served. Start it with the "
    "`systemctl restart` command that the message shows. If the message names an error in a "
    "configuration file, correct that first. `scrimplb doctor` names any other program that uses "
    "port 80 or 443."};

inline constexpr ProblemKind proxy_replaced{
    "proxy-replaced", ProblemSeverity::Error, "Another program has taken the proxy's port",
    "The reverse proxy is not running, and another program listens on its port. This often happens "
    "after the installation of a package such as Apache. `scrimplb doctor` names the program. Stop "
    "and disable it, then start the proxy."};

inline constexpr ProblemKind firewall_blocks_port{
    "firewall-blocks-port", ProblemSeverity::Error, "The balancer's firewall blocks a site's port",
    "The port was open before, and the rules of ufw, firewalld, iptables or nftables now close it. "
    "Run the command that the message shows on the balancer. If you closed the port on purpose, "
    "remove its sites with `scrimplb unserve`."};

inline constexpr ProblemKind port_unreachable{
    "port-unreachable", ProblemSeverity::Error, "The balancer's port is unreachable from outside",
    "A backend could connect to the site's address and port before, and no longer can. Check your "
    "provider's firewall or security group, and the port forwarding of any router in front of the "
    "balancer. A tool such as fail2ban may also have banned the backend's address."};

inline constexpr ProblemKind port_in_use{
    "port-in-use", ProblemSeverity::Error, "A port is already in use on the balancer",
    "Another program listens on a port that the reverse proxy needs. Choose another port for the "
    "site, or stop that program. For ports 80 and 443, stop the other web server. `ss -tulpn`, run "
    "as root on the balancer, lists the ports that are in use. If it shows no process for a UDP "
    "port, the kernel is using that port, usually for WireGuard."};

inline constexpr ProblemKind proxy_rejects_site{
    "proxy-rejects-site", ProblemSeverity::Error, "The reverse proxy rejects one site",
    "The balancer leaves this site out of the proxy's configuration, and keeps serving the other "
    "sites. The message quotes the proxy's error. Correct the site's options on the backend. If "
    "the proxy needs an additional module, install that module on the balancer."};

inline constexpr ProblemKind proxy_check_failed{
    "proxy-check-failed", ProblemSeverity::Warning, "The proxy's configuration check fails",
    "The reverse proxy keeps its last working configuration, but no change is applied. The cause "
    "is usually an error in one of your own configuration files, which the message names. Correct "
    "it before the proxy restarts. The balancer retries at least once a minute."};

inline constexpr ProblemKind proxy_reload_failed{
    "proxy-reload-failed", ProblemSeverity::Warning,
    "The reverse proxy does not load its new configuration",
    "The configuration passed its check, but the reload command failed or had no effect. The proxy "
    "keeps its previous configuration. Read the proxy's error log, and check `reload-command` if "
    "you have set it."};

inline constexpr ProblemKind proxy_config_not_written{
    "proxy-config-not-written", ProblemSeverity::Warning,
    "The proxy's configuration cannot be written",
    "The disk is full or read-only, or Scrimp LB is not allowed to write to the directory. The "
    "proxy keeps its previous configuration. Check `df -h` on the balancer, and free some space. "
    "The balancer retries at least once a minute."};

inline constexpr ProblemKind config_pinned{
    "config-pinned", ProblemSeverity::Warning, "The proxy's configuration is pinned",
    "After `scrimplb config rollback`, the proxy keeps that configuration and ignores all changes, "
    "including failed backends. Run `scrimplb config unpin` on the balancer."};

inline constexpr ProblemKind change_pending{
    "change-pending", ProblemSeverity::Warning, "A change has not been applied yet",
    "Most changes take less than a second. A change takes longer if the configuration is large, or "
    "if the balancer waits for old proxy workers to exit. If the delay continues, run `scrimplb "
    "status` on the balancer."};

inline constexpr ProblemKind change_not_stored{
    "change-not-stored", ProblemSeverity::Warning, "A change cannot be saved",
    "The change is in effect, but a restart would lose it because the node cannot write to its "
    "state directory. Free some disk space or repair that directory, then repeat the command."};

inline constexpr ProblemKind balancer_silent{
    "balancer-silent", ProblemSeverity::Warning, "A balancer has not confirmed a change",
    "Scrimp LB on the balancer does not respond, so its proxy may still serve the previous "
    "configuration. Run `systemctl status scrimplb` on the balancer. If the machine is gone for "
    "good, run `scrimplb force-leave NAME`."};

inline constexpr ProblemKind connections_not_closed{
    "connections-not-closed", ProblemSeverity::Warning,
    "Visitors who were locked out may still be connected",
    "You have tightened a site's guards or removed the site, but connections from before that "
    "change are still open. Either the balancer lacks the privileges to close them, or it cannot "
    "tell them from ordinary requests. Restart the application to close them. A balancer needs the "
    "root helper or `CAP_NET_ADMIN` to close connections, and a container needs `NET_ADMIN`."};

inline constexpr std::array proxy_kinds{
    &proxy_not_running,  &proxy_replaced,        &firewall_blocks_port,
    &port_unreachable,   &port_in_use,           &proxy_rejects_site,
    &proxy_check_failed, &proxy_reload_failed,   &proxy_config_not_written,
    &config_pinned,      &change_pending,        &change_not_stored,
    &balancer_silent,    &connections_not_closed};

}  // namespace scrimp::problems
