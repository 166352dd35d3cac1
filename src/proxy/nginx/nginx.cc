// Applications without options share a server if they have the same port and certificate
// (proxy/nginx/tls.h), because each server costs memory and time at a reload. The price is a
// linear search for the upstream's name (proxy/nginx/upstream_names.h).
//
// Sites with options get other servers, which they share if their options are equal
// (proxy/nginx/own_servers.h).
//
// Each server lists its domains, although it is the default server of its port. Otherwise an
// operator's server with a matching wildcard or regular expression would get their requests.
//
// Domains too long for nginx's default hash bucket get a server of their own. We cannot enlarge the
// bucket for maps: if the operator has a `map` before ours, the directive is a fatal duplicate.
// nginx prefers these servers, and every name that a long wildcard matches is long too. So the
// order of precedence (exact, longest wildcard) is kept.
//
// Directives are inside our own blocks unless nginx allows them only in http. A directive in http
// that the operator's nginx.conf has too would be a fatal duplicate (NginxHttp). Settings that we
// leave out (read timeouts, a limit of bodies) are inherited from the operator's
// configuration.
//
// Cost: linear in the table.
//
// Not supported on purpose: TLS and plain HTTP on one port, the
// options that lacks_nginx() reports, and HTTP/3. After a reload nginx's old workers keep their UDP
// sockets, and drop new connections for as long as they live (nginx's issue 425).
#include "proxy/nginx/nginx.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/login.h"
#include "proxy/generator/names.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/generator/secrets.h"
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/cache.h"
#include "proxy/nginx/cache_origins.h"
#include "proxy/nginx/caching.h"
#include "proxy/nginx/closing.h"
#include "proxy/nginx/comments.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/htaccess.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/login_answer.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/own_servers.h"
#include "proxy/nginx/passwords.h"
#include "proxy/nginx/php.h"
#include "proxy/nginx/plain_sites.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/request_maps.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/sites.h"
#include "proxy/nginx/stream.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/underscores.h"
#include "proxy/nginx/uploads.h"
#include "proxy/nginx/upstream_names.h"
#include "proxy/nginx/upstreams.h"
#include "proxy/nginx/variables.h"
#include "service/sites/site_caches.h"

namespace scrimp::proxy {
namespace {

NginxTls::Domains domains_of(const NginxLeads& leads) {
    NginxTls::Domains domains;
    for (const auto& [domain, route] : leads) domains.push_back(domain);
    return domains;
}

/// Returns the entries of the sorted `leads` whose domains are in `names`.
NginxLeads leads_among(const NginxLeads& leads, const NginxTls::Domains& names) {
    NginxLeads found;
    for (const service::Domain* name : names) {
        const auto at = std::ranges::lower_bound(
            leads, name->text(), {},
            [](const NginxLead& lead) -> const std::string& { return lead.first->text(); });
        if (at != leads.end() && *at->first == *name) found.push_back(*at);
    }
    return found;
}

class Renderer {
  public:
    Renderer(const service::RoutingTable& table, const RenderOptions& options, NginxTls tls)
        : table_(table),
          configured_capacity_(options.request_capacity),
          options_(with_nginx_capacity(options, table)),
          tls_(std::move(tls)),
          index_(table, options.http_port),
          plain_domains_(plain_domains(table, index_.closed(), options.http_port)),
          away_(names_away(table, options)),
          domains_(nginx_domains(table, index_)),
          upstream_names_(nginx_upstream_names(routes_of(table))),
          sites_(table, options_, index_, upstream_names_) {
        options_.removes_look_alikes = sites_.underscores().are_forwarded();
        domains_.shared[options.https_port];  // Needed even without applications on this port.
    }

