// The file is also its own map. HAProxy finds a key in a map by a tree, so a request costs the same
// with one application as with five thousand; separate rules would be tried one by one. But a map
// must be a file, and two files cannot be replaced atomically, nor kept, pinned and restored as
// one.
//
// The trick is a line such as ` #443/web.example scrimp_web`. In a configuration a `#` after a
// space begins a comment. In a map only a `#` in the first column does, so the line is a key with a
// value. All other lines are keys too, but are never looked up, since all our keys begin with `#`.
// The generation is looked up in the map as well. So if a HAProxy read maps differently, it would
// not confirm the generation, and the last good text would be restored.
//
// Servers are named s1, s2 … after their slots, not after backends: a running HAProxy can change a
// server's address, but not its name (proxy/haproxy/runtime_api.h). In the text the table's
// upstreams have the first slots in their order. The running process may have another order.
//
// server-state-file is not used. All state that we control is in the text, and a state file belongs
// to slots, which may have other backends after a reload. A new backend would inherit the
// maintenance or the address of the previous one (HAProxy's issue 1061).
//
// No request that can be repeated is lost when a backend fails. If a connection is refused, or
// closed without an answer, the request is retried on another server (`redispatch 1`, `retry-on`).
// Methods that can change data are retried only if nothing was sent. Gossip removes failed
// backends: HAProxy makes no health checks, so its servers are up unless we disable them. After a
// reload the old process answers one more request on each idle connection
// (`idle-close-on-response`), so a POST at that moment is not lost either. Cost: linear in the
// table.
//
// Not supported on purpose: what proxy/nginx/nginx.cc leaves out, and ejection by passive checks,
// which HAProxy has only together with active ones.
#include "proxy/haproxy/haproxy.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/generator/concurrency.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/login.h"
#include "proxy/generator/names.h"
#include "proxy/generator/secrets.h"
#include "proxy/haproxy/backend.h"
#include "proxy/haproxy/body_limit.h"
#include "proxy/haproxy/challenges.h"
#include "proxy/haproxy/concurrency.h"
#include "proxy/haproxy/hold.h"
#include "proxy/haproxy/login.h"
#include "proxy/haproxy/logs.h"
#include "proxy/haproxy/passwords.h"
#include "proxy/haproxy/rules.h"
#include "proxy/haproxy/tls.h"
#include "service/table/login_services.h"

namespace scrimp::proxy {
namespace {

/// Spare slots for new backends of an application. With few applications each has so many that a
/// hundred joins need no reload. Many applications share 4096, since a slot takes 5.6 kB, used or
/// not: 22 MB in all.
constexpr std::size_t spare_places_max = 128;
constexpr std::size_t spare_places_min = 4;
constexpr std::size_t spare_places_in_all = 4096;

/// HAProxy has one count for refused connections and for requests that got no answer. With fewer,
/// requests would be lost when several backends die at once. With more, a request that kills its
/// worker would kill more of them.
constexpr int haproxy_retries_max = 3;

/// The path must be valid in any argument, between parentheses, and in a command to the socket.
Result<void> check_haproxy_path(std::string_view what, std::string_view path) {
    constexpr std::string_view plain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+@";
    constexpr std::size_t path_bytes_max = 2000;
    if (!path.starts_with('/') || path.size() > path_bytes_max ||
        path.find_first_not_of(plain) != std::string_view::npos) {
        return fail(
            fmt::format("{}: for haproxy it must be an absolute path of letters, digits and "
                        "/._-+@, at most {} bytes",
                        what, path_bytes_max));
    }
    return {};
}

/// Whether a section other than a backend has this name. HAProxy 3.3 and later refuse a frontend, a
/// backend or a `defaults` with the name of another.
bool is_name_of_section(std::string_view name) {
    return name == haproxy_defaults || name == haproxy_compressed || name == haproxy_stream ||
           parse_port(name.substr(upstream_prefix.size()));
}

class HaproxyRenderer {
  public:
    HaproxyRenderer(const service::RoutingTable& table, const RenderOptions& options)
        : table_(table),
          options_(options),
          names_(haproxy_backend_names(routes_of(table))),
          cookie_keys_(upstream_names(routes_of(table))),
          index_(table, options.http_port),
          plain_domains_(plain_domains(table, index_.closed(), options.http_port)),
          away_(names_away(table, options)),
          logins_(table.routes),
          handshakes_(handshake_names(table, index_.closed())) {
        for (std::size_t i = 0; i < table_.routes.size(); ++i) {
            const auto& application = table_.routes[i].application;
            if (is_stream(application.protocol)) {
                streams_.emplace(application.listen_port, i);
            }
        }
        for (const auto& [key, host] : index_.hosts()) {
            if (!key.second.empty() && !host.rules().empty())
                ports_[static_cast<std::uint16_t>(key.first)].learn(host);
        }
        if (!streams_.contains(options_.https_port)) ports_[options_.https_port];
    }

