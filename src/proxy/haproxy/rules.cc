#include "proxy/haproxy/rules.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/replace.h"
#include "base/strings.h"
#include "proxy/generator/asserted_headers.h"
#include "proxy/generator/caching.h"
#include "proxy/generator/cors.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/etags.h"
#include "proxy/generator/forwarded_for.h"
#include "proxy/generator/login.h"
#include "proxy/generator/prefix.h"
#include "proxy/generator/private_responses.h"
#include "proxy/generator/redirects.h"
#include "proxy/haproxy/body_limit.h"
#include "proxy/haproxy/hold.h"
#include "proxy/haproxy/login.h"
#include "proxy/haproxy/passwords.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

using service::Options;

/// HAProxy accepts 64 words a line.
constexpr std::size_t words_per_line = 32;

constexpr auto rule = write_haproxy_rule;
constexpr auto set_variable = write_haproxy_variable;

/// The request's query with its question mark; empty if it has none.
constexpr std::string_view query_with_mark = R"('%[pathq,regsub("^[^?]*",)]')";
/// The same with an ampersand in place of the question mark.
constexpr std::string_view further_query = R"re('%[query,regsub("^(?=.)",&)]')re";

void add_if_missing(Text& text, const DefaultHeader& header, std::string_view also) {
    rule(text, fmt::format("http-response set-header {} {} if !{{ res.hdr({}) -m found }}{}{}",
                           header.name, header.value, header.name, also,
                           header.hsts ? " !{ var(txn.scrimp_no_hsts) -m found }" : ""));
}

/// Quotes text for arguments in which HAProxy expands variables, which begin with a percent sign.
std::string haproxy_literal(std::string_view text) {
    std::string doubled;
    for (const char c : text) doubled.append(c == '%' ? 2 : 1, c);
    return haproxy_quoted(doubled);
}

/// Writes `acl NAME TEST word word …` in as many lines as needed. Lines with the same name form one
/// list.
void write_list(Text& text, std::string_view head, const std::vector<std::string>& words) {
    for (std::size_t i = 0; i < words.size(); i += words_per_line) {
        std::string line(head);
        const std::size_t end = std::min(words.size(), i + words_per_line);
        for (std::size_t at = i; at < end; ++at) line += " " + words[at];
        rule(text, line);
    }
}

std::vector<std::string> network_texts(std::span<const Network> networks) {
    std::vector<std::string> texts;
    texts.reserve(networks.size());
    for (const Network& network : networks) texts.push_back(network.text());
    return texts;
}

/// `refusal` is a rule without its condition.
void write_access(Text& text, const Options& options, std::string_view refusal) {
    write_list(text, "acl scrimp_denied src", network_texts(options.deny));
    write_list(text, "acl scrimp_allowed src", network_texts(options.allow));
    if (!options.deny.empty()) rule(text, fmt::format("{} if scrimp_denied", refusal));
    if (options.allow.empty() || needs_either(options)) return;
    rule(text, fmt::format("{} unless scrimp_allowed", refusal));
}

/// Hosts that are redirected to the same name with or without `www.`. The application must have
/// both names explicitly: a name that only its wildcard matches may belong to another application.
std::vector<std::string> sent_away(const std::vector<service::Domain>& domains, service::Www www) {
    constexpr std::string_view prefix = "www.";
    const auto is_named = [&domains](const std::string& host) {
        return std::ranges::any_of(domains,
                                   [&host](const auto& domain) { return domain.text() == host; });
    };
    std::set<std::string> hosts;
    for (const auto& domain : domains) {
        const std::string& host = domain.text();
        if (host.starts_with('*')) continue;
        const std::string bare = host.starts_with(prefix) ? host.substr(prefix.size()) : host;
        const std::string full = std::string(prefix) + bare;
        if (!is_named(bare) || !is_named(full)) continue;
        hosts.insert(www == service::Www::Add ? bare : full);
    }
    return {hosts.begin(), hosts.end()};
}

