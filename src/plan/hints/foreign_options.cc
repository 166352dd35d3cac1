#include "plan/hints/foreign_options.h"

#include <algorithm>
#include <array>

#include "plan/hints/words.h"

namespace scrimp::plan {
namespace {

using OptionEffect = ForeignOption::Effect;
using Text = std::string_view;

constexpr ForeignOption renamed(Text names, Text ours, Text example, Text note = {}) {
    return {names, OptionEffect::Rename, !example.empty(), ours, example, note};
}
constexpr ForeignOption fixed_to(Text names, Text ours, Text value, Text note = {}) {
    return {names, OptionEffect::Fixed, false, ours, value, note};
}
constexpr ForeignOption scheme(Text names, Text ours, Text note = {}) {
    return {names, OptionEffect::Scheme, false, ours, {}, note};
}
constexpr ForeignOption dropped(Text names, Text note) {
    return {.names = names, .note = note};
}
constexpr ForeignOption with_value(ForeignOption row) {
    row.takes_value = true;
    return row;
}
constexpr ForeignOption if_turned(bool on, ForeignOption row) {
    row.when = on;
    return row;
}
constexpr ForeignOption only_for(Text commands, ForeignOption row) {
    row.commands = commands;
    return row;
}

constexpr Text https_names =
    "ssl|tls|https|force-ssl|ssl-forced|force-https|https-only|https-redirect|ssl-redirect|"
    "redirect-https|auto-https|letsencrypt|lets-encrypt|acme|certbot|secure";
constexpr Text own_certificates =
    "Certificates are obtained automatically. To use your own, put them in a folder on the "
    "balancer:\n$ scrimplb set certificate-directory FOLDER";
constexpr Text plain_http = "A site that begins with http:// is served without TLS.";

constexpr auto foreign_option_rows = std::to_array<ForeignOption>({
    // The site and its target.
    {"domain|domains|d|host|hostname|server-name|from|url|vhost|alias|aliases|subdomain",
     OptionEffect::Site, true},
    {"port|p|to|target|upstream|backend|forward|forward-port|app-port|application-port|proxy-pass|"
     "reverse-proxy|proxy|root|dir|directory|webroot|static",
     OptionEffect::Target, true},
    renamed("forward-host|forward-hostname|ip|upstream-host", "application-host", "ADDRESS"),
    renamed("listen|public-port|external-port", "listen-port", "PORT"),
    renamed("scheme|forward-scheme|proto", "protocol", "https"),
    renamed("path|set-path|location|prefix|path-prefix", "paths", "/PATH"),
    renamed("strip-path|strip-path-prefix|strip", "strip-prefix", ""),
    scheme("tcp|stream", "tcp"),
    scheme("udp", "udp"),
    fixed_to("grpc", "protocol", "grpc"),
    renamed("passthrough|ssl-passthrough", "tls-passthrough", ""),

    // TLS, and other things that work without an option.
    if_turned(true, dropped(https_names,
                            "HTTPS is on by default: the certificate is obtained and renewed "
                            "automatically, and HTTP redirects to HTTPS.")),
    if_turned(false, scheme(https_names, "http", plain_http)),
    if_turned(true, scheme("http|http-only|plain", "http", plain_http)),
    with_value(dropped("cert|certificate|key|ssl-cert|ssl-key|tls-cert|tls-key|ssl-certificate|"
                       "ssl-certificate-key|cert-file|key-file|cert-path|key-path",
                       own_certificates)),
    dropped("self-signed|internal-certs",
            "A site gets a self-signed certificate until a real one is available."),
    with_value(dropped("email|m",
                       "The email address applies to all certificates. Set it on the balancer:\n"
                       "$ scrimplb set email {email}")),
    if_turned(true, dropped("websocket|websockets|ws|wss|websocket-support|upgrade|"
                            "allow-websocket-upgrade|sse",
                            "WebSockets and server-sent events work without an option. If idle "
                            "connections are closed too early, raise the timeout:\n"
                            "$ scrimplb set {site} read-timeout 1h")),
    if_turned(true, dropped("http2|h2|http2-support", "HTTP/2 is on by default.")),
    if_turned(true, dropped("quic|h3",
                            "HTTP/3 applies to all sites. Turn it on on the balancer:\n"
                            "$ scrimplb set http3 true")),
    dropped("insecure|insecure-skip-verify|tls-insecure-skip-verify|skip-verify|no-tls-verify|k",
            "A self-signed https:// target needs no flag. To stop verifying a target that had a "
            "trusted certificate, set verify-backend to false."),
    dropped("real-ip|forward-headers|x-forwarded-for",
            "The application receives the visitor's address in X-Forwarded-For by default. If a "
            "CDN is in front of the balancer, name its networks:\n"
            "$ scrimplb set trusted-proxies {address}"),
    dropped("log|logs|logging|access-logs",
            "Requests are logged by default:\n"
            "$ scrimplb logs {site}"),
    only_for("serve", dropped("bg|background|detach|daemon|persist",
                              "A site is always served in the background, even after a reboot.")),

    // Access control.
    renamed("auth|user|username|basicauth|auth-basic|htpasswd|login|protect", "basic-auth", "USER",
            asks_for_password),
    with_value(fixed_to("password|pass|passwd", "basic-auth", "admin", asks_for_password)),
    renamed("whitelist|allowlist|allow-list|allow-ip|allow-ips|allowed-ips|allow-from|ip-whitelist|"
            "ip-allowlist|access-list|acl|only",
            "allow", "ADDRESS"),
    renamed("blacklist|blocklist|denylist|block|ban|deny-ip|block-ip", "deny", "ADDRESS"),
    if_turned(true, renamed("private|internal|lan|lan-only|local-only", "allow", "192.168.0.0/16",
                            "Replace the network with your own, if it differs.")),
    renamed("sso|oauth|oidc|auth-request|authelia|authentik", "forward-auth", "APP/PATH",
            "APP is the name of your authentication service. See \"Single sign-on\" in "
            "access-control.md."),
    renamed("mtls|client-cert|client-auth|ssl-client-certificate", "client-ca", "FILE"),
    renamed("limit-req|throttle|rate", "rate-limit", "10/s"),
    with_value(dropped("geoip|geoblock|geo|country|countries|block-country",
                       "Scrimp LB cannot filter by country. You can deny networks:\n"
                       "$ scrimplb set {site} deny ADDRESS")),
    dropped("waf|block-exploits|block-common-exploits|modsecurity|fail2ban|crowdsec",
            "Scrimp LB has no web application firewall. You can limit each client's requests:\n"
            "$ scrimplb set {site} rate-limit 10/s"),

    // Requests and responses.
    renamed("gzip|compress|encode", "compression", ""),
    dropped("brotli|zstd", "Responses are compressed with gzip only, which is on by default."),
    renamed("client-max-body-size|max-body-size|max-body|body-size|max-request-body|max-size|"
            "upload-limit|upload-size|max-upload|max-upload-size",
            "body-limit", "50m"),
    renamed("timeout|proxy-read-timeout|response-timeout|target-timeout|idle-timeout",
            "read-timeout", "5m"),
    renamed("proxy-connect-timeout", "connect-timeout", "5s"),
    renamed("proxy-send-timeout", "send-timeout", "5m"),
    renamed("header|headers", "response-headers", "NAME=VALUE",
            "That sets a header for visitors. For a header to the application, use "
            "request-headers."),
    renamed("add-header|header-down", "response-headers", "NAME=VALUE"),
    renamed("proxy-set-header|header-up", "request-headers", "NAME=VALUE"),
    renamed("cors", "cors-origins", "https://ORIGIN"),
    renamed("redirect|redir", "redirect-to", "DOMAIN",
            "That redirects to another domain. HTTP redirects to HTTPS without an option."),
    with_value(dropped("rewrite",
                       "Scrimp LB cannot rewrite URLs by a pattern. It can remove a "
                       "path prefix (strip-prefix) and redirect exact paths:\n"
                       "$ scrimplb set {site} redirects /old=/new")),
    renamed("caching|cache-assets|proxy-cache", "cache", ""),
    dropped("php|php-fastcgi|fastcgi|fastcgi-pass",
            "Scrimp LB does not run PHP. Run the application in Apache or FrankenPHP, and serve "
            "its port."),
    dropped("browse|autoindex", "Folders are never listed. Add an index.html to the folder."),

    // Backends.
    renamed("health|health-uri|health-path|health-check-path|check", "health-check", "/healthz"),
    renamed("sticky|sticky-sessions|affinity|session-affinity", "sticky-cookie", "backend"),
    renamed("lb-policy|lb|load-balancing|algorithm", "balance", "least-conn"),
    with_value(dropped("replicas|scale",
                       "To add a backend, serve the same site on another "
                       "machine. The machines then share its requests.")),
    if_turned(true, dropped("maintenance|disabled|paused|offline",
                            "Maintenance mode is a command:\n$ scrimplb maintenance on {site}")),
    if_turned(false, dropped("maintenance|disabled|paused|offline",
                             "Maintenance mode is a command:\n$ scrimplb maintenance off {site}")),
    if_turned(false, dropped("enabled|active",
                             "To take the site offline and keep its options:\n"
                             "$ scrimplb maintenance on {site}")),
    if_turned(true, dropped("enabled|active",
                            "To put the site back in service:\n"
                            "$ scrimplb maintenance off {site}")),

    // Flags of `setup`.
    only_for("setup", with_value(dropped("domain|domains|d|host|site",
                                         "Add each site after the setup:\n"
                                         "$ scrimplb serve {site} {port}"))),
    only_for("setup", with_value(dropped("token|invite|invitation|authkey|auth-key|key",
                                         "The command asks for the invitation, which `scrimplb "
                                         "invite` prints on the balancer."))),
    only_for("setup", with_value(dropped("server|balancer|login-server|master",
                                         "The invitation contains the balancer's address."))),
    only_for("setup", with_value(dropped("name|hostname|node-name",
                                         "A node is named after the machine's host name. To "
                                         "change that, set node-name in scrimp.json."))),
    only_for("setup", dropped("ssl|tls|https|letsencrypt|acme|agree-tos",
                              "HTTPS is on by default, with certificates from Let's Encrypt.")),
    only_for("setup", renamed("wireguard|wg|vpn", "tunnel", "")),
    only_for("setup", renamed("docker|podman", "containers", "")),
    only_for("setup", renamed("ip|bind|interface|advertise|advertise-addr", "address", "ADDRESS")),
    only_for("setup", renamed("public-ip|endpoint", "tunnel-endpoint", "ADDRESS")),
    only_for("setup", renamed("engine", "proxy", "NAME")),

    // Flags of other commands.
    only_for("invite", renamed("ttl|expires|expiry|expire|valid|duration", "for", "24h")),
    only_for("logs", renamed("tail|last|limit", "lines", "20")),
    only_for("logs", renamed("errors|error|failed", "failures", "")),
    only_for("status|apps|members|routes|explain", renamed("f|w|follow", "watch", "")),
    only_for("status|apps|members|routes|explain|logs|events|doctor",
             dropped("a|all|v|verbose|l|long|wide|t|timestamps|no-pager", "")),
    only_for("setup|serve|set|unset|unserve|force-leave|revoke|release|leave",
             dropped("y|yes|non-interactive|f|force", "")),
    only_for("*", fixed_to("json", "format", "json")),
    only_for("*", renamed("o|output", "format", "json")),
    only_for("*", renamed("c|config|conf", "config-file", "PATH")),
    only_for("*", renamed("test|simulate|what-if", "dry-run", "")),
});

}  // namespace

std::span<const ForeignOption> foreign_options() {
    return foreign_option_rows;
}

const ForeignOption* find_foreign_option(std::string_view command, std::string_view name,
                                         std::optional<bool> is_on) {
    const auto* const found = std::ranges::find_if(foreign_option_rows, [&](const auto& row) {
        return is_one_of(name, row.names) && (!is_on || !row.when || row.when == is_on) &&
               (command.empty() || row.commands == "*" || is_one_of(command, row.commands));
    });
    return found == foreign_option_rows.end() ? nullptr : &*found;
}

std::string renamed_value(const ForeignOption& row, const std::optional<std::string>& typed) {
    if (!typed || switch_value(*typed)) return std::string(row.value);
    return corrected_user(row.ours, *typed).value_or(*typed);
}

std::optional<std::string> corrected_user(std::string_view key, const std::string& value) {
    if (key != "basic-auth" || value.starts_with("file:") || value.starts_with('[') ||
        value.find(":$") != std::string::npos)
        return std::nullopt;
    if (value.starts_with('/') || value.starts_with("./")) return "file:" + value;
    if (switch_value(value) == true) return "USER";
    const std::size_t colon = value.find(':');
    return colon == std::string::npos ? std::nullopt : std::optional(value.substr(0, colon));
}

}  // namespace scrimp::plan