    [[nodiscard]] Rendered render() {
        text_.reserve(8192 + 512 * table_.routes.size());
        text_.line("# Written by Scrimp LB and overwritten with the next change: do not edit.");
        line_of_generation(generation_words, ".");
        write_haproxy_fallback(text_, options_);
        if (table_.has_closed_guards) text_.line(fmt::format("# {}", closed_guards_mark));
        text_.blank();
        text_.line("# Not comments: HAProxy reads these lines as a map.");
        line_of_generation(fmt::format(" {} ", haproxy_generation_key), "");
        write_haproxy_map(text_, table_, index_, names_);
        text_.blank();
        http2_settings();
        write_haproxy_header_room(text_, options_, table_);
        if (options_.http3) http3_settings();
        login_settings();
        write_haproxy_hold_script(text_, options_, table_);
        write_haproxy_password_script(text_, options_, table_);
        write_haproxy_body_script(text_, options_, table_);
        defaults();
        if (options_.http_port != 0) plain_frontend();
        const std::set<std::uint16_t> plain = service::plain_ports(table_, options_.http_port);
        for (const auto& [port, facts] : ports_) {
            if (port == options_.http_port) continue;
            plain.contains(port) ? further_plain_frontend(port, facts) : tls_frontend(port, facts);
        }
        for (const auto& [port, route] : streams_) {
            if (port != options_.http_port) stream_frontend(port, route);
        }
        for (std::size_t i = 0; i < table_.routes.size(); ++i) backend(i);
        for (const std::uint16_t port : {options_.http_port, options_.https_port}) {
            if (has_challenges(port)) write_haproxy_challenge_backend(text_, options_, port);
        }
        write_haproxy_request_table(text_);
        write_haproxy_statistics(text_, options_);
        return name_generation(text_.take(), generation_at_);
    }

  private:
    void line_of_generation(std::string_view before, std::string_view after) {
        generation_at_.push_back(write_zero_generation(text_, before, after));
    }

    void section(std::string_view head) {
        text_.blank();
        text_.line(head);
    }
    void rule(std::string_view words) { write_haproxy_rule(text_, words); }
    void timeout(std::string_view of, std::chrono::seconds time) {
        rule(fmt::format("timeout {} {}s", of, time.count()));
    }

    /// HAProxy does not allocate the window. Data that it has not read stays in the socket's
    /// buffer.
    void http2_settings() {
        text_.line("global");
        rule(fmt::format("tune.h2.initial-window-size {}", http2_window_bytes));
        text_.blank();
    }

    void http3_settings() {
        text_.line("global");
        // Each connection gets a socket of its own on the port, after HAProxy has left root.
        rule("setcap cap_net_bind_service");
        if (options_.has_limited_quic) rule("limited-quic");
        text_.blank();
    }

    void login_settings() {
        if (has_logins(table_)) write_haproxy_login_script(text_, options_, table_);
        if (!has_several_client_cas(table_)) return;
        text_.line("global");
        rule("tune.ssl.cachesize 0");
        text_.blank();
    }

