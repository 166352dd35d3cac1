// The kinds of problems that concern one site or the application behind it.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind app_not_listening{
    "app-not-listening", ProblemSeverity::Error, "The application is not listening",
    "Start it, or run `scrimplb set SITE port PORT`. If local connections work, open the port to "
    "your balancers."};

inline constexpr ProblemKind app_loopback_only{
    "app-loopback-only", ProblemSeverity::Error,
    "The application listens only on a loopback address",
    "Make it listen on the machine's private address, or use the tunnel."};

inline constexpr ProblemKind app_timeout{"app-timeout", ProblemSeverity::Error,
                                         "The application does not respond in time",
                                         "Restart it if it hangs. If it responds to local "
                                         "requests, a firewall drops the balancer's connections."};

inline constexpr ProblemKind app_unreachable{
    "app-unreachable", ProblemSeverity::Error, "There is no route to the application",
    "Check its address, and open the port to your balancers."};

inline constexpr ProblemKind app_tls_failed{
    "app-tls-failed", ProblemSeverity::Error, "The TLS handshake with the application fails",
    "If it uses plain HTTP, run `scrimplb set SITE protocol http`."};

inline constexpr ProblemKind app_untrusted{
    "app-untrusted", ProblemSeverity::Error, "The application's certificate is not trusted",
    "Another server may have taken over the address, so it receives no requests. Renew the "
    "certificate, or correct the target. To accept any certificate, run `scrimplb set SITE "
    "verify-backend false`."};

inline constexpr ProblemKind app_errors{"app-errors", ProblemSeverity::Error,
                                        "The application responds with server errors",
                                        "Check its log. `scrimplb logs SITE` lists the requests."};

inline constexpr ProblemKind page_broken{
    "page-broken", ProblemSeverity::Error, "The front page no longer works",
    "It returns a new error or redirects endlessly. Check the application's base URL and allowed "
    "hosts. An intended 4xx status stops being a problem once visitors receive other pages. To "
    "stop these checks, run `scrimplb set SITE health-check false`."};

inline constexpr ProblemKind app_starting{"app-starting", ProblemSeverity::Warning,
                                          "The application has not passed a health check yet",
                                          "If this lasts more than a few seconds, check its log."};

inline constexpr ProblemKind app_held_back{
    "app-held-back", ProblemSeverity::Warning, "A healthy backend receives no requests",
    "It failed several times within minutes, so check its log. `scrimplb explain MACHINE` shows "
    "when requests resume."};

inline constexpr ProblemKind app_unstable{
    "app-unstable", ProblemSeverity::Warning, "The application keeps failing",
    "Check its log. The problem ends within two minutes of the last failure."};

inline constexpr ProblemKind health_check_failed{
    "health-check-failed", ProblemSeverity::Error, "The health check fails",
    "Check the application's log. `scrimplb apps` on the backend shows the latest result."};

inline constexpr ProblemKind health_check_not_run{
    "health-check-not-run", ProblemSeverity::Warning, "The health check cannot run",
    "The previous result still applies. Check that the machine has free memory, and that the "
    "command exists."};

inline constexpr ProblemKind container_not_ready{
    "container-not-ready", ProblemSeverity::Error, "The container is not ready",
    "Check `docker ps -a` and `docker logs NAME` on the backend."};

inline constexpr ProblemKind folder_missing{
    "folder-missing", ProblemSeverity::Error, "The site's folder is missing",
    "It was deleted, emptied or unmounted. Restore it, or run `scrimplb set SITE folder PATH`."};

inline constexpr ProblemKind folder_unreadable{
    "folder-unreadable", ProblemSeverity::Error, "The proxy cannot read the site's folder",
    "Tools such as `rsync -a` can leave such permissions. Run the `chmod` command that the message "
    "shows."};

inline constexpr ProblemKind php_hangs{
    "php-hangs", ProblemSeverity::Error, "All workers of php-fpm are stuck",
    "Scripts wait for a database or another service, or run for a long time. Restart that service, "
    "or raise `pm.max_children` in the pool's configuration."};

inline constexpr ProblemKind folder_closed{
    "folder-closed", ProblemSeverity::Error, "The site's folder is not served",
    "The folder is a project with private files, it has lost `public/index.php`, or its "
    "`.htaccess` "
    "denies the front page. Run the command that the message shows."};

inline constexpr ProblemKind htaccess_closes{
    "htaccess-closes", ProblemSeverity::Warning, "An `.htaccess` file closes a part of a site",
    "The file asks for a password, allows only some addresses, or cannot be read or evaluated. Set "
    "a guard on that path, correct the file, or add it to the option `publish`."};

inline constexpr ProblemKind htaccess_note{"htaccess-note", ProblemSeverity::Note,
                                           "An `.htaccess` file may not have the intended effect",
                                           "It denies a subfolder of a static site, the node "
                                           "cannot look for it, or the proxy cannot apply it. "
                                           "The message says what to do if that is not intended."};

inline constexpr ProblemKind dns_record_lost{
    "dns-record-lost", ProblemSeverity::Error, "The site's DNS record was deleted or changed",
    "Correct the record, and check that the domain has not expired. If you have added a CDN, list "
    "its networks in `trusted-proxies`."};

