// The file is Caddy's complete configuration, although the admin API could set a part of it. A part
// is only in memory, so it would be lost when Caddy restarts, and two writers of one configuration
// would have to coordinate. Operators with other sites run them in a second Caddy, or announce
// them.
//
// Caddy loads a configuration completely or, if any part of it cannot start, keeps the previous
// one. The new configuration takes over a port together with its waiting connections. Requests in
// progress finish in the old one.
//
// Caddy tries a server's routes one by one. So on a port with many routes they are grouped: each
// group has a matcher for all names of its routes, which Caddy searches by bisection. Exact names
// come first, then wildcards, the longest first. For the same name the longest path comes first.
//
// No request that can be repeated is lost when a backend fails: it is retried on another one. GET
// and HEAD are repeated once, since they have no body; Caddy 2.6 does not keep
// bodies for a second attempt. Other requests are retried only if no connection was made. Gossip
// removes failed backends. Caddy's own ejection only protects requests in the seconds before that.
// Cost: linear in the table.
//
// flush_interval is not set: with -1, each load ends all requests in progress (Caddy's pull request
// 5663). Event streams and gRPC are forwarded without delay anyway.
//
// Trusted proxies in front of this one may end TLS themselves and come to http_port. So with them
// one server has both ports, and chooses the routes by the scheme that the client used.
//
// Not supported on purpose: what proxy/nginx/nginx.cc leaves out.
#include "proxy/caddy/caddy.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "proxy/caddy/handlers.h"
#include "proxy/caddy/last_resort.h"
#include "proxy/caddy/logs.h"
#include "proxy/caddy/route.h"
#include "proxy/caddy/route_list.h"
#include "proxy/caddy/tls.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/login.h"
#include "proxy/generator/names.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/generator/secrets.h"
#include "service/table/login_services.h"
#include "service/table/places.h"
#include "text/json_writer.h"

namespace scrimp::proxy {
namespace {

/// Begins every rendered text. The @id of a route begins with "scrimp_", so it cannot be the same.
constexpr std::string_view caddy_head = "{\n  \"@id\": \"scrimp-generation-";

/// Number of routes in a group. Comparing names is cheap, compared with trying routes.
constexpr std::size_t group_size = 128;

/// The last Caddy that lets clients pause for as long as they like. Later ones allow a minute.
constexpr std::uint32_t caddy_without_idle_timeouts = 2'011'004;
/// This equals nginx's limit. Newer versions of Caddy default to 16 kB.
constexpr int head_bytes_max = 128 * 1024;

class CaddyRenderer {
  public:
    CaddyRenderer(const service::RoutingTable& table, const RenderOptions& options,
                  std::string tls_app)
        : table_(table),
          options_(options),
          tls_app_(std::move(tls_app)),
          logins_(table.routes),
          plain_ports_(service::plain_ports(table, options.http_port)),
          index_(table, options.http_port),
          routes_by_port_(caddy_route_lists(index_)),
          plain_domains_(plain_domains(table, index_.closed(), options.http_port)) {
        routes_by_port_[options_.https_port];  // Needed even without applications on this port.
        for (const auto& [key, host] : index_.hosts()) {
            if (!host.rules().empty())
                domains_[static_cast<std::uint16_t>(key.first)].push_back(host.domain());
        }
        for (service::Domain& name : names_away(table_, options_)) {
            domains_[options_.https_port].push_back(std::move(name));
        }
    }

