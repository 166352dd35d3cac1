// The labels of caddy-docker-proxy: `caddy` or `caddy_N` has a site's addresses, and the labels
// below it are directives of a Caddyfile.
#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/containers/foreign_guards.h"
#include "service/containers/sites.h"

namespace scrimp::service {
namespace {

constexpr std::string_view digits = "0123456789";

/// Without the numbers that order and separate directives: "1_handle_path.reverse_proxy_0".
std::string without_numbers(std::string_view key) {
    std::string plain;
    while (!key.empty()) {
        plain.append(plain.empty() ? "" : ".")
            .append(trimmed(trimmed(take_until(key, '.'), digits), "_"));
    }
    return plain;
}

/// "/api/*" or "/api*".
bool take_prefix(ContainerSite& site, std::string_view matcher) {
    if (matcher == "*" || matcher == "/*") return true;
    if (!matcher.starts_with('/') || !matcher.ends_with('*') || site.keys.contains("paths"))
        return false;
    site.keys["paths"] = Json::array({matcher.substr(0, matcher.size() - 1)});
    return true;
}

/// "[MATCHER] {{upstreams [SCHEME] [PORT]}}"
bool take_upstreams(ContainerSite& site, std::string_view value) {
    const std::string_view matcher = trimmed(take_until(value, '{'), " \"'");
    const std::vector<std::string> words = label_words(trimmed(value, "{} \"'"));
    if (words.empty() || words.front() != "upstreams") return false;
    for (const std::string& word : std::span(words).subspan(1)) {
        if (parse_port(word)) {
            site.port = word;
        } else {
            site.keys["protocol"] = word == "h2c" ? "grpc" : word;
        }
    }
    return matcher.empty() || take_prefix(site, matcher);
}

/// Nothing if the site has no reverse_proxy.
Result<std::optional<ContainerSite>> read_directives(const Labels& labels,
                                                     const std::string& prefix) {
    ContainerSite site{.usual = UsualPort::Http};
    int proxies = 0;
    for (const auto& [label, value] : labels_below(labels, prefix)) {
        const std::string key = without_numbers(label);
        bool is_taken = key.starts_with("encode") || key == "tls" || key.starts_with("tls.dns") ||
                        key == "log" || key.starts_with("log.");
        if (key == "reverse_proxy" || key == "handle_path.reverse_proxy") {
            is_taken = ++proxies == 1 && take_upstreams(site, value);
        } else if (key == "handle_path") {
            is_taken = take_prefix(site, value);
            if (site.keys.contains("paths")) site.keys["strip-prefix"] = true;
        } else if (key == "basicauth" || key == "basic_auth") {
            is_taken = value.empty() || value == "*" || value == "/*";
        } else if (key.starts_with("basicauth.") || key.starts_with("basic_auth.")) {
            // Before Caddy 2.6 hashes were in base64.
            const std::string hash =
                value.starts_with('$') ? value : base64_decode(value).value_or(value);
            site.keys["basic-auth"].push_back(label.substr(label.find('.') + 1) + ":" + hash);
            is_taken = true;
        }
        if (!is_taken) return unsupported_label(prefix + label);
    }
    return proxies == 0 ? std::nullopt : std::optional(site);
}

/// Without an address the directives are Caddy's own, and one in parentheses is a snippet.
bool is_site(std::string_view number, std::string_view addresses) {
    return without_numbers(number).empty() && !addresses.empty() && !addresses.starts_with('(');
}

/// The port is empty if it is the usual one with TLS.
std::map<std::string, std::vector<std::string>> hosts_by_port(std::string_view addresses) {
    std::map<std::string, std::vector<std::string>> by_port;
    for (const std::string& address : label_words(addresses)) {
        std::string_view port = address;
        const bool is_plain = skip(port, "http://");
        skip(port, "https://");
        const std::string_view host = take_until(port, ':');
        by_port[port.empty() && is_plain ? "80" : std::string(port)].emplace_back(host);
    }
    return by_port;
}

/// Directives that admit everybody. The empty one is a block's own label.
constexpr auto open_directives =
    std::to_array<std::string_view>({"", "encode", "header", "log", "redir", "request_body",
                                     "request_header", "reverse_proxy", "rewrite", "tls", "uri"});

std::optional<ForeignGuard> guard_of(const std::string& prefix, const std::string& label) {
    const std::string key = without_numbers(label);
    std::string_view rest = key;
    std::string_view directive = take_until(rest, '.');
    ForeignGuard guard{prefix + label, ""};
    while (directive == "handle" || directive == "handle_path" || directive == "route") {
        directive = take_until(rest, '.');
        guard.is_local = true;
    }
    if (directive == "basicauth" || directive == "basic_auth") {
        guard.key = "basic-auth";
    } else if (directive == "forward_auth") {
        guard.key = "forward-auth";
    } else if (directive == "tls" && rest.starts_with("client_auth")) {
        guard.key = "client-ca";
    } else if (std::ranges::count(open_directives, directive) > 0) {
        return std::nullopt;
    } else {
        guard.is_local = true;
    }
    return guard;
}

}  // namespace

std::vector<ForeignRoute> caddy_routes(const Labels& labels) {
    std::vector<ForeignRoute> routes;
    for (const auto& [number, addresses] : labels_below(labels, "caddy")) {
        if (!is_site(number, addresses)) continue;
        // Sites of one address are merged, so a guard outside of a block holds for all its paths.
        const std::string prefix = "caddy" + number + ".";
        ForeignRoute route{.is_exact = true};
        for (const auto& [label, value] : labels_below(labels, prefix)) {
            if (auto guard = guard_of(prefix, label)) route.guards.push_back(*std::move(guard));
        }
        for (const auto& [port, hosts] : hosts_by_port(addresses)) {
            route.ports = {parse_port(port).value_or(443)};
            route.places.clear();
            for (const std::string& host : hosts) route.places.insert({lower(host), ""});
            routes.push_back(route);
        }
    }
    return routes;
}

ContainerSites caddy_sites(const Labels& labels) {
    std::vector<ContainerSite> sites;
    for (const auto& [number, addresses] : labels_below(labels, "caddy")) {
        if (!is_site(number, addresses)) continue;
        const auto site = read_directives(labels, "caddy" + number + ".");
        if (!site) return tl::unexpected(site.error());
        if (!*site) {
            return fail("caddy" + number +
                        ".reverse_proxy is missing; add it, with {{upstreams PORT}}");
        }
        for (const auto& [port, hosts] : hosts_by_port(addresses)) {
            sites.emplace_back(**site).keys["domains"] = hosts;
            if (!port.empty()) sites.back().keys["listen-port"] = port;
        }
    }
    return sites;
}

}  // namespace scrimp::service