    [[nodiscard]] Rendered render() {
        text_.reserve(8192 + 256 * table_.routes.size());  // The usual size.
        text_.line("# Written by Scrimp LB and overwritten with the next change: do not edit.");
        line_of_generation(generation_words, ".");
        write_nginx_http(text_, nginx_http(options_));
        write_capacity_comment(text_, configured_capacity_);
        sites_.underscores().write_comment(text_);
        tls_.write_facts(text_);
        write_away(text_, away_);
        write_closed_note(text_, index_.closed());
        if (table_.has_closed_guards) text_.line(fmt::format("# {}", closed_guards_mark));
        text_.blank();
        write_reading_guide(text_);
        write_variables(text_, options_, plain_domains_);
        write_request_maps(text_);
        if (closes_before_reload(options_))
            generation_at_.push_back(write_closing_maps(text_, options_));
        write_retry_maps(text_, table_, upstream_names_);
        write_upload_zone(text_, options_);
        write_stored_upload_zones(text_, options_, table_);
        write_concurrency_zones(text_, options_, table_);
        sites_.address_lists().write_variables(text_, options_);
        sites_.links().write_variables(text_);
        write_blocking_variables(text_, table_, options_);
        write_pages(text_, options_, table_, index_.closed());
        if (has_caches(table_)) write_cache_settings(text_, options_, table_);
        write_nginx_traffic_log(text_, options_, has_caches(table_),
                                nginx_blocking(table_, options_).any());
        write_nginx_access_log(text_, options_, table_, upstream_names_,
                               sites_.links().expects_keys());
        if (has_sticky()) write_sticky_variables(text_);
        if (has_logins(table_)) write_login_answer_maps(text_, options_);
        write_origin_maps(text_, table_);
        write_php_maps(text_, table_);
        write_htaccess_maps(text_, table_, options_);
        write_redirect_map(text_, table_);
        write_caching_maps(text_, table_);
        write_limit_zones(text_, table_);
        hash_bucket();
        tls_.write_map(text_);
        const auto own = nginx_own_servers(domains_, sites_, tls_);
        // nginx would warn about the default size.
        if (!nginx_http(options_).sizes_variables) text_.line("variables_hash_max_size 8192;");
        write_site_maps(text_, own);
        text_.blank();
        if (options_.http_port != 0) plain_server();
        for (const auto& [port, leads] : domains_.shared) {
            if (port == options_.http_port) continue;
            is_plain(port) ? further_plain_server(port, leads)
                           : tls_servers(port, leads, own.size());
        }
        // Of two servers with one name on one address nginx takes the first. An application without
        // TLS keeps its name on http_port, where others listen for trusted proxies.
        for (const bool plain : {true, false}) {
            for (std::size_t i = 0; i < own.size(); ++i) {
                if (is_plain(own[i].paths->port) == plain) own_server(own[i], i + 1);
            }
        }
        if (has_caches(table_)) write_cache_origins(text_, table_, options_, sites_);
        write_password_server(text_, options_, table_);
        domain_maps();
        write_upstreams(text_, table_, options_, upstream_names_, sites_, domains_);
        write_streams(text_, table_, index_.closed(), upstream_names_, options_, tls_);
        return name_generation(text_.take(), generation_at_);
    }

  private:
    [[nodiscard]] bool is_plain(std::uint16_t port) const { return sites_.is_plain(port); }

    void line_of_generation(std::string_view before, std::string_view after) {
        generation_at_.push_back(write_zero_generation(text_, before, after));
    }

    [[nodiscard]] const service::Application& application(std::size_t route) const {
        return table_.routes[route].application;
    }

    [[nodiscard]] bool has_sticky() const {
        return std::ranges::any_of(table_.routes, [](const service::Route& route) {
            return is_sticky(route.application);
        });
    }

    /// Written only when needed: the directive may stand once in the http block.
    void hash_bucket() {
        std::size_t longest = 0;
        for (const auto& [paths, names] : domains_.own) {
            for (const auto* domain : names) longest = std::max(longest, domain->text().size());
        }
        if (longest <= domain_bytes_in_default_bucket || nginx_http(options_).sizes_buckets) return;
        std::size_t bucket = 128;
        while (bucket < longest + 32) bucket *= 2;  // The name, its padding and two pointers.
        text_.line(fmt::format("server_names_hash_bucket_size {};", bucket));
    }