    [[nodiscard]] Rendered render() {
        json_.reserve(8192 + 3072 * table_.routes.size());  // The usual size.
        json_.begin_object();
        json_.raw_field("@id", fmt::format("\"scrimp-generation-{}\"", zero_generation));
        generation_at_.push_back(caddy_head.size());
        json_.raw_field("admin", fmt::format(R"({{"listen": {}, "config": {{"persist": false}}}})",
                                             json_string(admin_address())));
        write_caddy_logs(json_, options_);
        json_.begin_object("apps");
        if (table_.has_closed_guards) json_.field("@id", closed_guards_mark);
        json_.raw_field("tls", tls_app_);
        json_.begin_object("http");
        json_.raw_field("grace_period", caddy_grace_period);
        // Caddy uses no TLS on this port, whatever else its server listens on.
        if (has_both_ports(options_.https_port)) {
            json_.raw_field("http_port", std::to_string(options_.http_port));
        }
        json_.begin_object("servers");
        if (options_.http_port != 0 && !has_both_ports(options_.https_port)) {
            server(options_.http_port);
        }
        for (const auto& [port, entries] : routes_by_port_) {
            if (port != options_.http_port) server(port);
        }
        json_.end_object();
        json_.end_object();
        json_.end_object();
        json_.end_object();
        return name_generation(std::move(json_).take(), generation_at_);
    }

  private:
    /// Whether the server of this port also has http_port.
    [[nodiscard]] bool has_both_ports(std::uint16_t port) const {
        return port == options_.https_port && options_.http_port != 0 &&
               !options_.trusted_proxies.empty();
    }

    [[nodiscard]] bool serves_http3(std::uint16_t port) const {
        return options_.http3 && port == options_.https_port;
    }

    /// The routes of the server that has this port.
    [[nodiscard]] Routes routes_at(std::uint16_t port) const {
        Routes found;
        for (const service::Route& route : table_.routes) {
            const std::uint16_t its_port = route.application.listen_port;
            const bool is_here =
                its_port == port || (has_both_ports(port) && its_port == options_.http_port);
            if (is_here) found.push_back(&route);
        }
        return found;
    }

    void server(std::uint16_t port) {
        const bool plain = plain_ports_.contains(port);
        const bool is_http_port = port == options_.http_port;
        json_.begin_object(fmt::format("scrimp_{}", port));
        json_.raw_field("listen", has_both_ports(port)
                                      ? fmt::format("[\":{}\", \":{}\"]", port, options_.http_port)
                                      : fmt::format("[\":{}\"]", port));
        json_.raw_field("automatic_https", R"({"disable": true})");
        json_.raw_field("protocols", plain                ? R"(["h1"])"
                                     : serves_http3(port) ? R"(["h1", "h2", "h3"])"
                                                          : R"(["h1", "h2"])");
        json_.raw_field("read_header_timeout", fmt::format("\"{}s\"", head_timeout.count()));
        json_.raw_field("idle_timeout", fmt::format("\"{}s\"", between_requests.count()));
        json_.field("max_header_bytes", head_bytes_max);
        if (options_.proxy_version > caddy_without_idle_timeouts) {
            for (const char* const key : {"read_idle_timeout", "write_idle_timeout"}) {
                json_.raw_field(key, fmt::format("\"{}h\"", long_pause.count()));
            }
        }
        write_caddy_traffic(json_, options_, routes_at(port));
        write_caddy_trust(json_, options_);
        if (!plain) {
            ClientAuthorities authorities;
            for (const service::Route* const route : routes_at(port)) {
                const std::string& pem = route->application.options->client_ca;
                if (pem.empty()) continue;
                for (const auto& domain : route->application.domains) authorities[domain] = pem;
            }
            json_.raw_field("tls_connection_policies",
                            caddy_tls_policies(options_, domains_[port], authorities));
            // Caddy would refuse the reuse of connections for all sites. The handlers do for these.
            if (!authorities.empty()) json_.field("strict_sni_host", false);
            // Redirects requests without TLS. On http_port it would redirect all.
            if (!has_both_ports(port)) {
                json_.raw_field("listener_wrappers",
                                R"([{"wrapper": "http_redirect"}, {"wrapper": "tls"}])");
            }
        }
        json_.begin_list("routes");
        json_.raw(caddy_refusal_of_http_2());
        // Caddy itself offers the port that it listens on.
        if (serves_http3(port) && public_port(options_) != port) {
            json_.raw(fmt::format(
                R"({{"handle": [{{"handler": "headers", "response": {{"set": {{"Alt-Svc": )"
                R"([{}]}}}}}}]}})",
                json_string(offer_of_http3(options_))));
        }
        write_caddy_request(json_, options_);
        if (!plain && !plain_domains_.empty()) json_.raw(caddy_without_hsts(plain_domains_));
        // A CDN in front may redirect the authority to https_port.
        if (!options_.challenge_socket.empty() && (is_http_port || port == options_.https_port))
            challenges();
        if (is_http_port) builtin_routes();
        if (has_both_ports(port)) {
            subroute(R"({"protocol": "http"})", [this] { builtin_routes(); });
            subroute(caddy_unsecured(options_), [this] { applications(options_.http_port); });
        }
        applications(port);
        json_.end_list();
        json_.raw_field(
            "errors",
            fmt::format(
                R"({{"routes": [{{"match": [{{"vars": {{"{{http.error.status_code}}": )"
                R"(["502", "503", "504"]}}}}, {}], "handle": [{}]}}, {{"match": [{{"vars": )"
                R"({{"{{http.error.status_code}}": ["413"]}}}}], "handle": [{}]}}]}})",
                caddy_quoted_failure, error_pages(port), caddy_too_large));
        json_.end_object();
    }