    void defaults() {
        text_.line(fmt::format("defaults {}", haproxy_defaults));
        rule("mode http");
        rule("option dontlognull");
        rule("option idle-close-on-response");
        // A request whose visitor has left would otherwise wait for up to an hour.
        rule("option abortonclose");
        rule("option http-no-delay");  // Else each piece of an answer would wait for 200 ms.
        timeout("connect", default_connect_timeout);
        // HAProxy 2.6 knows no longer timeout for the clients of silent streams only.
        timeout("client", long_pause);
        timeout("server", default_transfer_timeout);
        timeout("http-request", head_timeout);
        timeout("http-keep-alive", between_requests);
        timeout("tunnel", long_pause);  // For silent WebSockets.
        rule(fmt::format("retries {}", haproxy_retries_max));
        rule("option redispatch 1");
        rule("retry-on conn-failure empty-response");
        write_haproxy_errors(text_, options_.error_page);
        section(fmt::format("defaults {} from {}", haproxy_compressed, haproxy_defaults));
        rule("compression algo gzip");
        rule(fmt::format("compression type {}", fmt::join(compressed_types, " ")));
        if (!streams_.empty() || !handshakes_.empty()) stream_defaults();
    }

    void stream_defaults() {
        section(fmt::format("defaults {}", haproxy_stream));
        rule("mode tcp");
        rule("log global");
        rule("option tcplog");
        rule("option dontlognull");
        timeout("connect", default_connect_timeout);
        rule("timeout client 10m");  // nginx's timeout for a silent connection.
        rule("timeout server 10m");
        rule("retries 5");
        rule("option redispatch 1");
    }

    /// HAProxy makes a TLS context of each certificate for each such line.
    void bind(std::uint16_t port, std::string_view parameters) {
        const std::string six = options_.ipv6 ? fmt::format(",[::]:{} v6only", port) : "";
        rule(fmt::format("bind :{}{}{}", port, six, parameters));
        expect_header();
    }

    /// Requires the PROXY protocol header from balancers in front of this one. Connections to local
    /// addresses, such as the daemon's, have none.
    void expect_header() {
        if (options_.proxy_protocol_from.empty()) return;
        std::string networks;
        for (const Network& network : options_.proxy_protocol_from)
            networks += " " + network.text();
        rule(
            fmt::format("tcp-request connection expect-proxy layer4 if {{ src{} }} "
                        "!{{ dst 127.0.0.1 ::1 {} }}",
                        networks, generation_address));
    }

    /// Raises the client's timeout to the longest read-timeout on the port. Otherwise a silent
    /// stream would end on the client's side. HAProxy 2.6 has only one such timeout for each port.
    void client_timeout(const HaproxyPort& facts) {
        if (facts.silence_max <= long_pause) return;
        rule(fmt::format("timeout client {}", haproxy_duration(facts.silence_max)));
    }

    void refuse_closed(const HaproxyPort& facts) {
        if (facts.passes_tls) {
            rule(fmt::format("http-request return status 421 if {{ var(txn.scrimp_to) -m str {} }}",
                             haproxy_passed_on));
        }
        for (const std::string_view page : facts.pages_of_closed) {
            rule(fmt::format(
                "http-request return status 503 {} if {{ var(txn.scrimp_to) -m str {} }}",
                page.empty() ? std::string(haproxy_own_page) : haproxy_page(page),
                haproxy_closed(page)));
        }
    }

    void pass_on(bool tls, const HaproxyPort& facts) {
        // HAProxy cannot tell a closed idle connection from one that the node has closed because
        // the backend is frozen. That backend may still carry out a PUT or DELETE.
        rule("http-request disable-l7-retry unless { method GET HEAD OPTIONS PROPFIND }");
        if (tls) write_haproxy_without_hsts(text_, plain_domains_);
        write_haproxy_default_headers(text_, tls, facts.own_headers);
        rule("use_backend %[var(txn.scrimp_to)]");
    }