    /// Writes a map from domains to upstreams for each port on which sites share a server.
    void domain_maps() {
        for (const auto& [port, leads] : domains_.shared) {
            if (!mapped_ports_.contains(port)) continue;
            text_.open(fmt::format("map $host $scrimp_on_{}", port));
            text_.line("hostnames;");
            text_.line("default '';");
            for (const auto& [domain, route] : leads) {
                text_.line(
                    fmt::format("{} {};", nginx_map_key(domain->text()), sites_.address_of(route)));
            }
            text_.close();
            text_.blank();
        }
    }

    /// An exact name takes precedence over a wildcard of the operator's; the map alone would not.
    /// The first name is that of requests without one, and so must be no application's.
    void server_names(const NginxLeads& leads) {
        text_.line("server_name _;");
        for (const auto& [domain, route] : leads) {
            text_.line(fmt::format("server_name {};", domain->text()));
        }
    }

    /// Serves the generation whatever domains the applications claim.
    void generation_location() {
        text_.open(fmt::format("location = {}", generation_path));
        // `return` is executed before allow and deny, so those would not restrict access.
        text_.open("if ($scrimp_local = 0)");
        text_.line("return 404;");
        text_.close();
        text_.line("access_log off;");
        text_.line("default_type text/plain;");
        line_of_generation("return 200 \"", "\\n\";");
        text_.close();
    }

    /// The root helper reads the identity from the `return`.
    void identity_location() {
        if (options_.identity.empty()) return;
        text_.open(fmt::format("location = {}", identity_path));
        text_.line(fmt::format("return 200 {};", options_.identity));
        text_.line("access_log off;");
        text_.line("default_type text/plain;");
        text_.close();
    }

    /// Redirects requests that came to a server for TLS without it.
    void redirect_unsecured(std::uint16_t port, bool is_default_server) {
        if (listens_for_trusted(port)) {
            text_.open(fmt::format("if ({})", nginx_unsecured));
            text_.line("return 497;");
            text_.close();
        }
        text_.line(fmt::format("error_page 497 = {};", to_tls_location));
        write_redirect_to_tls(text_, options_, to_tls_location, port, is_default_server);
    }

    /// Trusted proxies may end TLS themselves and come to http_port. So the servers of https_port
    /// listen there too.
    [[nodiscard]] bool listens_for_trusted(std::uint16_t port) const {
        return port == options_.https_port && options_.http_port != 0 &&
               !options_.trusted_proxies.empty();
    }

    /// Writes what every server with sites needs. The parameters are as in write_nginx_traffic().
    void server_defaults(std::string_view site, std::string_view name = {}) {
        write_server_defaults(text_, options_);
        write_nginx_traffic(text_, options_, site, name);
        write_nginx_access(text_, options_);
        if (!plain_domains_.empty()) write_hsts_choice(text_);
    }

    /// A server without sites needs this too, because a default server reads the headers before
    /// Host.
    void allow_underscores(std::uint16_t port) {
        if (sites_.underscores().are_forwarded_on(port)) text_.line(nginx_allow_underscores);
    }

    /// A CDN in front may redirect the authority to https_port.
    [[nodiscard]] bool has_challenges(std::uint16_t port) const {
        return !options_.challenge_socket.empty() &&
               (port == options_.http_port || port == options_.https_port);
    }

    void plain_server() {
        const auto found = domains_.shared.find(options_.http_port);
        const NginxLeads leads = found == domains_.shared.end() ? NginxLeads() : found->second;
        text_.line("# This server redirects to HTTPS, except for sites that use plain HTTP.");
        open_server(text_, domains_of(leads));
        write_nginx_listen(text_, options_, options_.http_port, " default_server");
        if (!options_.proxy_protocol_from.empty()) {
            text_.line(fmt::format("listen {}:{};", generation_address, options_.http_port));
        }
        server_names(leads);
        text_.line("server_tokens off;");
        allow_underscores(options_.http_port);
        generation_location();
        identity_location();
        write_ban_probe(text_, options_);
        const bool challenges = has_challenges(options_.http_port);
        if (challenges) write_challenges(text_, options_);
        if (found != domains_.shared.end()) {
            mapped_sites(options_.http_port, !leads.empty(), to_tls);
            write_redirect_to_tls(text_, options_, to_tls_location, options_.https_port);
        } else {
            write_header_size(text_, options_);
            write_nginx_access(text_, options_);
            write_redirect_to_tls(text_, options_, "/", options_.https_port);
            if (challenges)
                write_redirect_to_tls(text_, options_, not_ours_location, options_.https_port);
            if (!options_.trusted_proxies.empty()) write_unavailable(text_, options_);
        }
        text_.close();
        text_.blank();
    }

