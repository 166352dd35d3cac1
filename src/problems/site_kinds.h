// The kinds of problems that concern one site or the application behind it.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind app_not_listening{
    "app-not-listening", ProblemSeverity::Error, "The application is not listening",
    "Connections to the application's port are refused. Start the application, or point the site "
    "to the right port with `scrimplb set SITE port PORT`. If local connections work, open the "
    "port to your balancers in the backend's firewall."};

inline constexpr ProblemKind app_loopback_only{
    "app-loopback-only", ProblemSeverity::Error,
    "The application listens only on a loopback address",
    "A balancer on another machine cannot connect to 127.0.0.1 or ::1. Make the application listen "
    "on the machine's private address or on 0.0.0.0. If the backend uses the tunnel, the "
    "application can also listen on 127.0.0.1."};

inline constexpr ProblemKind app_timeout{
    "app-timeout", ProblemSeverity::Error, "The application does not respond in time",
    "The machine is online, but the application does not respond. Check its log and restart it if "
    "it hangs. If the application responds to local requests, a firewall is dropping the "
    "balancer's connections."};

inline constexpr ProblemKind app_unreachable{
    "app-unreachable", ProblemSeverity::Error, "There is no route to the application",
    "The network rejects connections to the application's address. Check the address, and open the "
    "port to your balancers in the backend's firewall."};

inline constexpr ProblemKind app_tls_failed{
    "app-tls-failed", ProblemSeverity::Error, "The TLS handshake with the application fails",
    "The site is configured to connect to the application over HTTPS. If the application uses "
    "plain HTTP, run `scrimplb set SITE protocol http`."};

inline constexpr ProblemKind app_untrusted{
    "app-untrusted", ProblemSeverity::Error, "The application's certificate is not trusted",
    "The balancer verifies this target, and its certificate has expired, is for another name, or "
    "is not from an authority in `backend-ca-location`. Another server may have taken over the "
    "address, so the proxy sends it no requests. Renew the certificate, or correct the target. To "
    "accept any certificate, run `scrimplb set SITE verify-backend false`."};

inline constexpr ProblemKind app_errors{
    "app-errors", ProblemSeverity::Error, "The application responds with server errors",
    "In the last minute, many requests failed or received a 5xx status. The application's log "
    "should show why. `scrimplb logs SITE` lists the requests."};

inline constexpr ProblemKind page_broken{
    "page-broken", ProblemSeverity::Error, "The front page no longer works",
    "The balancer has visited the site twice, and met an endless redirect or an error status that "
    "the page did not return before. Check the application's base URL and its allowed hosts. If a "
    "new 4xx status is intended, the problem ends once visitors receive other pages. To stop these "
    "visits, run `scrimplb set SITE health-check false`."};

inline constexpr ProblemKind app_starting{"app-starting", ProblemSeverity::Warning,
                                          "The application has not passed a health check yet",
                                          "This is normal for a few seconds after a start. If this "
                                          "continues, check the application's log."};

inline constexpr ProblemKind app_held_back{
    "app-held-back", ProblemSeverity::Warning, "A healthy backend receives no requests",
    "The application failed several times within a few minutes, so the balancer waits until it "
    "stays healthy. Check the application's log. `scrimplb explain MACHINE` shows when requests "
    "will resume."};

inline constexpr ProblemKind health_check_failed{
    "health-check-failed", ProblemSeverity::Error, "The health check fails",
    "The health check received an unexpected response from the application, or the check command "
    "failed. Check the application's log. `scrimplb apps` on the backend shows the latest result."};

inline constexpr ProblemKind health_check_not_run{
    "health-check-not-run", ProblemSeverity::Warning, "The health check cannot run",
    "The backend could not start the check, so the previous result still applies. Check that the "
    "machine has free memory, and that the check command exists."};

inline constexpr ProblemKind container_not_ready{
    "container-not-ready", ProblemSeverity::Error, "The container is not ready",
    "The container engine reports that the container is stopped, paused, starting or unhealthy. "
    "Check `docker ps -a` and `docker logs NAME` on the backend."};

inline constexpr ProblemKind folder_missing{
    "folder-missing", ProblemSeverity::Error, "The site's folder is missing",
    "The folder was deleted, emptied, moved or unmounted, or it is a symbolic link whose target is "
    "gone. "
    "Visitors receive 404. Restore the folder, or point the site to another one with `scrimplb set "
    "SITE folder PATH`. The problem ends by itself when the folder is back."};

inline constexpr ProblemKind folder_unreadable{
    "folder-unreadable", ProblemSeverity::Error, "The proxy cannot read the site's folder",
    "The proxy's user has lost access to the folder, to its index.html, or to a folder above it. "
    "Tools such as `rsync -a` and `mktemp -d` can leave such permissions. Run the `chmod` command "
    "that the message shows."};

inline constexpr ProblemKind dns_record_lost{
    "dns-record-lost", ProblemSeverity::Error, "The site's DNS record was deleted or changed",
    "The domain no longer has an address, or one of its addresses does not lead to a balancer. "
    "Correct the A or AAAA record, and check that the domain has not expired. If you have added a "
    "CDN, list its networks in `trusted-proxies`. If the site has moved, remove it with `scrimplb "
    "unserve`."};

inline constexpr ProblemKind redirect_loop{
    "redirect-loop", ProblemSeverity::Error, "A tunnel or CDN causes a redirect loop",
    "A proxy in front of the balancer, such as cloudflared, terminates TLS and connects to port "
    "80, which redirects to HTTPS again. Browsers show ERR_TOO_MANY_REDIRECTS. Add that proxy to "
    "`trusted-proxies`."};

