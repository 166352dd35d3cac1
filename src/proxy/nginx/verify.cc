#include "proxy/nginx/verify.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/lines.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/names.h"
#include "proxy/generator/shared_certificates.h"
#include "proxy/generator/verify.h"
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/stream.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/underscores.h"
#include "proxy/nginx/upstream_names.h"
#include "proxy/nginx/upstreams.h"
#include "service/application/application.h"

namespace scrimp::proxy {
namespace {

/// Far above any table of a registry; each application takes some hundred bytes here.
constexpr std::size_t applications_most = 100'000;

/// All that the text has about one upstream.
struct Found {
    std::optional<std::uint16_t> listen_port;
    service::Protocol protocol = service::Protocol::Http;
    std::vector<service::Domain> domains;
    std::vector<service::Upstream> upstreams;
    bool defined = false;  ///< The text has an upstream block of this name.
    std::optional<service::Application> noted{};
    std::string login_note{};
    std::string_view upstream_owner{};  ///< The upstream that it shares, if any.
};

class TextReader {
  public:
    explicit TextReader(std::string_view text) : rest_(text) {}

    /// A table that may render to the text; nothing if no table can.
    std::optional<service::RoutingTable> read(std::uint16_t port_of_nobody) {
        while (!rest_.empty()) {
            std::string_view line = next_line();
            bool read = true;
            if (skip(line, nginx_note_mark)) {
                note_ += line;
            } else if (skip(line, nginx_login_mark)) {
                login_note_ += line;
            } else if (skip(line, nginx_closed_mark)) {
                closed_ += line;
            } else if (skip(line, "map $host $scrimp_on_")) {
                read = read_map(line);
            } else if (line.starts_with(nginx_certificate_map) || line.starts_with("map $host ")) {
                while (!rest_.empty() && next_line() != "}") {
                }
            } else if (line.starts_with(nginx_ban_list)) {
                read_ban_list();
            } else if (line.starts_with(nginx_application_map)) {
                read = read_names();
            } else if (skip(line, "if ($host = ")) {
                host_ = line.substr(0, line.find(')'));
            } else if (skip(line, "set $scrimp_on_")) {
                read = read_set(line);
            } else if (skip(line, "upstream ")) {
                read = read_upstream(line);
            } else if (skip(line, nginx_shared_upstream_mark)) {
                read = read_shared_upstream(line);
            } else if (skip(line, "listen ")) {
                read_listen(line);
            } else if (skip(line, "server_name ")) {
                if (!line.starts_with('~')) names_ = line;
            } else if (skip(line, "proxy_pass http")) {
                read = read_own_server(line);
            }
            if (!read || order_.size() > applications_most) return std::nullopt;
        }
        return make_table(port_of_nobody);
    }

  private:
    /// Lines of the stream block's file are read like all others.
    std::string_view next_line() {
        std::string_view line = unindented(take_line(rest_));
        return skip(line, nginx_stream_mark) ? unindented(line) : line;
    }

    /// Reads "443 {" or "443_with_options {", then domains.
    bool read_map(std::string_view head) {
        const auto port = parse_port(head.substr(0, head.find_first_of(" _")));
        if (!port) return false;
        while (!rest_.empty()) {
            std::string_view line = next_line();
            if (line == "}") return true;
            if (line == "hostnames;" || line == "default '';") continue;
            skip(line, "\\");
            const std::string_view domain = take_word(line);
            if (!read_lead(*port, domain, line)) return false;
        }
        return false;
    }

    void read_ban_list() {
        bans_.clear();  // The stream block has the same list.
        while (true) {
            std::string_view line = next_line();
            const auto network = parse_network(take_word(line));
            if (!network) return;
            bans_.push_back(*network);
        }
    }