void write_www_redirect(Text& text, const service::Application& application, bool tls,
                        std::string_view port) {
    const std::optional<service::Www>& www = application.options->www;
    if (!www) return;
    const auto hosts = sent_away(application.domains, *www);
    if (hosts.empty()) return;
    write_list(text, "acl scrimp_namesake var(txn.scrimp_host) -m str", hosts);
    rule(text,
         fmt::format("http-request redirect code 301 location {}://{}{}%[pathq] if scrimp_namesake",
                     tls ? "https" : "http",
                     *www == service::Www::Add ? "www.%[var(txn.scrimp_host)]"
                                               : "%[var(txn.scrimp_host),regsub(^www[.],)]",
                     port));
}

/// Must follow all guards, because a redirect's target may be a secret. So a preflight request that
/// has skipped the login goes to the application.
void write_path_redirects(Text& text, const Options& options) {
    for (const auto& redirect : options.redirects) {
        rule(text,
             fmt::format(
                 "http-request redirect code {} location {}{} if {{ path,url_dec -m str {} }}{}",
                 redirect.status, haproxy_literal(redirect.to),
                 has_own_query(redirect) ? further_query : query_with_mark,
                 haproxy_quoted(redirect.from),
                 forwards_preflights(options) ? " !METH_OPTIONS" : ""));
    }
}

void write_slash_redirects(Text& text, const Options& options) {
    for (const std::string& path : options.paths) {
        if (!adds_slash(options, path)) continue;
        rule(text,
             fmt::format("http-request redirect code 302 location {}/{} if {{ pathq -m reg {} "
                         "}} {{ method GET HEAD }} {{ req.fhdr(Accept) -m sub {} }}",
                         path, query_with_mark, haproxy_quoted(bare_prefix_pattern(options, path)),
                         page_type));
    }
}

/// A leaky bucket, as in nginx: HAProxy's own rates are estimates, which refuse clients below the
/// limit. The table has the last 32 bits of the time at which a client's bucket is empty.
void write_rate_limit(Text& text, const service::RateLimit& limit) {
    using namespace std::chrono_literals;
    const bool is_short = limit.period * limit.burst / limit.requests <= 30min;
    const Duration tick = is_short ? Duration(1us) : Duration(1ms);
    const std::int64_t second = 1s / tick;
    const std::int64_t interval = limit.period / limit.requests / tick;
    const std::int64_t admitted = interval * (limit.burst - 1);
    const std::int64_t longest = admitted + interval + second;  // Clocks of threads may differ.
    constexpr std::string_view level = "var(txn.scrimp_level)";
    rule(text, fmt::format("stick-table type ipv6 size {} expire {}ms store gpt0",
                           limited_clients_max, longest * tick / 1ms));
    // An IPv6 /64 is one client. Addresses in ::/8 embed IPv4 addresses (mapped and NAT64).
    rule(text, "http-request track-sc1 src if { src ::/8 }");
    rule(text, "http-request track-sc1 src,ipmask(32,64) unless { src ::/8 }");
    rule(text,
         fmt::format("http-request set-var(txn.scrimp_now) date(0,{})", is_short ? "us" : "ms"));
    rule(text,
         "http-request set-var(txn.scrimp_level) "
         "sc1_get_gpt0,sub(txn.scrimp_now),and(4294967295)");
    rule(text, fmt::format("http-request set-var(txn.scrimp_level) int(0) if {{ {} -m int gt {} }} "
                           "|| {{ sc1_get_gpt0 eq 0 }}",
                           level, longest));
    rule(text, fmt::format("http-request return status 429 content-type text/plain string "
                           "'Too Many Requests' hdr Retry-After %[{0},add({1}),div({2})] if "
                           "{{ {0} -m int gt {3} }}",
                           level, second - 1 - admitted, second, admitted));
    rule(text,
         fmt::format("http-request sc-set-gpt0(1) {},add(txn.scrimp_now),add({}),and(4294967295)",
                     level, interval));
}