inline constexpr ProblemKind site_without_backend{
    "site-without-backend", ProblemSeverity::Error, "No backend serves the site",
    "The site's last backend has stopped or no longer announces it. Visitors receive 503; their "
    "requests are not passed to any other application. Start the backend again. If the site is "
    "gone for good, run `scrimplb release SITE` on a balancer."};

inline constexpr ProblemKind site_drained{
    "site-drained", ProblemSeverity::Error, "All backends of the site are drained",
    "Every backend has been drained for more than a minute, so visitors receive 503. Run `scrimplb "
    "undrain SITE` on a backend."};

inline constexpr ProblemKind site_conflict{
    "site-conflict", ProblemSeverity::Error,
    "Another application already uses the domain, path or port",
    "Each combination of domain, path and port belongs to one application. Choose another domain, "
    "path or port, or stop the other application. `scrimplb explain DOMAIN` shows which "
    "application has it."};

inline constexpr ProblemKind site_not_allowed{
    "site-not-allowed", ProblemSeverity::Error, "The backend is not allowed to serve the site",
    "The balancer's `admission` rules, or the backend's signed permit, do not allow this site. "
    "Change those rules, or issue a new permit with `scrimplb token new`."};

inline constexpr ProblemKind site_rejected{
    "site-rejected", ProblemSeverity::Error, "The balancer rejects the site's settings",
    "The message names the setting. Change it on the backend, or upgrade the balancer if it is "
    "older than the backend. `scrimplb routes` on the balancer lists everything that it rejects."};

inline constexpr ProblemKind guards_differ{
    "guards-differ", ProblemSeverity::Warning, "Backends of one site have different access rules",
    "The site is served with the stricter rules. Run `scrimplb set` on any of its backends to "
    "choose the rule for all of them."};

inline constexpr ProblemKind option_superseded{
    "option-superseded", ProblemSeverity::Note,
    "A later change replaces a value in this machine's files",
    "The option was changed on another machine, or a command has replaced this value. "
    "`scrimplb set SITE` shows the values in force. To use another value, run `scrimplb set SITE "
    "KEY VALUE`."};

inline constexpr ProblemKind lan_rejected{
    "lan-rejected", ProblemSeverity::Note, "`allow` rejects devices in the local network",
    "A list with only the network's IPv4 addresses rejects the devices that prefer IPv6. The word "
    "[`lan`](access-control.md#the-local-network) covers both. It matches nobody on a rented "
    "server, whose neighbors are strangers."};

inline constexpr ProblemKind option_conflict{
    "option-conflict", ProblemSeverity::Warning, "An option was changed on two machines at once",
    "Neither machine knew of the other's change, for example because it was offline. The stricter "
    "access rule applies, which may reject every client. Run `scrimplb set` or `unset` again to "
    "choose the value."};

inline constexpr ProblemKind balancers_differ{
    "balancers-differ", ProblemSeverity::Warning, "Balancers have different access rules",
    "A guard under `load-balancer-config.applications` is missing or different on another "
    "balancer, so visitors can avoid it. Copy the guard, then run `scrimplb reload`. If a balancer "
    "should serve the site without that guard, set the guard to `null` there."};

inline constexpr ProblemKind auth_allows_everyone{
    "auth-allows-everyone", ProblemSeverity::Error,
    "The authentication service allows anonymous requests",
    "The path in `forward-auth` accepts a request without credentials, so the balancers close the "
    "site until the service rejects such requests again. Use the path at which the service "
    "verifies requests, such as `/api/authz/forward-auth` for Authelia, or change the service's "
    "rules. If the front page is public on purpose, name a page that is not: `scrimplb set SITE "
    "auth-check /admin`."};

inline constexpr ProblemKind standby_active{
    "standby-active", ProblemSeverity::Warning, "The standby is serving the site",
    "The primary has failed or was taken out of service, so requests go to the standby. Requests "
    "return to the primary once it has been healthy for the time set in `failback-delay`, unless "
    "the standby may have accepted a write."};

inline constexpr ProblemKind failback_needed{
    "failback-needed", ProblemSeverity::Warning, "The standby may have newer data than the primary",
    "The primary is healthy again, but the site stays on its standby, which may have accepted a "
    "write. Copy the standby's data to the primary, then run `scrimplb failback SITE`. If both use "
    "the same database, or have no data, run `scrimplb set SITE shared-data true` on the standby. "
    "The site then always fails back automatically."};

inline constexpr ProblemKind standby_down{
    "standby-down", ProblemSeverity::Warning, "The standby is down",
    "The site is served, but its standby cannot take over if the primary fails. The message names "
    "the cause. If you have removed the standby's machine for good, run `scrimplb release SITE` on "
    "each balancer."};

inline constexpr ProblemKind maintenance{
    "maintenance", ProblemSeverity::Note, "The site is in maintenance",
    "An operator took the backend out of service, or it is draining during a deployment. This is "
    "not an error. End maintenance with `scrimplb maintenance off`, and a drain with `scrimplb "
    "undrain`."};

inline constexpr std::array site_kinds{
    &app_not_listening, &app_loopback_only,    &app_timeout,          &app_unreachable,
    &app_tls_failed,    &app_errors,           &page_broken,          &app_starting,
    &app_held_back,     &health_check_failed,  &health_check_not_run, &container_not_ready,
    &folder_missing,    &folder_unreadable,    &dns_record_lost,      &site_without_backend,
    &site_drained,      &site_conflict,        &site_not_allowed,     &site_rejected,
    &guards_differ,     &auth_allows_everyone, &standby_active,       &failback_needed,
    &standby_down,      &maintenance,          &option_superseded,    &option_conflict,
    &balancers_differ,  &app_untrusted,        &lan_rejected,         &redirect_loop};

}  // namespace scrimp::problems