    /// Serves the generation whatever domains the applications claim.
    void generation_rules() {
        const std::string asked = fmt::format("{{ path {} }}", generation_path);
        const std::string local = "{ src 127.0.0.0/8 ::1 }";
        rule(fmt::format("http-request set-log-level silent if {}", asked));
        rule(fmt::format("http-request return status 404 if {} !{}", asked, local));
        // The first line is the map's generation, which patches change. The second line has the
        // generation that this process loaded, and its pid.
        line_of_generation(fmt::format("    http-request return status 200 content-type text/plain "
                                       "lf-string \"%[str('{}'),map({})]\\n",
                                       haproxy_generation_key, options_.target_path),
                           fmt::format(" %pid\\n\" if {}", asked));
    }

    void identity_rules() {
        if (options_.identity.empty()) return;
        const std::string asked = fmt::format("{{ path {} }}", identity_path);
        rule(fmt::format("http-request set-log-level silent if {}", asked));
        rule(fmt::format("http-request return status 200 content-type text/plain string {} if {}",
                         options_.identity, asked));
    }

    void plain_frontend() {
        section(fmt::format("frontend scrimp_{} from scrimp_defaults", options_.http_port));
        bind(options_.http_port, "");
        write_haproxy_access_log(text_, options_);
        const bool challenges = has_challenges(options_.http_port);
        const bool trusts = !options_.trusted_proxies.empty();
        if (challenges) write_haproxy_challenge_return(text_, options_.http_port);
        generation_rules();
        identity_rules();
        write_haproxy_request_headers(text_, options_, false);
        const auto found = ports_.find(options_.http_port);
        HaproxyPort facts = found == ports_.end() ? HaproxyPort{} : found->second;
        // Trusted proxies may end TLS themselves. Their requests have the applications of
        // https_port.
        if (const auto secured = ports_.find(options_.https_port);
            trusts && secured != ports_.end()) {
            facts.add(secured->second);
        }
        const bool serves = found != ports_.end() || challenges || trusts;
        client_timeout(facts);
        write_haproxy_lookup(text_,
                             {.port = options_.http_port,
                              .secured_port = trusts ? options_.https_port : std::uint16_t{},
                              .map_path = options_.target_path},
                             facts);
        if (challenges) write_haproxy_challenge_choice(text_, options_.http_port);
        refuse_closed(facts);
        const std::string unserved = serves ? fmt::format(" {}", haproxy_unserved(facts)) : "";
        if (trusts) {
            rule(fmt::format("http-request return status 503 {} if{} {}", haproxy_own_page,
                             unserved, haproxy_secured));
        }
        write_haproxy_redirect(text_, to_https(), unserved);
        if (serves) pass_on(false, facts);
    }

    [[nodiscard]] std::string to_https() const {
        return "https://%[var(txn.scrimp_host)]" + port_in_url(options_, options_.https_port) +
               "%[pathq]";
    }

    /// A CDN in front may redirect the authority to https_port.
    [[nodiscard]] bool has_challenges(std::uint16_t port) const {
        return !options_.challenge_socket.empty() && port != 0 &&
               (port == options_.http_port || port == options_.https_port);
    }

    void bind_http3(const std::string& tls) {
        rule(fmt::format("bind quic4@:{}{}", options_.https_port, tls));
        if (options_.ipv6) {
            rule(fmt::format("bind quic6@[::]:{} v6only{}", options_.https_port, tls));
        }
        rule(fmt::format("http-after-response set-header Alt-Svc '{}'", offer_of_http3(options_)));
    }