void write_headers(Text& text, std::string_view of, std::span<const service::Header> headers) {
    for (const auto& header : headers) {
        if (header.value.empty()) {
            rule(text, fmt::format("{} del-header {}", of, header.name));
        } else {
            rule(text, fmt::format("{} set-header {} {}", of, header.name,
                                   haproxy_literal(header.value)));
        }
    }
}

void remove_lifetimes_from_errors(Text& text, const Options& options) {
    const ResponseHeaders headers = response_headers_of(options);
    for (const service::Header& header : headers.lifetimes)
        rule(text, fmt::format("http-response del-header {} if {{ status ge 400 }}", header.name));
    if (headers.marks_errors)
        rule(text, "http-response set-header Cache-Control no-store if { status ge 400 }");
}

/// These rules also apply to HAProxy's own responses, such as a redirect behind the guard.
void write_private_caching(Text& text) {
    rule(text,
         fmt::format(R"(http-after-response replace-header Cache-Control '(?i){}' '\1private\2')",
                     public_pattern));
    rule(
        text,
        fmt::format(
            R"(http-after-response replace-header Cache-Control '(?i)^(?!.*{})(.+)' 'private, \1')",
            private_pattern));
    rule(text,
         "http-after-response set-header Cache-Control private unless { res.fhdr(Cache-Control) -m "
         "reg . }");
}

/// OPTIONS with an origin and the method that is asked for.
constexpr std::string_view is_preflight =
    "{ method OPTIONS } { req.hdr(Origin) -m reg . } "
    "{ req.hdr(Access-Control-Request-Method) -m reg . }";

void write_cors(Text& text, const Options& options) {
    if (options.cors_origins.empty()) return;
    if (mirrors_origin(options) && allows_any_origin(options)) {
        rule(text, fmt::format("http-after-response set-header {} *", allowed_origin_header));
    } else if (mirrors_origin(options)) {
        set_variable(text, "origin",
                     fmt::format("req.fhdr(Origin) if {{ req.fhdr(Origin) -m reg {} }}",
                                 haproxy_quoted(origins_pattern(options))));
        rule(text, fmt::format("http-after-response del-header {}", allowed_origin_header));
        rule(text, fmt::format("http-after-response add-header {} %[var(txn.scrimp_origin)] if {{ "
                               "var(txn.scrimp_origin) -m found }}",
                               allowed_origin_header));
        rule(text, "http-after-response add-header Vary Origin");
    }
    std::string headers;
    for (const auto& [name, value] : preflight_headers(options))
        headers += fmt::format(" hdr {} {}", name, haproxy_literal(value));
    rule(text, fmt::format("http-request return status 200{} if {}", headers, is_preflight));
}

bool is_unwanted(const Options& options, const DefaultHeader& header) {
    const service::Header* const said = find_header(options.response_headers, header.name);
    return (said != nullptr && said->value.empty()) || !asks_for(options, header);
}

/// Matches the headers that only the balancer may set, and those for one connection only.
std::string pattern_of_claims(const RenderOptions& options) {
    std::string pattern;
    const auto add = [&pattern](std::string_view name, std::string_view end) {
        pattern.append(pattern.empty() ? "^(" : "|")
            .append(haproxy_header_pattern(name))
            .append(end);
    };
    add(removed_beginning, ".*");
    for (const std::string_view name : set_headers) add(name, "");
    for (const std::string_view name : removed_headers) add(name, "");
    for (const std::string_view name : connection_headers) add(name, "");
    for (const auto& [id, names, senders] : asserted_headers(options)) {
        // If the header itself may stay, only its look-alikes match.
        for (const std::string& name : names)
            add(name, senders.empty() ? "" : fmt::format("(?<!{})", name));
    }
    return pattern + ")$";
}

void write_asserted_removal(Text& text, const RenderOptions& options) {
    for (const auto& [id, names, senders] : asserted_headers(options)) {
        if (senders.empty()) continue;
        write_list(text, fmt::format("acl scrimp_asserts_{} src", id), network_texts(senders));
        rule(text, fmt::format("http-request del-header '^({})$' -m reg unless scrimp_asserts_{}",
                               fmt::join(names, "|"), id));
    }
}

