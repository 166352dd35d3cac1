// The groups and examples of an application's options, for `scrimplb serve --help` and the manual.
#pragma once

#include <array>
#include <string_view>

namespace scrimp::app {

struct OptionExample {
    std::string_view group = "Other options";
    std::string_view key{};
    /// What --help shows after the flag. Empty for a flag without a value.
    std::string_view value{};
    /// The flags of the manual's example, if the flag and `value` alone would not work.
    std::string_view flags{};
};

namespace option_group {
inline constexpr std::string_view access = "Access control options";
inline constexpr std::string_view paths = "Path and redirect options";
inline constexpr std::string_view requests = "Request and response options";
inline constexpr std::string_view target = "Application options";
inline constexpr std::string_view balancing = "Load balancing options";
}  // namespace option_group

/// In the order in which the options are listed.
inline constexpr auto option_examples = std::to_array<OptionExample>({
    {option_group::access, "allow", "10.0.0.0/8"},
    {option_group::access, "deny", "203.0.113.7"},
    {option_group::access, "basic-auth", "USER", "--basic-auth admin"},
    {option_group::access, "forward-auth", "APP/PATH",
     "--forward-auth authelia/api/authz/forward-auth"},
    {option_group::access, "auth-check", "PATH",
     "--forward-auth authelia/api/authz/forward-auth --auth-check /admin"},
    {option_group::access, "client-ca", "FILE", "--client-ca /etc/ssl/devices.pem"},
    {option_group::access, "share", "NAME:HASH", "--share gran:0123456789abcdef0123456789abcdef"},
    {option_group::access, "bots", "block"},
    {option_group::access, "rate-limit", "10/s"},
    {option_group::access, "satisfy", "any", "--allow 10.0.0.0/8 --basic-auth admin --satisfy any"},
    {option_group::access, "skip-auth-preflight", "", "--basic-auth admin --skip-auth-preflight"},
    {option_group::paths, "paths", "/api"},
    {option_group::paths, "strip-prefix", "", "--paths /api --strip-prefix"},
    {option_group::paths, "spa", "", "--folder /srv/www --spa"},
    {option_group::paths, "path-options", "JSON",
     R"(--path-options '[{"path": "/up", "body-limit": "1g"}]')"},
    {option_group::paths, "www", "remove"},
    {option_group::paths, "redirects", "/old=/new"},
    {option_group::paths, "redirect-to", "DOMAIN", "--redirect-to new.example.com"},
    {option_group::paths, "listen-port", "8443"},
    {option_group::paths, "plain-http", "", "--listen-port 8088 --plain-http"},
    {option_group::requests, "body-limit", "50m"},
    {option_group::requests, "buffer-uploads"},
    {option_group::requests, "read-timeout", "5m"},
    {option_group::requests, "send-timeout", "5m"},
    {option_group::requests, "request-headers", "X-Env=live"},
    {option_group::requests, "response-headers", "Cache-Control=no-store"},
    {option_group::requests, "cors-origins", "https://app.example.com"},
    {option_group::requests, "compression", "", "--no-compression"},
    {option_group::requests, "hsts", "", "--no-hsts"},
    {option_group::requests, "security-headers", "", "--no-security-headers"},
    {option_group::requests, "underscore-headers", "", "--underscore-headers"},
    {option_group::requests, "cache", "", "--cache"},
    {option_group::requests, "cache-lifetime", "10s"},
    {option_group::requests, "error-page", "FILE", "--error-page /srv/www/error.html"},
    {option_group::requests, "maintenance-page", "FILE", "--maintenance-page /srv/www/error.html"},
    {option_group::target, "name", "shop"},
    {option_group::target, "health-check", "/healthz"},
    {option_group::target, "protocol", "https"},
    {option_group::target, "connect-timeout", "2s"},
    {option_group::target, "host-header", "localhost"},
    {option_group::target, "backend-keepalive", "", "--no-backend-keepalive"},
    {option_group::target, "verify-backend", "", "--protocol https --verify-backend"},
    {option_group::target, "proxy-protocol", "",
     "--protocol tcp --listen-port 2222 --proxy-protocol"},
    {option_group::target, "php", "", "--folder /srv/wordpress --php"},
    {option_group::target, "php-fpm", "9000", "--folder /srv/wordpress --php-fpm 9000"},
    {option_group::target, "publish", "/old/.htaccess",
     "--folder /srv/www --publish /old/.htaccess"},
    {option_group::target, "tls", "", "--protocol tcp --listen-port 8883 --tls"},
    {option_group::target, "tls-passthrough"},
    {option_group::target, "application-host", "192.168.1.20"},
    {option_group::target, "folder", "PATH", "--folder /srv/www"},
    {option_group::target, "application-socket", "PATH", "--application-socket /run/app/http.sock"},
    {option_group::balancing, "balance", "least-conn"},
    {option_group::balancing, "sticky-cookie", "backend"},
    {option_group::balancing, "weight", "50"},
    {option_group::balancing, "concurrency-limit", "20"},
    {option_group::balancing, "standby"},
    {option_group::balancing, "shared-data"},
    {option_group::balancing, "label", "v2"},
    {option_group::balancing, "canary", "JSON", "--canary label=v2 --canary share=5"},
});

}  // namespace scrimp::app