inline constexpr ProblemKind redirect_loop{
    "redirect-loop", ProblemSeverity::Error, "A tunnel or CDN causes a redirect loop",
    "It terminates TLS and connects to port 80, so browsers show ERR_TOO_MANY_REDIRECTS. Add it to "
    "`trusted-proxies`."};

inline constexpr ProblemKind site_without_backend{
    "site-without-backend", ProblemSeverity::Error, "No backend serves the site",
    "Start the backend again, or run `scrimplb release SITE` on a balancer."};

inline constexpr ProblemKind site_drained{"site-drained", ProblemSeverity::Error,
                                          "All backends of the site are drained",
                                          "Run `scrimplb undrain SITE` on a backend."};

inline constexpr ProblemKind site_conflict{
    "site-conflict", ProblemSeverity::Error,
    "Another application already uses the domain, path or port",
    "`scrimplb explain DOMAIN` shows which one. Stop it, or choose another."};

inline constexpr ProblemKind site_not_allowed{
    "site-not-allowed", ProblemSeverity::Error, "The backend is not allowed to serve the site",
    "Change the balancer's `admission` rules, or issue a new permit with `scrimplb token new`."};

inline constexpr ProblemKind site_rejected{"site-rejected", ProblemSeverity::Error,
                                           "The balancer rejects the site's settings",
                                           "Change the setting that the message names, or upgrade "
                                           "the balancer if it is older than the backend."};

inline constexpr ProblemKind guards_differ{
    "guards-differ", ProblemSeverity::Warning, "Backends of one site have different access rules",
    "The stricter rules apply. Run `scrimplb set` on any backend to choose for all of them."};

inline constexpr ProblemKind option_superseded{
    "option-superseded", ProblemSeverity::Note,
    "A later change replaces a value in this machine's files",
    "`scrimplb set SITE` shows the values in force. To use another, run `scrimplb set SITE KEY "
    "VALUE`."};

inline constexpr ProblemKind lan_rejected{
    "lan-rejected", ProblemSeverity::Note, "`allow` rejects devices in the local network",
    "They use IPv6, which the word [`lan`](access-control.md#the-local-network) covers, or the "
    "router hides them behind [its own address](access-control.md#the-routers-address)."};

inline constexpr ProblemKind option_conflict{"option-conflict", ProblemSeverity::Warning,
                                             "An option was changed on two machines at once",
                                             "The stricter access rule applies, which may reject "
                                             "every client. Run `scrimplb set` or `unset` again."};

inline constexpr ProblemKind balancers_differ{
    "balancers-differ", ProblemSeverity::Warning, "Balancers have different access rules",
    "Copy the guard under `load-balancer-config.applications`, then run `scrimplb reload`. If a "
    "balancer should not have it, set it to `null` there."};

inline constexpr ProblemKind auth_allows_everyone{
    "auth-allows-everyone", ProblemSeverity::Error,
    "The authentication service allows anonymous requests",
    "The site is closed. Use the path at which the service verifies requests. If the front page is "
    "public on purpose, name a page that is not: `scrimplb set SITE auth-check /admin`."};

inline constexpr ProblemKind standby_active{
    "standby-active", ProblemSeverity::Warning, "The standby is serving the site",
    "Requests return once the primary has been healthy for `failback-delay`, unless the standby "
    "may have accepted a write."};

inline constexpr ProblemKind failback_needed{
    "failback-needed", ProblemSeverity::Warning, "The standby may have newer data than the primary",
    "Copy its data to the primary, then run `scrimplb failback SITE`. If both use the same "
    "database, run `scrimplb set SITE shared-data true` on the standby."};

inline constexpr ProblemKind standby_down{"standby-down", ProblemSeverity::Warning,
                                          "The standby is down",
                                          "The message names the cause. If its machine is gone for "
                                          "good, run `scrimplb release SITE` on each balancer."};

inline constexpr ProblemKind maintenance{
    "maintenance", ProblemSeverity::Note, "The site is in maintenance",
    "End it with `scrimplb maintenance off`, or a drain with `scrimplb undrain`."};

inline constexpr std::array site_kinds{&app_not_listening,
                                       &app_loopback_only,
                                       &app_timeout,
                                       &app_unreachable,
                                       &app_tls_failed,
                                       &app_errors,
                                       &page_broken,
                                       &app_starting,
                                       &app_held_back,
                                       &app_unstable,
                                       &health_check_failed,
                                       &health_check_not_run,
                                       &container_not_ready,
                                       &folder_missing,
                                       &folder_unreadable,
                                       &dns_record_lost,
                                       &site_without_backend,
                                       &site_drained,
                                       &site_conflict,
                                       &site_not_allowed,
                                       &site_rejected,
                                       &guards_differ,
                                       &auth_allows_everyone,
                                       &standby_active,
                                       &failback_needed,
                                       &standby_down,
                                       &maintenance,
                                       &option_superseded,
                                       &option_conflict,
                                       &balancers_differ,
                                       &app_untrusted,
                                       &lan_rejected,
                                       &redirect_loop,
                                       &folder_closed,
                                       &htaccess_closes,
                                       &htaccess_note,
                                       &php_hangs};

}  // namespace scrimp::problems