    /// Handlers with the error page of a request's application.
    [[nodiscard]] std::string error_pages(std::uint16_t port) const {
        std::string for_all = caddy_failure_page(options_.error_page);
        std::set<std::string_view> pages;
        for (const service::Route* const route : routes_at(port)) {
            pages.insert(route->application.options->error_page);
        }
        pages.erase("");
        if (pages.empty()) return for_all;
        std::string routes;
        for (const std::string_view page : pages) {
            routes += fmt::format(
                R"({{"match": [{{"vars": {{"{}": ["{}"]}}}}], "handle": [{}], "terminal": true}}, )",
                caddy_page_variable, error_page_key(page), caddy_failure_page(page));
        }
        return fmt::format(R"({{"handler": "subroute", "routes": [{}{{"handle": [{}]}}]}})", routes,
                           for_all);
    }

    /// Writes a route with routes of its own for requests that match.
    template <class Write>
    void subroute(std::string_view match, Write write) {
        json_.begin_object();
        json_.raw_field("match", fmt::format("[{}]", match));
        json_.begin_list("handle");
        json_.begin_object();
        json_.field("handler", "subroute");
        json_.begin_list("routes");
        write();
        json_.end_list();
        json_.end_object();
        json_.end_list();
        json_.end_object();
    }

    /// Writes the routes that http_port always has.
    void builtin_routes() {
        generation();
        if (!options_.identity.empty()) identity();
    }

    /// Requests without an application get a redirect to HTTPS, or the 503 page.
    void applications(std::uint16_t port) {
        const bool redirects = port == options_.http_port;
        if (const auto found = routes_by_port_.find(port); found != routes_by_port_.end()) {
            routes(found->second, redirects);
        }
        json_.raw(fmt::format(R"({{"handle": [{}], "terminal": true}})",
                              redirects ? to_https() : caddy_page(options_.error_page)));
    }

    void identity() {
        json_.raw(fmt::format(R"({{"match": [{{"path": ["{}"]}}], "handle": [{{"handler": "vars", )"
                              R"("skip_log": true, "log_skip": true}}, {{"handler": )"
                              R"("static_response", "body": "{}"}}], "terminal": true}})",
                              identity_path, options_.identity));
    }