    /// Passes TLS on by the name in the handshake. Returns where other connections go.
    std::string sort_by_name(std::uint16_t port) {
        const std::string sites = fmt::format("scrimp:sites:{}", port);
        std::string socket = fmt::format("abns@scrimp-{}", port);
        section(fmt::format("frontend scrimp:names:{} from {}", port, haproxy_stream));
        bind(port, "");
        rule("no log");
        rule("timeout client 24h");  // The longest read-timeout.
        rule("tcp-request inspect-delay 30s");
        rule("tcp-request content accept if { req.ssl_hello_type 1 }");
        for (const auto& [domain, route] : handshakes_.at(port)) {
            const bool is_wild = domain->text().starts_with('*');
            rule(fmt::format("use_backend {} if {{ req.ssl_sni -i -m {} {} }}",
                             route ? names_[*route] : sites, is_wild ? "end" : "str",
                             domain->text().substr(is_wild ? 1 : 0)));
        }
        rule("default_backend " + sites);
        section(fmt::format("backend {} from {}", sites, haproxy_stream));
        rule("timeout server 24h");
        rule(fmt::format("server sites {} send-proxy-v2", socket));
        return socket;
    }

    void tls_frontend(std::uint16_t port, const HaproxyPort& facts) {
        const std::string inner = facts.passes_tls ? sort_by_name(port) : "";
        const std::string clients = write_haproxy_client_cas(text_, options_, table_, port);
        section(fmt::format("frontend scrimp_{} from scrimp_defaults", port));
        std::vector<const service::Domain*> domains = facts.domains;
        if (port == options_.https_port) {
            for (const service::Domain& name : away_) domains.push_back(&name);
        }
        const std::string tls = clients + haproxy_tls(options_, domains);
        inner.empty() ? bind(port, tls) : rule(fmt::format("bind {} accept-proxy{}", inner, tls));
        if (options_.http3 && port == options_.https_port)
            bind_http3(clients + haproxy_tls(options_, domains, "h3"));
        sites(port, facts, true);
    }

    /// Of `plain-http`. It redirects nothing to TLS.
    void further_plain_frontend(std::uint16_t port, const HaproxyPort& facts) {
        section(fmt::format("frontend scrimp_{} from scrimp_defaults", port));
        bind(port, "");
        sites(port, facts, false);
    }

    /// Ends the frontend of any port but http_port.
    void sites(std::uint16_t port, const HaproxyPort& facts, bool tls) {
        write_haproxy_access_log(text_, options_);
        client_timeout(facts);
        if (has_challenges(port)) write_haproxy_challenge_return(text_, port);
        write_haproxy_request_headers(text_, options_, tls);
        write_haproxy_lookup(text_, {.port = port, .map_path = options_.target_path}, facts);
        if (has_challenges(port)) write_haproxy_challenge_choice(text_, port);
        refuse_closed(facts);
        rule(fmt::format("http-request return status 503 {} if {}", haproxy_own_page,
                         haproxy_unserved(facts)));
        pass_on(tls, facts);
    }

    /// All traffic on the port belongs to the application.
    void stream_frontend(std::uint16_t port, std::size_t route) {
        section(fmt::format("frontend scrimp_{} from {}", port, haproxy_stream));
        bind(port, "");
        if (const auto& silence = table_.routes[route].application.options->read_timeout) {
            rule(fmt::format("timeout client {}", haproxy_duration(*silence)));
        }
        rule(fmt::format("default_backend {}", names_[route]));
    }

    /// Writes the sections for Route::login_upstreams. Returns the socket of the route's login
    /// service; empty if there is none.
    std::string login_service(std::size_t index) {
        auto own = own_login_service(table_.routes[index]);
        if (!own) {
            const auto named = logins_.of(table_.routes[index]);
            return named ? haproxy_login_socket(options_, names_[*named]) : "";
        }
        const std::string name = fmt::format("scrimp.login.{}", index);
        // With `host-header` the backend would rewrite the redirects to the service's own site.
        service::Options rest = *own->application.options;
        write_haproxy_login_frontend(text_, options_, name, std::exchange(rest.host_header, ""));
        own->application.options = service::SharedOptions(std::move(rest));
        write_haproxy_backend(text_, {.name = name,
                                      .cookie_key = name,
                                      .route = *own,
                                      .spare_places = spare_places_min,
                                      .ca_path = options_.backend_ca_path});
        return haproxy_login_socket(options_, name);
    }

