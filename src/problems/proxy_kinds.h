// The kinds of problems that concern the reverse proxy and the delivery of changes to it.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind proxy_not_running{
    "proxy-not-running", ProblemSeverity::Error, "The reverse proxy is not running",
    "Correct any error that the message names, and run the command that it shows."};

inline constexpr ProblemKind proxy_replaced{"proxy-replaced", ProblemSeverity::Error,
                                            "Another program has taken the proxy's port",
                                            "`scrimplb doctor` names the program, such as Apache. "
                                            "Stop and disable it, then start the proxy."};

inline constexpr ProblemKind firewall_blocks_port{
    "firewall-blocks-port", ProblemSeverity::Error, "The balancer's firewall blocks a site's port",
    "Run the command that the message shows, or remove the port's sites with `scrimplb unserve`."};

inline constexpr ProblemKind port_unreachable{
    "port-unreachable", ProblemSeverity::Error, "The balancer's port is unreachable from outside",
    "Check your provider's firewall and your router's port forwarding. A tool such as fail2ban may "
    "also have banned the backend that reports this."};

inline constexpr ProblemKind port_in_use{
    "port-in-use", ProblemSeverity::Error, "A port is already in use on the balancer",
    "Choose another port, or stop the program that `ss -tulpn` shows. A UDP port without a process "
    "usually belongs to WireGuard."};

inline constexpr ProblemKind proxy_rejects_site{
    "proxy-rejects-site", ProblemSeverity::Error, "The reverse proxy rejects one site",
    "The other sites are served. Correct the option or install the module that the message names."};

inline constexpr ProblemKind proxy_check_failed{
    "proxy-check-failed", ProblemSeverity::Warning, "The proxy's configuration check fails",
    "No change is applied. The message names the file, usually one of your own. Correct it before "
    "the proxy restarts."};

inline constexpr ProblemKind proxy_reload_failed{
    "proxy-reload-failed", ProblemSeverity::Warning,
    "The reverse proxy does not load its new configuration",
    "Read the proxy's error log, and check `reload-command` if you have set it."};

inline constexpr ProblemKind proxy_config_not_written{
    "proxy-config-not-written", ProblemSeverity::Warning,
    "The proxy's configuration cannot be written",
    "The disk is full or read-only, or the folder's permissions are wrong. Check `df -h` on the "
    "balancer."};

inline constexpr ProblemKind config_pinned{
    "config-pinned", ProblemSeverity::Warning, "The proxy's configuration is pinned",
    "After a rollback, the proxy ignores even failed backends. Run `scrimplb config unpin`."};

inline constexpr ProblemKind change_pending{
    "change-pending", ProblemSeverity::Warning, "A change has not been applied yet",
    "If this continues, run `scrimplb status` on the balancer."};

inline constexpr ProblemKind change_not_stored{
    "change-not-stored", ProblemSeverity::Warning, "A change cannot be saved",
    "A restart would lose it. Free some disk space or repair the state directory, then repeat the "
    "command."};

inline constexpr ProblemKind balancer_silent{"balancer-silent", ProblemSeverity::Warning,
                                             "A balancer has not confirmed a change",
                                             "Run `systemctl status scrimplb` on it. If it is gone "
                                             "for good, run `scrimplb force-leave NAME`."};

inline constexpr ProblemKind connections_not_closed{
    "connections-not-closed", ProblemSeverity::Warning,
    "Visitors who were locked out may still be connected",
    "Restart the application to disconnect them. To close connections, a balancer needs the root "
    "helper or `CAP_NET_ADMIN`."};

inline constexpr std::array proxy_kinds{
    &proxy_not_running,  &proxy_replaced,        &firewall_blocks_port,
    &port_unreachable,   &port_in_use,           &proxy_rejects_site,
    &proxy_check_failed, &proxy_reload_failed,   &proxy_config_not_written,
    &config_pinned,      &change_pending,        &change_not_stored,
    &balancer_silent,    &connections_not_closed};

}  // namespace scrimp::problems