    /// Of `plain-http`. It redirects nothing to TLS.
    void further_plain_server(std::uint16_t port, const NginxLeads& leads) {
        open_server(text_, domains_of(leads));
        write_nginx_listen(text_, options_, port, " default_server");
        server_names(leads);
        text_.line("server_tokens off;");
        allow_underscores(port);
        mapped_sites(port, !leads.empty(), "return 503;");
        text_.close();
        text_.blank();
    }

    void plain_sites(std::uint16_t port, std::string_view to, std::string_view otherwise) {
        write_plain_sites(text_, options_,
                          {.to = to,
                           .otherwise = otherwise,
                           .plain = is_plain(port),
                           .separates_long_lived = separates_long_lived(table_),
                           .has_challenges = has_challenges(port),
                           .has_bans = !table_.bans->empty()});
    }

    /// Writes to a server that finds the upstream in its port's map, if it has sites at all.
    void mapped_sites(std::uint16_t port, bool has_sites, std::string_view otherwise) {
        const std::string to = has_sites ? fmt::format("$scrimp_on_{}", port) : "";
        if (has_sites) mapped_ports_.insert(port);
        server_defaults(to);
        plain_sites(port, to, otherwise);
    }

    /// Writes to a server whose domains all belong to one application without options.
    void single_site(std::uint16_t port, std::size_t route) {
        const std::string to = sites_.address_of(route);
        server_defaults(to, application(route).name.text());
        plain_sites(port, to, "");
    }

    void tls_servers(std::uint16_t port, const NginxLeads& leads, std::size_t own_servers) {
        NginxTls::Names all{.port = port,
                            .shared = domains_of(leads),
                            .own = {},
                            .away = {},
                            .own_servers = own_servers};
        for (const auto& [paths, names] : domains_.own) {
            if (paths.port != port) continue;
            all.own.insert(all.own.end(), names.begin(), names.end());
        }
        if (port == options_.https_port) {
            for (const service::Domain& name : away_) all.away.push_back(&name);
            for (const service::Application& closed : table_.closed) {
                for (const service::Domain& name : closed.domains) all.closed.push_back(&name);
            }
        }
        tls_.write_rejecting_server(text_, all);
        // A wildcard site can receive the requests of any server.
        const bool has_wildcard = std::ranges::any_of(
            all.shared, [](const service::Domain* name) { return name->text().starts_with('*'); });
        for (const auto& group : tls_.groups(all)) tls_server(port, group, has_wildcard);
    }

    void group_names(const NginxTls::Group& group) {
        // The first name is that of requests without one, and so must be no application's.
        const std::string number = group.certificate == NginxTls::by_name ? "00"
                                   : group.certificate ? std::to_string(*group.certificate + 1)
                                                       : "0";
        text_.line(group.names.empty() ? "server_name _;"
                                       : fmt::format("server_name _{};", number));
        for (const auto* name : group.names) {
            // nginx tries regular expressions last, so a server of the operator's takes precedence
            // from the moment that it is loaded.
            text_.line(group.unclaimed.contains(name)
                           ? fmt::format("server_name ~^{}$;", nginx_pattern(name->text()))
                           : fmt::format("server_name {};", name->text()));
        }
    }