    /// Serves the generation whatever domains the applications claim, and logs none of these
    /// requests. Caddy 2.8 has renamed the variable for that.
    void generation() {
        const std::string_view asked = generation_path;
        const std::string lead =
            fmt::format(R"({{"match": [{{"path": ["{}"], "remote_ip": {{"ranges": ["127.0.0.0/8", )"
                        R"("::1/128"]}}}}], "handle": [{{"handler": "vars", "skip_log": true, )"
                        R"("log_skip": true}}, {{"handler": "static_response", "headers": )"
                        R"({{"Content-Type": ["text/plain"]}}, "body": ")",
                        asked);
        json_.raw(lead + std::string(zero_generation) + R"(\n"}], "terminal": true})");
        constexpr std::string_view rest = R"(\n"}], "terminal": true})";
        generation_at_.push_back(json_.size() - rest.size() - generation_digits);
        json_.raw(fmt::format(R"({{"match": [{{"path": ["{}"]}}], "handle": [{{"handler": )"
                              R"("static_response", "status_code": 404}}], "terminal": true}})",
                              asked));
    }

    /// The daemon answers for all domains, whichever node requested the certificate. Challenges
    /// that it does not know continue with the next route.
    void challenges() {
        // The daemon detects a redirect loop by this header.
        const std::string_view scheme = caddy_request(options_).scheme;
        json_.raw(
            fmt::format(R"({{"match": [{{"method": ["GET"], "path": ["{}*"]}}], "handle": )"
                        R"([{{"handler": "reverse_proxy", "upstreams": [{{"dial": {}}}], )"
                        R"("headers": {{"request": {{"set": {{"X-Forwarded-Proto": ["{}"]}}}}}}, )"
                        R"("handle_response": [{{"match": {{"status_code": [4, 5]}}, )"
                        R"("routes": [{{"handle": [{{"handler": "vars"}}]}}]}}]}}]}})",
                        challenge_path, json_string("unix/" + options_.challenge_socket),
                        scheme.empty() ? "{http.request.scheme}" : scheme));
    }

    [[nodiscard]] std::string admin_address() const {
        const std::string& given = options_.runtime_socket;
        return given.empty() ? "localhost:2019" : given.starts_with('/') ? "unix/" + given : given;
    }

    [[nodiscard]] std::string to_https() const {
        return caddy::instead(R"({"vars": {"{http.request.host}": [""]}})",
                              caddy::answer_with(400)) +
               ", " +
               caddy::redirect_for_good(
                   fmt::format("https://{{http.request.host}}{}{{http.request.uri}}",
                               port_in_url(options_, options_.https_port)));
    }

    /// If `redirects` is set, requests that match no route are redirected to HTTPS.
    void routes(const std::vector<CaddyRoute>& entries, bool redirects) {
        const auto first_wildcard = std::ranges::find_if(
            entries, [](const CaddyRoute& entry) { return !entry.suffix.empty(); });
        const std::span<const CaddyRoute> exact(entries.begin(), first_wildcard);
        const std::span<const CaddyRoute> wildcards(first_wildcard, entries.end());
        reject_ambiguous_paths(exact, wildcards);
        for (std::size_t at = 0; at < exact.size(); at += group_size) {
            group(exact.subspan(at, std::min(group_size, exact.size() - at)),
                  exact.size() > group_size);
        }
        unclaimed_paths(exact, redirects);
        for (std::size_t i = 0; i < wildcards.size(); ++i) {
            route(wildcards[i]);
            const bool last =
                i + 1 == wildcards.size() || wildcards[i + 1].suffix != wildcards[i].suffix;
            if (last && wildcards[i].rule->path != "/")
                unserved(matcher(wildcards[i], false), redirects);
        }
    }

    /// Caddy chooses the route of /admin/x/../.. as that of /, but forwards the path unchanged. A
    /// backend that does not normalize paths would then serve what is protected at /admin.
    void reject_ambiguous_paths(std::span<const CaddyRoute> exact,
                                std::span<const CaddyRoute> wildcards) {
        std::set<std::string> names;
        for (const CaddyRoute& entry : exact) {
            if (entry.rule->path != "/") names.insert(entry.hosts.begin(), entry.hosts.end());
        }
        std::set<std::string> divided;
        if (!names.empty()) divided.insert(host_matchers(names));
        for (const CaddyRoute& entry : wildcards) {
            if (entry.rule->path != "/") divided.insert("{" + matcher(entry, false) + "}");
        }
        for (const std::string& match : divided) {
            json_.raw(fmt::format(R"({{"match": [{}], "handle": [{}]}})", match,
                                  caddy_refusal_of_dots()));
        }
    }

    /// With more than a hundred names in a matcher, Caddy matches only names in lower case.
    [[nodiscard]] static std::string host_matchers(const std::set<std::string>& names) {
        constexpr std::size_t names_max = 100;
        const std::vector<std::string> all(names.begin(), names.end());
        std::string matchers;
        for (auto at = all.begin(); at != all.end();) {
            const auto end = at + std::min<std::ptrdiff_t>(names_max, all.end() - at);
            matchers += fmt::format(R"({}{{"host": {}}})", matchers.empty() ? "" : ", ",
                                    json_strings({at, end}));
            at = end;
        }
        return matchers;
    }

    void group(std::span<const CaddyRoute> entries, bool needs_host_matcher) {
        if (needs_host_matcher) {
            std::set<std::string> names;
            for (const CaddyRoute& entry : entries)
                names.insert(entry.hosts.begin(), entry.hosts.end());
            return subroute(host_matchers(names), [&] {
                for (const CaddyRoute& entry : entries) route(entry);
            });
        }
        for (const CaddyRoute& entry : entries) route(entry);
    }

    /// If applications claim only some paths of a name, the other paths must not fall through to a
    /// wildcard.
    void unclaimed_paths(std::span<const CaddyRoute> entries, bool redirects) {
        std::set<std::string> names;
        std::set<std::string> with_root;
        for (const CaddyRoute& entry : entries) {
            (entry.rule->path == "/" ? with_root : names)
                .insert(entry.hosts.begin(), entry.hosts.end());
        }
        for (const auto& name : with_root) names.erase(name);
        if (names.empty()) return;
        unserved(fmt::format(R"("host": {})", json_strings({names.begin(), names.end()})),
                 redirects);
    }

    void unserved(const std::string& match, bool redirects, std::string_view page = {}) {
        if (page.empty()) page = options_.error_page;
        json_.raw(fmt::format(R"({{"match": [{{{}}}], "handle": [{}], "terminal": true}})", match,
                              redirects ? to_https() : caddy_page(page)));
    }

    [[nodiscard]] std::string matcher(const CaddyRoute& entry, bool with_path) const {
        std::string match =
            entry.suffix.empty()
                ? fmt::format(R"("host": {})", json_strings(entry.hosts))
                // The `*` of a host matcher matches one label, ours matches one or more.
                : fmt::format(R"("vars_regexp": {{"{{http.request.host}}": {{"pattern": {}}}}})",
                              json_string("(?i)^.+" + caddy_pattern(entry.suffix) + "$"));
        if (with_path && entry.rule->path != "/") {
            const std::string pattern = (entry.rule->ignores_case ? "(?i)" : "") +
                                        place_pattern(*entry.rule, caddy_pattern);
            match += fmt::format(R"(, "path_regexp": {{"pattern": {}}})", json_string(pattern));
        }
        return match;
    }

    [[nodiscard]] bool shares_limit(const CaddyRoute& entry) const {
        const service::Application& application = entry.rule->route->application;
        if (!application.options->concurrency_limit) return false;
        const auto is_same = [&](const CaddyRoute& other) {
            return !other.rule->is_closed() &&
                   other.rule->route->application.name == application.name;
        };
        std::ptrdiff_t places = 0;
        for (const auto& [port, entries] : routes_by_port_)
            places += std::ranges::count_if(entries, is_same);
        return places > 1;
    }

    void route(const CaddyRoute& entry) {
        if (entry.rule->is_closed())
            return unserved(matcher(entry, true), false, entry.rule->options().error_page);
        const service::Route& target = *entry.rule->route;
        json_.begin_object();
        json_.field("@id", name_of(target));
        json_.raw_field("match", fmt::format("[{{{}}}]", matcher(entry, true)));
        json_.begin_list("handle");
        write_caddy_site(json_, options_, target);
        auto login = own_login_service(target);
        if (const auto named = logins_.of(target)) login = table_.routes[*named];
        write_caddy_handlers(json_,
                             {.route = target,
                              .path = entry.rule->path,
                              .login = login ? &*login : nullptr,
                              .plain = is_plain(target.application, options_.http_port),
                              .has_hsts_for_all = plain_domains_.empty(),
                              .folder = folder_rules(index_, *entry.rule),
                              .shares_limit = shares_limit(entry)},
                             options_);
        json_.end_list();
        json_.field("terminal", true);
        json_.end_object();
    }

    /// Each route has its own @id. Caddy would show only the last of those that share one.
    [[nodiscard]] std::string name_of(const service::Route& route) {
        const std::string name = "scrimp_" + route.application.name.text();
        std::string unique = name;
        for (int n = 2; !names_.insert(unique).second; ++n) unique = fmt::format("{}_{}", name, n);
        return unique;
    }

    const service::RoutingTable& table_;
    const RenderOptions& options_;
    std::string tls_app_;
    service::LoginServices logins_;
    std::set<std::uint16_t> plain_ports_;
    service::RouteIndex index_;
    std::map<std::uint16_t, std::vector<CaddyRoute>> routes_by_port_;
    /// The domains of each port, including those without a backend.
    std::map<std::uint16_t, std::vector<service::Domain>> domains_;
    std::vector<service::Domain> plain_domains_;
    std::set<std::string> names_;  ///< The @id of each route written so far.
    JsonWriter json_{JsonStyle::Indented};
    std::vector<std::size_t> generation_at_;  ///< Positions of the generation in the text.
};

}  // namespace