/// Makes the client's address the source of the request.
void write_client_address_rules(Text& text) {
    // HAProxy does not split at commas behind a quote, so a client could hide what proxies append.
    rule(text, R"(http-request replace-header X-Forwarded-For '^.*"(.*)$' 'unknown\1')");
    rule(text, R"(http-request replace-value X-Forwarded-For '^\[(.*:.*)\]:[0-9]+$' '\1')");
    const std::string searching = fmt::format("scrimp_trusted !{{ src {} }}", unknown_client);
    for (int i = 1; i <= trusted_in_a_row; ++i) {
        const std::string address = fmt::format("req.hdr_ip(X-Forwarded-For,-{})", i);
        rule(text,
             fmt::format("http-request set-src ipv4({}) if {} {{ req.hdr(X-Forwarded-For,-{}) "
                         "-m found }} !{{ {} -m found }}",
                         unknown_client, searching, i, address));
        rule(text, fmt::format("http-request set-src {} if {}", address, searching));
    }
}

void write_trust_rules(Text& text, const std::vector<Network>& trusted, bool tls) {
    write_list(text, "acl scrimp_trusted src", network_texts(trusted));
    rule(text, "http-request set-var(txn.scrimp_believed) bool(true) if scrimp_trusted");
    constexpr std::string_view believed = "{ var(txn.scrimp_believed) -m bool }";
    write_client_address_rules(text);
    rule(text, fmt::format("http-request set-var(txn.scrimp_scheme) str({}) if {} {{ "
                           "req.fhdr(X-Forwarded-Proto) -m reg -i ^{}($|[,[:space:]]) }}",
                           tls ? "http" : "https", believed, tls ? "http" : "https"));
    if (!tls) {
        rule(text,
             "http-request set-var(txn.scrimp_secured) bool(true) if { "
             "var(txn.scrimp_scheme) -m found }");
    }
    // Cloudflare, which sends CF-Ray, passes on a visitor's own X-Forwarded-Host.
    rule(text, fmt::format("http-request set-var(txn.scrimp_asked_host) "
                           "req.fhdr(X-Forwarded-Host) if {} {{ req.fhdr(X-Forwarded-Host) -m reg "
                           "'^[A-Za-z0-9._:-]+$' }} !{{ req.fhdr(CF-Ray) -m found }}",
                           believed));
}

/// `trusts`: txn.scrimp_scheme is set if a trusted proxy names the other scheme.
void write_forwarded_port(Text& text, bool trusts, bool tls) {
    constexpr std::string_view is_missing = "{ var(txn.scrimp_asked_port) -m int eq 0 }";
    set_variable(text, "asked_port", "req.hdr(X-Forwarded-Host),port_only");
    if (trusts) {
        set_variable(text, "asked_port",
                     fmt::format("int({}) if {} {{ var(txn.scrimp_scheme) -m found }}",
                                 tls ? 80 : 443, is_missing));
    }
    set_variable(text, "asked_port", fmt::format("int({}) if {}", tls ? 443 : 80, is_missing));
    rule(text, "http-request add-header X-Forwarded-Port %[var(txn.scrimp_asked_port)]");
}

/// A WebDAV server without TLS takes a Destination with `https` for another server's. Backends with
/// TLS restore it from txn.scrimp_destination.
void write_destination(Text& text) {
    set_variable(text, "moved", "req.fhdr(Destination),field(3,/),regsub(:443$,)");
    set_variable(text, "destination",
                 "req.fhdr(Destination) if { var(txn.scrimp_moved) -m found }");
    rule(text,
         "http-request replace-header Destination ^https://([^/]+?)(?::443)?(/.*) http://\\1\\2 if "
         "{ var(txn.scrimp_moved) -m found } "
         "{ req.hdr(host),regsub(:443$,),strcmp(txn.scrimp_moved) eq 0 }");
}

/// See proxy/generator/etags.h. Status 304 must repeat the tag that the client has.
void write_etag_marks(Text& text) {
    set_variable(
        text, "marked",
        fmt::format("bool(true) if {{ req.fhdr(If-None-Match) -m sub -- {} }}", etag_mark));
    for (const char* header : {"If-Match", "If-None-Match"}) {
        rule(text, fmt::format(R"(http-request replace-value {} '^(?:W/)?("[^"]*){}"$' '\1"')",
                               header, etag_mark));
    }
    rule(text,
         fmt::format(R"re(http-response replace-header ETag '^("[^"]*)"$' 'W/\1{}"' if )re"
                     "{{ res.comp }} || {{ status 304 }} {{ var(txn.scrimp_marked) -m found }}",
                     etag_mark));
}

/// Removes scheme and host from the redirects of a backend to `host`, which may have variables. An
/// IPv6 address has no brackets there. `condition` is empty or begins with a space.
void write_relative_redirects(Text& text, std::string_view host, std::string_view condition = "") {
    rule(text, fmt::format("http-response set-var-fmt(txn.scrimp_own) {}/ if "
                           "{{ res.hdr(Location) -m found }}{}",
                           host, condition));
    rule(text,
         "http-response replace-header Location ^https?://[^/]+(/.*)$ \\1 if "
         "{ var(txn.scrimp_own) -m found } { res.hdr(Location),regsub(^https?://,),regsub(/.*,/),"
         "regsub([^a-zA-Z0-9.:/_-],,g),strcmp(txn.scrimp_own) eq 0 }");
}

/// Of an application to its own port or address, which clients may not reach.
void write_own_redirects(Text& text) {
    write_relative_redirects(text, "%[var(txn.scrimp_host)]:%[bc_dst_port]");
    write_relative_redirects(text, "%[bc_dst]:%[bc_dst_port]");
    write_relative_redirects(text, "%[bc_dst]", " { bc_dst_port -m int 80 443 }");
}

/// The handshake's name has decided which authorities were asked for.
void write_client_check(Text& text) {
    rule(text, "http-request return status 403 unless { ssl_fc }");
    rule(text,
         "http-request return status 421 unless { ssl_fc_sni,lower,strcmp(txn.scrimp_host) eq 0 }");
    rule(text, "http-request deny deny_status 403 unless { ssl_c_used } { ssl_c_verify 0 }");
    rule(text, fmt::format("http-request set-header {} %[ssl_c_s_dn(,0,rfc2253)]", subject_header));
}

/// The backend was chosen by the decoded path, which may spell the prefix otherwise.
void write_stripping(Text& text, const Options& options) {
    constexpr std::string_view is_open = "!{ var(txn.scrimp_prefix) -m found }";
    set_variable(text, "site", "req.hdr(host)");
    write_relative_redirects(text, "%[var(txn.scrimp_site)]");
    write_own_redirects(text);
    std::set<std::string_view, std::greater<>> prefixes;  // Each before its own beginnings.
    for (const std::string& path : options.paths) prefixes.insert(stripped_prefix(options, path));
    for (const std::string_view prefix : prefixes) {
        if (prefix.empty()) return;
        const std::string pattern = haproxy_quoted(stripping_pattern(options, prefix));
        const std::string is_it = fmt::format("{{ var(txn.scrimp_prefix) -m str {} }}", prefix);
        set_variable(text, "prefix",
                     fmt::format("str({}) if {} {{ pathq -m reg {} }}", prefix, is_open, pattern));
        rule(text, fmt::format("http-request replace-pathq {} /\\1 if {}", pattern, is_it));
        rule(text,
             fmt::format("http-request set-header {} {} if {}", prefix_header, prefix, is_it));
        rule(text, fmt::format("http-response replace-header Location {} {}\\1\\2 if {}",
                               haproxy_quoted(prefixing_pattern(prefix)), prefix, is_it));
        rule(text, fmt::format(R"(http-response replace-header Set-Cookie {} \1{}\2\3\4 if {})",
                               haproxy_quoted(set_cookie_pattern(prefix)), prefix, is_it));
    }
    rule(text, fmt::format("http-request deny deny_status 400 if {}", is_open));
}

}  // namespace

void write_haproxy_request_headers(Text& text, const RenderOptions& options, bool tls) {
    const std::vector<Network>& trusted = options.trusted_proxies;
    rule(text, "http-request deny deny_status 400 if !{ req.hdr(host) -m found }");
    write_asserted_removal(text, options);  // The next rules replace the connection's address.
    if (!trusted.empty()) write_trust_rules(text, trusted, tls);
    rule(text, fmt::format("http-request del-header {} -m reg",
                           haproxy_quoted(pattern_of_claims(options))));
    rule(text, "http-request add-header X-Real-IP %[src]");
    rule(text, "http-request add-header X-Forwarded-For %[src]");
    rule(text, fmt::format("http-request add-header X-Forwarded-Proto {}", tls ? "https" : "http"));
    rule(text, "http-request add-header X-Forwarded-Host %[req.hdr(host)]");
    rule(text, "http-request add-header X-Request-ID %[uuid()]");
    if (!trusted.empty()) {
        for (const auto& [name, variable] : {std::pair("Proto", "txn.scrimp_scheme"),
                                             std::pair("Host", "txn.scrimp_asked_host")}) {
            rule(text,
                 fmt::format("http-request set-header X-Forwarded-{} %[var({})] if {{ var({}) "
                             "-m found }}",
                             name, variable, variable));
        }
    }
    write_forwarded_port(text, !trusted.empty(), tls);
    write_destination(text);
    write_etag_marks(text);
    // Headers for one connection end here. A client could name ours in Connection, and the next
    // proxy would remove them. Requests over an h2c connection to a backend would bypass all rules.
    rule(text, "http-request del-header Upgrade if { req.hdr(Upgrade) -i -m sub h2c }");
    rule(text, "http-request del-header Connection");
    rule(text, "http-request set-header Connection upgrade if { req.hdr(Upgrade) -m found }");
    rule(text, "http-request del-header TE if !{ req.hdr(TE) -i -m str trailers }");
    write_own_redirects(text);
    // A backend may also redirect to our port without TLS.
    write_relative_redirects(text, "%[var(txn.scrimp_host)]:%[dst_port]");
    rule(text, "http-response del-header Connection if !{ status 101 }");
    rule(text, "http-response del-header Upgrade if !{ status 101 }");
}

void write_haproxy_rule(Text& text, std::string_view words) {
    text.line(fmt::format("    {}", words));
}

void write_haproxy_variable(Text& text, std::string_view name, std::string_view words) {
    text.line(fmt::format("    http-request set-var(txn.scrimp_{}) {}", name, words));
}

std::string haproxy_header_pattern(std::string_view name) {
    std::string pattern = lower(name);  // As HAProxy has names.
    replace_all(pattern, "-", "[^a-z0-9]");
    return pattern;
}

std::string haproxy_quoted(std::string_view text) {
    std::string quoted = "'";
    for (const char c : text) {
        if (c == '\'') {
            quoted += "'\\''";
        } else {
            quoted += c;
        }
    }
    return quoted + "'";
}

void write_haproxy_default_headers(Text& text, bool tls, bool but_for_own) {
    const std::string also =
        but_for_own ? fmt::format(" !{{ {} -m found }}", haproxy_own_headers) : std::string();
    for (const auto& header : default_headers) {
        if (tls || !header.hsts) add_if_missing(text, header, also);
    }
}

void write_haproxy_without_hsts(Text& text, std::span<const service::Domain> domains) {
    if (domains.empty()) return;
    std::vector<std::string> names;
    std::vector<std::string> endings;
    for (const service::Domain& domain : domains) {
        const bool is_wildcard = domain.text().starts_with('*');
        (is_wildcard ? endings : names).push_back(domain.text().substr(is_wildcard ? 1 : 0));
    }
    write_list(text, "acl scrimp_plain var(txn.scrimp_host) -m str", names);
    write_list(text, "acl scrimp_plain var(txn.scrimp_host) -m end", endings);
    rule(text, "http-request set-var(txn.scrimp_no_hsts) bool(true) if scrimp_plain");
}

bool haproxy_has_own_headers(const service::Application& application) {
    return std::ranges::any_of(default_headers, [&](const DefaultHeader& header) {
        return is_unwanted(*application.options, header);
    });
}

void write_haproxy_rules(Text& text, const HaproxyBackend& backend) {
    const service::Application& application = backend.route.application;
    const Options& options = *application.options;
    const bool tls = backend.tls;
    if (backend.is_login_service) rule(text, haproxy_login_exemption);
    if (!options.client_ca.empty()) write_client_check(text);
    write_cors(text, options);
    write_access(text, options, "http-request deny deny_status 403");
    write_www_redirect(text, application, tls, backend.port_in_url);
    write_slash_redirects(text, options);
    if (options.rate_limit) write_rate_limit(text, *options.rate_limit);
    const std::string exempt =
        fmt::format("{}{}", forwards_preflights(options) ? fmt::format(" || {}", is_preflight) : "",
                    needs_either(options) ? " || scrimp_allowed" : "");
    if (!options.basic_auth.empty()) write_haproxy_password_check(text, backend, exempt);
    if (const auto& login = options.forward_auth) {
        write_haproxy_login_hold(text, backend, exempt + haproxy_open_paths(*login));
        write_haproxy_login(text, options, backend.login_socket, exempt);
    }
    write_path_redirects(text, options);
    write_haproxy_removal(text, foreign_identity_headers(backend.route));
    if (!options.host_header.empty()) write_relative_redirects(text, options.host_header);
    for (const std::string& path : service::paths_of(application)) {
        if (const auto exact = exact_redirect_pattern(options, path)) {
            write_haproxy_redirect(text,
                                   haproxy_quoted(options.redirect_to).append(query_with_mark),
                                   fmt::format(" {{ pathq -m reg {} }}", haproxy_quoted(*exact)));
        }
    }
    if (options.strip_prefix == true) write_stripping(text, options);
    if (!options.redirect_to.empty())
        write_haproxy_redirect(text, haproxy_quoted(redirect_base(options)) + "%[pathq]", "");
    if (!options.host_header.empty())
        rule(text, "http-request set-header Host " + options.host_header);
    write_haproxy_body_limit(text, options);
    write_haproxy_hold(text, backend);
    if (speaks_tls(application.protocol)) {
        rule(text,
             "http-request set-header Destination %[var(txn.scrimp_destination)] if "
             "{ var(txn.scrimp_destination) -m found }");
    }
    write_headers(text, "http-request", options.request_headers);
    write_headers(text, "http-response", private_response_headers(options));
    if (has_guard(options)) write_private_caching(text);
    remove_lifetimes_from_errors(text, options);
    if (!haproxy_has_own_headers(application)) return;
    rule(text, "http-request set-var(txn.scrimp_own_headers) bool(true)");
    for (const auto& header : default_headers) {
        if ((tls || !header.hsts) && !is_unwanted(options, header))
            add_if_missing(text, header, "");
    }
}

void write_haproxy_redirect(Text& text, std::string_view url, std::string_view condition) {
    // After a 301 clients repeat a POST as a GET, without its body.
    rule(text, fmt::format("http-request redirect code 301 location {} if{} {{ method GET HEAD }}",
                           url, condition));
    rule(text, fmt::format("http-request redirect code 308 location {}{}{}", url,
                           condition.empty() ? "" : " if", condition));
}

void write_haproxy_stream_rules(Text& text, const Options& options) {
    write_access(text, options, "tcp-request content reject");
}

}  // namespace scrimp::proxy