    void tls_server(std::uint16_t port, const NginxTls::Group& group, bool has_wildcard) {
        const NginxLeads leads = leads_among(domains_.shared.at(port), group.names);
        const bool is_single = !group.is_default && leads.size() == group.names.size() &&
                               std::ranges::all_of(leads, [&](const NginxLead& each) {
                                   return each.second == leads.front().second;
                               });
        const NginxTls::Choice certificate = tls_.settle(group.certificate, group.names);
        tls_.write_samples(text_, certificate, domains_of(leads));
        open_server(text_, group.names);
        const bool for_trusted = listens_for_trusted(port) && !group.names.empty();
        if (for_trusted) write_nginx_listen(text_, options_, options_.http_port, "");
        tls_.write_listen(text_, port, group.is_default);
        is_single ? write_server_name(text_, domains_of(leads)) : group_names(group);
        text_.line("server_tokens off;");
        allow_underscores(port);
        tls_.write(text_, certificate);
        redirect_unsecured(port, group.is_default);
        is_single ? single_site(port, leads.front().second)
                  : mapped_sites(port, has_wildcard || !leads.empty(), "return 503;");
        if (for_trusted) {
            generation_location();
            identity_location();
        }
        if (has_challenges(port)) write_challenges(text_, options_);
        text_.close();
        text_.blank();
    }

    void own_server(const NginxOwnServer& server, std::size_t number) {
        const NginxPaths& paths = *server.paths;
        const auto& [first_path, first_route] = paths.all.front();
        const bool plain = is_plain(paths.port);
        const NginxTls::Domains names = server.domains();
        const NginxTls::Choice certificate = tls_.settle(server.certificate, names);
        tls_.write_samples(text_, certificate, names);
        open_server(text_, names);
        const bool has_http_port =
            paths.port == options_.http_port || listens_for_trusted(paths.port);
        if (plain || has_http_port)
            write_nginx_listen(text_, options_, plain ? paths.port : options_.http_port, "");
        if (!plain) tls_.write_listen(text_, paths.port, false);
        write_names(text_, server, number);
        text_.line("server_tokens off;");
        allow_underscores(paths.port);
        if (first_path != "/") refuse_ambiguous_paths();
        if (has_http_port) {
            generation_location();
            identity_location();
        }
        const bool challenges = has_challenges(paths.port);
        if (!plain) {
            tls_.write(text_, certificate);
            if (!is_closed_in_nginx(first_route)) ask_for_certificate(application(first_route));
            redirect_unsecured(paths.port, false);
        }
        const bool is_usual = first_path == "/" && !is_closed_in_nginx(first_route) &&
                              !needs_own_location(table_.routes[first_route]);
        if (is_usual) {
            single_site(paths.port, first_route);
        } else {
            server_defaults("");
            NginxSiteValues values =
                server.is_shared() ? NginxSiteValues(paths.port) : NginxSiteValues();
            sites_.write(text_, paths, challenges, values);
        }
        if (challenges) write_challenges(text_, options_);
        text_.close();
        text_.blank();
    }

    /// An application with `client-ca` has its domains to itself. Its locations refuse requests
    /// without a certificate, and nginx those whose handshake was for another server.
    void ask_for_certificate(const service::Application& application) {
        write_client_verification(text_, options_, application.options->client_ca, "optional");
    }

    /// nginx chooses the location of /admin/x/../.. as that of /, but forwards the path unchanged.
    /// A backend that does not normalize paths would then serve what is protected at /admin.
    void refuse_ambiguous_paths() {
        write_line_if(
            text_,
            fmt::format("$request_uri ~* \"{}|{}\"", dot_segment_pattern, hidden_segment_pattern),
            "return 400;");
    }