Result<Rendered> render_caddy(const service::RoutingTable& table, const RenderOptions& options) {
    if (options.https_port == 0) return fail("https-port: caddy needs one, 1 to 65535");
    if (options.http_port == options.https_port) {
        return fail(fmt::format("http-port and https-port are both {}; they must differ",
                                options.http_port));
    }
    std::vector<service::Domain> secured;
    for (const service::Route& route : table.routes) {
        if (is_plain(route.application, options.http_port)) continue;
        const auto& domains = route.application.domains;
        secured.insert(secured.end(), domains.begin(), domains.end());
    }
    for (const auto& place : service::closed_places(table, options.http_port)) {
        if (!is_plain(*place.application, options.http_port)) secured.push_back(*place.domain);
    }
    auto tls_app = caddy_tls_app(options, secured, !has_several_client_cas(table));
    if (!tls_app) return tl::unexpected(tls_app.error());
    return CaddyRenderer(table, options, *std::move(tls_app)).render();
}

std::string generation_in_caddy(std::string_view text) {
    return text.starts_with(caddy_head) ? generation_at(text, caddy_head.size()) : std::string();
}

void hide_caddy_secrets(std::string& line) {
    // Hides each JSON string that begins at the end of `mark`, unless it begins with `computed`.
    const auto hide_strings = [&line](std::string_view mark, std::string_view computed) {
        for (std::size_t at = line.find(mark); at != std::string::npos; at = line.find(mark, at)) {
            at += mark.size();
            if (!computed.empty() && line.compare(at, computed.size(), computed) == 0) continue;
            std::size_t end = at;
            while (end < line.size() && line[end] != '"') end += line[end] == '\\' ? 2U : 1U;
            line.replace(at, end - at, hidden_value);
        }
    };
    hide_strings(R"("password": ")", "");
    const auto has = [&line](std::string_view word) {
        return line.find(word) != std::string::npos;
    };
    if (has(R"("headers")") || has(R"("set")") || has(R"("add")")) hide_strings(R"([")", "{http.");
}

std::string_view caddy_socket_fault(std::string_view socket) {
    return socket.empty() ? "caddy needs it for every change; name a path, or HOST:PORT" : "";
}

}  // namespace scrimp::proxy
