#include "plan/containers/caddy_directives.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "text/url.h"

namespace scrimp::plan {
namespace {

/// The lines of its block, and before them its own words as one more.
std::vector<Directive> lines_of(const Directive& directive) {
    if (directive.words.empty()) return directive.block;
    std::vector<Directive> lines{
        {"", directive.words.front(), {directive.words.begin() + 1, directive.words.end()}}};
    lines.insert(lines.end(), directive.block.begin(), directive.block.end());
    return lines;
}

void add_networks(const std::vector<std::string>& words, std::vector<std::string>& networks) {
    for (const std::string& word : words) {
        if (word != "private_ranges") {
            networks.push_back(word);
        } else {
            networks.insert(networks.end(), {"10.0.0.0/8", "127.0.0.0/8", "172.16.0.0/12",
                                             "192.168.0.0/16", "fd00::/8", "::1"});
        }
    }
}

/// `+NAME`, `?NAME` and `>NAME` are taken as `NAME`.
bool take_caddy_headers(const Directive& directive, HeaderOf message, TranslatedSite& site) {
    return std::ranges::all_of(lines_of(directive), [&](const Directive& line) {
        if (line.name == "defer") return true;
        const bool removes = line.name.starts_with('-') || line.words.empty();
        return line.words.size() <= 1 && site.set_header(message, trimmed(line.name, "+-?>"),
                                                         removes ? "" : line.words.front());
    });
}

bool take_users(const Directive& directive, TranslatedSite& site) {
    std::vector<std::string> users;
    for (const Directive& line : directive.block) {
        // A dot in the name has made a block of it.
        std::string name = line.name;
        const Directive* last = &line;
        for (; last->block.size() == 1; last = &last->block.front())
            name += "." + last->block.front().name;
        if (last->words.size() != 1) return false;
        // Before Caddy 2.6 hashes were in base64.
        const std::string& hash = last->words.front();
        users.push_back(name + ":" +
                        (hash.starts_with('$') ? hash : base64_decode(hash).value_or(hash)));
    }
    return !users.empty() && std::exchange(site.users, users).empty();
}

bool take_login(const Directive& directive, TranslatedSite& site) {
    if (directive.words.size() != 1) return false;
    std::string_view port = directive.words.front();
    skip(port, "http://");
    AuthService auth{.host = std::string(take_until(port, ':'))};
    auth.port = port.empty() ? "80" : port;
    for (const Directive& line : directive.block) {
        if (line.name == "uri" && line.words.size() == 1) {
            auth.path = line.words.front();
        } else if (line.name == "copy_headers") {
            auth.headers = line.words;
            for (const Directive& each : line.block) auth.headers.push_back(each.name);
        } else if (line.name != "trusted_proxies") {
            return false;
        }
    }
    return parse_port(auth.port) && !auth.path.empty() && !std::exchange(site.auth, auth);
}

/// "{{upstreams [SCHEME] [PORT]}}", or "[SCHEME://]HOST[:PORT]".
bool take_upstream_address(std::string_view address, const Container& container,
                           TranslatedSite& site) {
    const auto set_scheme = [&site](std::string_view scheme) {
        site.protocol = scheme == "h2c" ? "grpc" : scheme;
    };
    const std::vector<std::string> words = label_words(trimmed(address, "{} '"));
    if (!words.empty() && words.front() == "upstreams") {
        for (const std::string& word : std::span(words).subspan(1)) {
            if (parse_port(word)) {
                site.port.number = word;
            } else {
                set_scheme(word);
            }
        }
        return true;
    }
    if (const auto scheme = take_scheme(address)) set_scheme(*scheme);
    const std::string_view host = take_until(address, ':');
    site.port.number = address.empty() && site.protocol == "https" ? "443" : address;
    return (!host.empty() && is_any_of(host, {container.name, container.service})) ||
           (container.network.is_host &&
            is_any_of(host, {"host.docker.internal", "172.17.0.1", "localhost", "127.0.0.1"}));
}

}  // namespace

std::optional<CaddyMatcher> read_caddy_matcher(const Directive& definition) {
    CaddyMatcher matcher;
    for (const Directive& line : lines_of(definition)) {
        if (line.name == "not") {
            const auto inner = line.words.empty() || line.words.front() != "not"
                                   ? read_caddy_matcher(line)
                                   : std::nullopt;
            if (!inner || *inner != CaddyMatcher{.clients = inner->clients}) return std::nullopt;
            add_networks(inner->clients, matcher.other_clients);
        } else if (line.words.empty()) {
            return std::nullopt;
        } else if (line.name == "host") {
            for (const std::string& host : line.words) matcher.hosts.push_back(lower(host));
        } else if (line.name == "path") {
            matcher.paths.insert(matcher.paths.end(), line.words.begin(), line.words.end());
        } else if (line.name == "remote_ip" || line.name == "client_ip") {
            add_networks(line.words, matcher.clients);
        } else {
            matcher.is_upgrade = line.name == "header" &&
                                 is_any_of(lower(line.words.front()), {"connection", "upgrade"});
            if (!matcher.is_upgrade) return std::nullopt;
        }
    }
    return matcher == CaddyMatcher() ? std::nullopt : std::optional(matcher);
}

bool take_caddy_option(const Directive& directive, TranslatedSite& site) {
    const std::string& name = directive.name;
    if (name == "header") return take_caddy_headers(directive, HeaderOf::Response, site);
    if (name == "request_header") return take_caddy_headers(directive, HeaderOf::Request, site);
    if (name == "basicauth" || name == "basic_auth") return take_users(directive, site);
    if (name == "forward_auth") return take_login(directive, site);
    if (name == "tls")
        return std::ranges::count(directive.block, "client_auth", &Directive::name) == 0;
    const std::vector<Directive> lines = lines_of(directive);
    if (name == "request_body" && lines.size() == 1 && lines[0].name == "max_size" &&
        lines[0].words.size() == 1) {
        site.options["body-limit"] = lines[0].words[0];
        return true;
    }
    return name == "encode" || name == "log";
}

bool take_caddy_upstream(const Directive& directive, const Container& container,
                         TranslatedSite& site) {
    std::vector<std::string> addresses = directive.words;
    const auto takes_transport = [&site](const Directive& setting) {
        if (setting.name != "tls" && setting.name != "tls_insecure_skip_verify") return false;
        site.protocol = "https";
        return true;
    };
    const auto takes = [&](const Directive& line) {
        if (line.name == "header_up") return take_caddy_headers(line, HeaderOf::Request, site);
        if (line.name == "header_down") return take_caddy_headers(line, HeaderOf::Response, site);
        if (line.name == "transport") {
            return std::ranges::count(line.words, "fastcgi") == 0 &&
                   std::ranges::all_of(line.block, takes_transport);
        }
        if (line.name == "to")
            addresses.insert(addresses.end(), line.words.begin(), line.words.end());
        return is_any_of(line.name, {"to", "flush_interval", "trusted_proxies", "lb_retries",
                                     "lb_try_duration"});
    };
    return std::ranges::all_of(directive.block, takes) && addresses.size() == 1 &&
           take_upstream_address(addresses.front(), container, site);
}

}  // namespace scrimp::plan