    const service::RoutingTable& table_;
    std::uint32_t configured_capacity_;
    RenderOptions options_;
    NginxTls tls_;
    service::RouteIndex index_;
    std::vector<service::Domain> plain_domains_;
    std::vector<service::Domain> away_;
    NginxDomains domains_;
    std::vector<std::string> upstream_names_;  ///< One for each route.
    NginxSites sites_;
    Text text_;
    std::set<std::uint16_t> mapped_ports_;    ///< The ports whose map a server has used.
    std::vector<std::size_t> generation_at_;  ///< Positions of the generation in the text.
};

/// Headers that nginx always sets itself, despite backends and configuration.
constexpr std::array<std::string_view, 8> headers_of_nginx = {
    "Connection", "Content-Encoding", "Content-Length", "Content-Type",
    "Date",       "Keep-Alive",       "Server",         "Transfer-Encoding"};

}  // namespace

Result<Rendered> render_nginx(const service::RoutingTable& table, const RenderOptions& options) {
    if (!table.offline.empty()) return render_nginx(service::with_offline_routes(table), options);
    if (options.https_port == 0) return fail("nginx needs an https-port, 1 to 65535");
    if (options.http_port == options.https_port) {
        return fail(fmt::format("http-port and https-port are both {}; they must differ",
                                options.http_port));
    }
    if (const auto path = quote_nginx_path("generator-target", options.target_path);
        !options.target_path.empty() && !path) {
        return tl::unexpected(path.error());
    }
    if (const auto path = quote_nginx_path("stream-target", options.stream_target_path);
        !options.stream_target_path.empty() && !path) {
        return tl::unexpected(path.error());
    }
    if (!options.proxy_protocol_from.empty() && !options.trusted_proxies.empty()) {
        return fail(
            "proxy-protocol-from and trusted-proxies: nginx takes the client's address from one of "
            "them only; haproxy can combine them");
    }
    auto tls = NginxTls::of(options, table);
    if (!tls) return tl::unexpected(tls.error());
    return Renderer(table, options, *std::move(tls)).render();
}

std::optional<std::string> lacks_nginx_with_streams(const service::Application& application) {
    if (has_requests(application)) return lacks_nginx(application);
    const service::Options& asked = *application.options;
    const std::string protocol(passes_tls(application) ? "encrypted"
                                                       : service::name_of(application.protocol));
    if (const auto key = option_of_requests(asked)) {
        return std::string(*key) + ": of " + protocol + " traffic, nginx sees no HTTP requests";
    }
    if (application.protocol == service::Protocol::Udp && asked.proxy_protocol.value_or(false)) {
        return "proxy-protocol: nginx sends it at the beginning of a connection, and udp has no "
               "connections";
    }
    return std::nullopt;
}

std::optional<std::string> lacks_nginx(const service::Application& application) {
    if (is_stream(application.protocol)) {
        return "protocol: nginx passes " + std::string(service::name_of(application.protocol)) +
               " on in a stream block only: name the file for it with 'stream-target'";
    }
    if (passes_tls(application)) {
        return "tls-passthrough: nginx passes TLS on in a stream block only: name the file for it "
               "with 'stream-target'";
    }
    const service::Options& asked = *application.options;
    if (asked.proxy_protocol.value_or(false)) {
        return "proxy-protocol: nginx sends it from a stream block only, not with HTTP requests";
    }
    // The folder of another balancer is announced with only this port.
    const bool may_be_folder = application.application_port == service::discard_port &&
                               asked.application_socket.empty() && asked.redirect_to.empty() &&
                               !runs_php(asked);
    for (const std::string_view name : headers_of_nginx) {
        if (const auto* const header = find_header(asked.response_headers, name)) {
            if (may_be_folder && name == "Content-Type" && !header->value.empty()) continue;
            return "response-headers: nginx sets '" + header->name + "' itself";
        }
    }
    return std::nullopt;
}

std::string_view nginx_passthrough_fault(const RenderOptions& options) {
    if (options.http_port == 0) return "nginx needs an http-port for it";
    return options.trusted_proxies.empty()
               ? ""
               : "nginx cannot combine it with trusted-proxies; haproxy can";
}

void hide_nginx_secrets(std::string& line) {
    hide_header_value(line, "_set_header ", "$");
    hide_header_value(line, "fastcgi_param HTTP_", "$");
    hide_header_value(line, "add_header ", "$");
    hide_site_header(line);
    hide_link_hash(line);
    hide_after(line, nginx_note_mark);
}

}  // namespace scrimp::proxy