    /// Reads lines such as "scrimp_web_2 web;" of applications whose upstream has another name.
    bool read_names() {
        while (!rest_.empty()) {
            std::string_view line = next_line();
            if (line == "}") return true;
            std::string_view upstream = take_word(line);
            if (skip(upstream, R"("~^\Q)")) upstream = take_until(upstream, '\\');  // A long name.
            if (upstream.starts_with(upstream_prefix) && line.ends_with(';')) {
                names_of_[upstream] = line.substr(0, line.size() - 1);
            }
        }
        return false;
    }

    /// Reads "443 '';", or "443 http://scrimp_web;" for the domain that is compared before it.
    /// Only stored configurations from before version 0.4.0 have these lines.
    bool read_set(std::string_view line) {
        const auto port = parse_port(take_word(line));
        return port && (line == "'';" || read_lead(*port, host_, line));
    }

    /// Reads "http://scrimp_web;".
    bool read_lead(std::uint16_t port, std::string_view name, std::string_view to) {
        auto domain = service::Domain::parse(name);
        const bool tls = skip(to, "https://");
        if (!domain || (!tls && !skip(to, "http://")) || !to.ends_with(';')) return false;
        Found& found = found_[to.substr(0, to.size() - 1)];
        found.listen_port = port;
        found.protocol = tls ? service::Protocol::Https : service::Protocol::Http;
        found.domains.push_back(*std::move(domain));
        return true;
    }

    /// Reads "scrimp_web {", then servers. The application's note came before it.
    bool read_upstream(std::string_view head) {
        const std::string_view name = take_word(head);
        // Upstreams for sticky sessions, retries and logins are not read: the generator makes them
        // from the application.
        if (!name.starts_with(upstream_prefix) || without_upstream_suffix(name) != name)
            return true;
        Found* const found = define(name);
        if (found == nullptr) return false;
        while (!rest_.empty()) {
            std::string_view line = next_line();
            if (line == "}") return true;
            if (!skip(line, "server ")) continue;
            const auto endpoint = parse_endpoint(take_word(line));
            if (!endpoint) return false;
            if (line.starts_with("backup")) continue;
            service::Upstream& upstream = found->upstreams.emplace_back();
            upstream.endpoint = *endpoint;
            if (skip(line, "weight=")) {
                const std::string_view digits = take_word(line);
                std::from_chars(digits.data(), digits.data() + digits.size(), upstream.weight);
            }
        }
        return false;
    }

    /// Reads "scrimp_web_2 scrimp_web": the first name stands for the upstream of the second.
    bool read_shared_upstream(std::string_view line) {
        Found* const found = define(take_word(line));
        if (found != nullptr) found->upstream_owner = line;
        return found != nullptr;
    }

    /// Begins a route with the notes that came before. Returns null if they are invalid, or if the
    /// name is repeated.
    Found* define(std::string_view name) {
        Found& found = found_[name];
        found.login_note = std::exchange(login_note_, {});
        if (!note_.empty()) {
            auto application = read_note(std::exchange(note_, {}));
            if (!application) return nullptr;
            found.noted = *std::move(application);
        }
        if (std::exchange(found.defined, true)) return nullptr;
        order_.push_back(name);
        return &found;
    }

    /// Reads "443 ssl http2;" or "8080;". A server's second `listen`, for IPv6, has the same port.
    void read_listen(std::string_view line) {
        const auto port = parse_port(line.substr(0, line.find_first_of(" ;")));
        if (port) port_ = *port;
        const auto inner = parse_endpoint(line.substr(0, line.find(' ')));
        if (inner && line.starts_with(nginx_inner_network)) {
            port_ = static_cast<std::uint16_t>(inner->ip[14] * 256 + inner->ip[15]);
        }
    }

    /// Reads an own server, which an application's long domains have.
    bool read_own_server(std::string_view line) {
        if (names_.starts_with('_')) return true;  // An origin of the cache.
        const bool tls = skip(line, "s");
        if (!skip(line, "://") || !line.ends_with(';') || !names_.ends_with(';')) return false;
        Found& found = found_[line.substr(0, line.size() - 1)];
        found.listen_port = port_;
        found.protocol = tls ? service::Protocol::Https : service::Protocol::Http;
        std::string_view names = names_.substr(0, names_.size() - 1);
        while (!names.empty()) {
            auto domain = service::Domain::parse(take_word(names));
            if (!domain) return false;
            found.domains.push_back(*std::move(domain));
        }
        return true;
    }

    std::optional<service::RoutingTable> make_table(std::uint16_t port_of_nobody) {
        service::RoutingTable table;
        table.bans = service::Shared(std::move(bans_));
        if (!closed_.empty()) {
            auto closed = read_closed_note(closed_);
            if (!closed) return std::nullopt;
            table.closed = *std::move(closed);
        }
        for (std::string_view name : order_) {
            Found& found = found_[name];
            const auto named = names_of_.find(name);
            if (!skip(name, upstream_prefix)) return std::nullopt;
            auto parsed = service::Name::parse(named == names_of_.end() ? without_padding(name)
                                                                        : named->second);
            if (!parsed) return std::nullopt;
            std::ranges::sort(found.domains);
            // An own server names its upstream in each location.
            found.domains.erase(std::ranges::unique(found.domains).begin(), found.domains.end());
            if (!found.noted) {
                found.noted =
                    service::Application{.name = *std::move(parsed),
                                         .listen_port = found.listen_port.value_or(port_of_nobody),
                                         .application_port = 1,  // The upstreams have the ports.
                                         .protocol = found.protocol,
                                         .domains = std::move(found.domains)};
            }
            const Found& owner =
                found.upstream_owner.empty() ? found : found_[found.upstream_owner];
            table.routes.push_back({*std::move(found.noted), owner.upstreams});
            if (!read_login_note(found.login_note, table.routes.back())) return std::nullopt;
        }
        return table;
    }

    std::string_view rest_;
    std::map<std::string_view, Found> found_;  ///< By the name of the upstream.
    std::vector<std::string_view> order_;
    std::vector<Network> bans_;
    std::map<std::string_view, std::string_view> names_of_;  ///< Applications, by their upstreams.
    std::uint16_t port_ = 0;    ///< The port of the current server block.
    std::string_view names_{};  ///< Names in the last server_name.
    std::string_view host_{};   ///< The last host that an `if` compared.
    std::string note_;          ///< The note before the next upstream.
    std::string login_note_;    ///< Likewise.
    std::string closed_;        ///< The note of the closed places.
};

/// Null if the text was rendered without reading certificates.
std::shared_ptr<const Certificates> certificates_in(std::string_view text) {
    Certificates read = read_certificates(text);
    const bool rejects = text.find("\n    ssl_reject_handshake on;\n") != std::string_view::npos;
    if (read == Certificates() && !rejects) return nullptr;
    return std::make_shared<const Certificates>(std::move(read));
}

std::string identity_in(std::string_view text) {
    const std::string lead = fmt::format("location = {} {{\n        return 200 ", identity_path);
    const std::size_t at = text.find(lead);
    if (at == std::string_view::npos) return "";
    const std::string_view identity = text.substr(at + lead.size(), identity_digits);
    return std::string(is_identity(identity) ? identity : "");
}

}  // namespace

std::string nginx_input_note(std::string_view text) {
    const auto has = [text](std::string_view words) {
        return text.find(words) != std::string_view::npos;
    };
    if (!has("\ngeo $scrimp_local")) return "";
    RenderOptions options;
    auto table = TextReader(text).read(options.https_port).value_or(service::RoutingTable());
    table.has_closed_guards = has(fmt::format("\n# {}\n", closed_guards_mark));
    options.ipv6 = has("listen [::]:");
    for (const auto& [version, line] :
         {std::pair(nginx_oldest, "\n    http2_max_field_size "),
          std::pair(nginx_with_http2_directive, "\n    http2 on;\n"),
          std::pair(nginx_keeping_idle, "\n    keepalive_min_timeout "),
          std::pair(nginx_with_early_hints, "\n    early_hints "),
          std::pair(nginx_keeping_by_default, "\n    keepalive 0;\n")}) {
        if (has(line)) options.proxy_version = version;
    }
    // The note says only whether there is a socket.
    if (has(fmt::format("location ^~ {} {{\n", challenge_path))) options.challenge_socket = "/";
    options.identity = identity_in(text);
    options.knows_hybrid_keys = has(fmt::format("\n    ssl_ecdh_curve {}", openssl_hybrid_group));
    options.learned = nginx_http_sentence(nginx_http_in(text));
    options.request_capacity = nginx_capacity_in(text);
    options.away = read_away(text);
    options.foreign_ports = foreign_ports_in(text, table);
    for (const service::Domain& name : options.away) {
        // Only the domain of a closed site is named exactly.
        if (!has("\n    server_name " + name.text() + ";\n")) continue;
        table.closed.push_back({.name = *service::Name::parse("closed"),
                                .listen_port = options.https_port,
                                .application_port = 1,
                                .protocol = service::Protocol::Http,
                                .domains = {name}});
    }
    options.error_page = read_operators_page(text);
    options.certificates = certificates_in(text);
    options.busy_certificates = busy_certificates_in(text);
    return input_note(table, options);
}

Result<void> check_nginx_rendering(std::string_view text, RenderOptions options) {
    return read_input_note(nginx_input_note(text), options).and_then([&](const auto& table) {
        return check_equal(text, generation_in_comment(text), render_nginx(table, options));
    });
}

}  // namespace scrimp::proxy