    void backend(std::size_t index) {
        const auto& route = table_.routes[index];
        const std::string login_socket = login_service(index);
        if (logins_.has(route, index)) write_haproxy_login_frontend(text_, options_, names_[index]);
        write_haproxy_backend(
            text_, {.name = names_[index],
                    .cookie_key = cookie_keys_[index],
                    .route = route,
                    .spare_places = std::clamp(spare_places_in_all / table_.routes.size(),
                                               spare_places_min, spare_places_max),
                    .tls = !is_plain(route.application, options_.http_port),
                    .port_in_url = port_in_url(options_, route.application.listen_port),
                    .ca_path = options_.backend_ca_path,
                    .is_logged = !options_.access_log_path.empty(),
                    .is_login_service = logins_.has(route, index),
                    .login_socket = login_socket,
                    .hold_socket = options_.hold_socket,
                    .request_capacity = options_.request_capacity,
                    .has_several_neighbours = has_several_neighbours(table_),
                    .server_limit = haproxy_server_limit(table_, route)});
    }

    const service::RoutingTable& table_;
    const RenderOptions& options_;
    std::vector<std::string> names_;  ///< Names of the backends, one for each route.
    /// One for each route: its name without the rule of HAProxy 3.3. Clients have cookies with it.
    std::vector<std::string> cookie_keys_;
    service::RouteIndex index_;
    std::vector<service::Domain> plain_domains_;
    std::vector<service::Domain> away_;
    service::LoginServices logins_;
    std::map<std::uint16_t, std::vector<HandshakeName>> handshakes_;
    std::map<std::uint16_t, HaproxyPort> ports_;    ///< Ports for HTTP.
    std::map<std::uint16_t, std::size_t> streams_;  ///< The route of each TCP port.
    Text text_;
    std::vector<std::size_t> generation_at_;  ///< Positions of the generation in the text.
};

}  // namespace

std::vector<std::string> haproxy_backend_names(const Routes& routes) {
    return upstream_names(routes, is_name_of_section);
}

Result<Rendered> render_haproxy(const service::RoutingTable& table, const RenderOptions& options) {
    if (options.https_port == 0) return fail("https-port: haproxy needs one, 1 to 65535");
    if (options.http_port == options.https_port) {
        return fail(fmt::format("http-port and https-port are both {}; they must differ",
                                options.http_port));
    }
    const std::string& chain = options.tls_chain_path;
    if (auto plain = check_haproxy_path("tls-chain-location", chain); !plain) {
        return tl::unexpected(plain.error());
    }
    if (options.tls_key_path != chain && options.tls_key_path != chain + ".key") {
        return fail(
            fmt::format("tls-key-location: haproxy looks for the key in {} itself or in "
                        "{}.key; name one of them, a symbolic link will do",
                        chain, chain));
    }
    if (auto plain = check_haproxy_path("backend-ca-location", options.backend_ca_path); !plain) {
        return tl::unexpected(plain.error());
    }
    if (auto plain = check_haproxy_path("generator-target", options.target_path); !plain) {
        return tl::unexpected(plain.error());
    }
    if (!options.access_log_path.empty()) {
        if (auto plain = check_haproxy_path("access-log", options.access_log_path); !plain) {
            return tl::unexpected(plain.error());
        }
    }
    if (!options.traffic_socket.empty()) {
        if (auto plain = check_haproxy_path("runtime-socket", options.traffic_socket); !plain) {
            return tl::unexpected(plain.error());
        }
    }
    if (options.certificates) {
        for (const Certificate& certificate : options.certificates->all()) {
            if (auto plain = check_haproxy_path("state-dir", certificate.chain_path); !plain) {
                return tl::unexpected(plain.error());
            }
        }
    }
    return HaproxyRenderer(table, options).render();
}

void hide_haproxy_secrets(std::string& line) {
    hide_header_value(line, "set-header ", "%[");
    hide_after(line, " password ");
}

std::string_view haproxy_socket_fault(std::string_view socket) {
    if (socket.empty() || socket.starts_with('/')) return "";
    return "must be a path that begins with '/', or off";
}

}  // namespace scrimp::proxy
