#include "proxy/nginx/location.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/lines.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/forwarded_for.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"
#include "service/application/option_values.h"
#include "service/routing/places.h"

namespace scrimp::proxy {
namespace {

/// Answers of up to 32 kB of headers fit in. The buffers are for answers that ask to be buffered,
/// and nginx refuses sizes that do not match.
constexpr std::array<std::string_view, 4> buffer_sizes = {
    "buffer_size 64k", "buffers 8 32k", "busy_buffers_size 64k", "temp_file_write_size 64k"};

/// A request header for backends, unless the application overrides it.
struct ShownHeader {
    std::string_view name;
    std::string_view value;
};

std::vector<ShownHeader> shown_headers(const RenderOptions& options, bool plain, bool upgrades) {
    const NginxRequest request = nginx_request(options, plain);
    return {{"Host", "$host$scrimp_port"},
            {"Connection", upgrades ? "$scrimp_connection" : "''"},
            {"Upgrade", upgrades ? "$scrimp_upgrade" : "''"},
            {"X-Real-IP", request.client},
            {"X-Forwarded-For", request.client},
            {"X-Forwarded-Proto", request.scheme},
            {"X-Forwarded-Host", request.host},
            {"X-Request-ID", "$request_id"}};
}

/// Writes the headers that backends get, but for those in `own`. An empty value removes a header.
/// `upgrades`: the connection may be upgraded.
void write_backend_headers(Text& text, const RenderOptions& options, bool plain, bool upgrades,
                           std::string_view module, const std::vector<service::Header>& own) {
    const auto write = [&](std::string_view name, std::string_view value) {
        if (find_header(own, name) != nullptr) return;
        text.line(fmt::format("{}_set_header {} {};", module, name, value));
    };
    for (const auto& [name, value] : shown_headers(options, plain, upgrades)) {
        // Upgrades exist only in HTTP/1.1.
        const bool upgrade = name == "Connection" || name == "Upgrade";
        if (!upgrade || module != "grpc") write(name, value);
    }
    for (const std::string_view name : removed_headers) write(name, "''");
    for (const std::string_view name : connection_headers) write(name, "''");
}

/// Verification depth for a backend's certificate and the intermediate ones.
constexpr int certificates_between_max = 3;

/// Offers HTTP/3 to clients.
void write_offer(Text& text, const RenderOptions& options) {
    if (options.http3)
        text.line(fmt::format("add_header Alt-Svc {} always;", nginx_offer_of_http3));
}

void write_gzip(Text& text) {
    text.line("gzip on;");
    text.line("gzip_vary on;");
    text.line("gzip_proxied any;");
    text.line(fmt::format("gzip_min_length {};", compressed_bytes_min));
    std::string types;
    for (const std::string_view type : compressed_types) {
        // nginx always compresses this type, and warns if it is listed.
        if (type != page_type) types.append(" ").append(type);
    }
    text.line(fmt::format("gzip_types{};", types));
}

/// `any_case`: /Admin is /admin too.
std::string head_of(std::string_view path, bool any_case) {
    if (path.starts_with('@')) return fmt::format("location {}", path);
    if (path == "/") return "location /";
    return fmt::format("location {} \"^{}{}\"", any_case ? "~*" : "~", nginx_pattern(path),
                       path.ends_with('/') ? "" : "(/|$)");
}

/// The locations of a place. nginx's timeouts and buffers accept no variables, so requests that
/// need others are passed on in a location of their own.
enum class Traffic : std::uint8_t {
    Usual,
    Streams,     ///< Upgrades and event streams, which may be silent for long.
    Uploads,     ///< Large bodies and those of unknown length, which nginx would save to the disk.
    Preflights,  ///< Requests of CORS that need no password.
};

constexpr std::string_view preflights_location = "@scrimp_preflights";
constexpr std::string_view limited_location = "@scrimp_limited";

void write_line_if(Text& text, std::string_view condition, std::string_view line) {
    text.open(fmt::format("if ({})", condition));
    text.line(line);
    text.close();
}

/// Sends requests of other traffic to their locations, whose names end with `suffix`.
void write_sorting(Text& text, std::string_view suffix) {
    write_line_if(text, "$scrimp_traffic", "return 418;");
    text.line(fmt::format("error_page 418 = \"${{scrimp_traffic}}{}\";", suffix));
}

/// `read_timeout` and `send_timeout` are those that the application asks for.
void write_traffic(Text& text, Traffic traffic, bool has_read_timeout, bool has_send_timeout) {
    if (traffic == Traffic::Streams) {
        if (!has_read_timeout) text.line("proxy_read_timeout 1h;");
        if (!has_send_timeout) text.line("proxy_send_timeout 1h;");
        return;
    }
    // Only a stream can answer with status 101. Otherwise the header would offer an upgrade of the
    // connection to the backend, and clients of HTTP/2 refuse the answer.
    text.line("proxy_hide_header Upgrade;");
    if (traffic == Traffic::Uploads) text.line("proxy_request_buffering off;");
}

/// Sends preflight requests to their location: OPTIONS with an origin and the method that is asked
/// for. No header has a line end.
void write_sorting_of_preflights(Text& text, std::string_view preflights) {
    text.line(
        "set $scrimp_preflight "
        "\"$request_method\\n$http_access_control_request_method\\n$http_origin\";");
    write_line_if(text, "$scrimp_preflight ~ \"^OPTIONS\\n[^\\n]+\\n[^\\n]\"", "return 420;");
    text.line(fmt::format("error_page 420 = {};", preflights));
}

class PlaceWriter {
  public:
    PlaceWriter(Text& text, const NginxPlace& place)
        : text_(text),
          place_(place),
          options_(*place.application.options),
          module_(is_grpc(place.application.protocol) ? "grpc" : "proxy") {}

    void write() {
        const bool sorts = !is_grpc(place_.application.protocol) && !is_named();
        const bool skips = skips_preflights(options_) && !is_named();
        text_.open(head_of(place_.path, has_guard(options_)));
        write_nginx_site(text_, place_.options, place_.site);
        redirects();
        if (skips) write_sorting_of_preflights(text_, named(preflights_location));
        if (sorts) write_sorting(text_, named(""));
        // Needed for the 503 page in those locations.
        if (skips || sorts) text_.line("recursive_error_pages on;");
        proxying(Traffic::Usual);
        text_.close();
        if (sorts) {
            apart(nginx_streams, Traffic::Streams);
            apart(nginx_uploads, Traffic::Uploads);
        }
        if (skips) apart(preflights_location, Traffic::Preflights);
        if (options_.rate_limit) {
            write_limit_refusal(text_, named(limited_location), *options_.rate_limit);
        }
    }

  private:
    [[nodiscard]] bool is_named() const { return place_.path.starts_with('@'); }
    [[nodiscard]] std::string named(std::string_view location) const {
        return fmt::format("{}_{}", location, place_.number);
    }

    void apart(std::string_view location, Traffic traffic) {
        text_.open(fmt::format("location {}", named(location)));
        proxying(traffic);
        text_.close();
    }

    void redirects() {
        www();
        for (const auto& [from, to, status] : options_.redirects) {
            text_.open(fmt::format("if ($uri = {})", nginx_quoted(from)));
            text_.line(fmt::format("return {} {};", status, nginx_quoted(to)));
            text_.close();
        }
        if (!options_.redirects.empty()) text_.line("absolute_redirect off;");
    }

    void proxying(Traffic traffic) {
        addresses();
        if (traffic != Traffic::Preflights) password();
        if (options_.rate_limit) {
            write_limit(text_, place_.limit_zone, *options_.rate_limit, named(limited_location));
        }
        answer_headers();
        if (options_.compression.value_or(true)) {
            write_gzip(text_);
        } else {
            text_.line("gzip off;");
        }
        request(traffic);
        backend_tls();
        write_if_unavailable(text_, options_.error_page);
    }

    void addresses() {
        for (const auto& network : options_.deny) text_.line("deny " + network.text() + ";");
        if (options_.allow.empty()) return;
        for (const auto& network : options_.allow) text_.line("allow " + network.text() + ";");
        text_.line("deny all;");
        if (place_.options.trusted_proxies.empty()) return;
        const std::string_view client = nginx_request(place_.options, place_.plain).client;
        write_line_if(text_, fmt::format("{} = {}", client, unknown_client), "return 403;");
    }

    void password() {
        if (options_.basic_auth.empty()) return;
        // The name alone could be "off", which disables the password in nginx.
        text_.line(fmt::format("auth_basic \"Password for {}\";", place_.application.name.text()));
        text_.line(fmt::format("auth_basic_user_file {};", place_.passwords));
    }

    void line_of(std::string_view directive, std::string_view value) {
        text_.line(fmt::format("{}_{} {};", module_, directive, value));
    }

    /// Redirects only between two domains of the application, so that the target is served.
    void www() {
        if (!options_.www) return;
        const auto& domains = place_.application.domains;
        for (const auto& domain : domains) {
            const auto with = service::Domain::parse("www." + domain.text());
            if (!with || !std::ranges::binary_search(domains, *with)) continue;
            const bool add = *options_.www == service::Www::Add;
            text_.open(fmt::format("if ($host = {})", add ? domain.text() : with->text()));
            text_.line(fmt::format("return 301 {}://{}$scrimp_port$request_uri;",
                                   nginx_request(place_.options, place_.plain).scheme,
                                   add ? with->text() : domain.text()));
            text_.close();
        }
    }

    void answer_headers() {
        write_default_headers(text_, [this](const DefaultHeader& header) {
            return !(header.hsts && place_.plain) && asks_for(options_, header) &&
                   find_header(options_.response_headers, header.name) == nullptr;
        });
        if (place_.options.http3 && find_header(options_.response_headers, "Alt-Svc") == nullptr) {
            write_offer(text_, place_.options);
            line_of("hide_header", "Alt-Svc");
        }
        for (const auto& [name, value] : options_.response_headers) {
            line_of("hide_header", name);
            if (value.empty()) continue;
            text_.line(fmt::format("add_header {} {} always;", name, nginx_quoted(value)));
        }
        if (place_.set_cookie.empty()) return;
        text_.line(fmt::format("add_header Set-Cookie {} always;", place_.set_cookie));
    }

    void request(Traffic traffic) {
        const bool grpc = is_grpc(place_.application.protocol);
        // The length of a gRPC stream is not known, so it has no limit by default.
        const auto limit = grpc ? options_.body_limit_bytes.value_or(0) : options_.body_limit_bytes;
        if (limit) text_.line(fmt::format("client_max_body_size {};", *limit));
        line_of("pass", place_.to);
        headers(traffic == Traffic::Streams);
        const Duration connect = options_.connect_timeout.value_or(default_connect_timeout);
        line_of("connect_timeout", nginx_time(connect));
        line_of("next_upstream", "error timeout");
        line_of("next_upstream_tries", "0");
        line_of("next_upstream_timeout", nginx_time(time_for_tries(connect, options_)));
        if (grpc) {
            // A call may be silent for long, on both sides.
            line_of("buffer_size", "64k");
            if (!options_.read_timeout) line_of("read_timeout", "1h");
            if (!options_.send_timeout) {
                line_of("send_timeout", "1h");
                text_.line("client_body_timeout 1h;");
            }
        } else {
            text_.line("proxy_http_version 1.1;");
            write_traffic(text_, traffic, options_.read_timeout.has_value(),
                          options_.send_timeout.has_value());
        }
        if (options_.read_timeout) line_of("read_timeout", nginx_time(*options_.read_timeout));
        if (!options_.send_timeout) return;
        line_of("send_timeout", nginx_time(*options_.send_timeout));
        text_.line(fmt::format("client_body_timeout {};", nginx_time(*options_.send_timeout)));
    }

    /// A location with a header of its own does not inherit those of its server.
    void headers(bool upgrades) {
        const auto& own = options_.request_headers;
        if (module_ == "proxy" && own.empty() && !upgrades) return;
        write_backend_headers(text_, place_.options, place_.plain, upgrades, module_, own);
        for (const auto& [name, value] : own) {
            line_of("set_header", fmt::format("{} {}", name, nginx_quoted(value)));
        }
    }

    void backend_tls() {
        if (!speaks_tls(place_.application.protocol)) return;
        line_of("ssl_server_name", "on");
        line_of("ssl_name", "$host");
        if (has_several_tls_names(place_.application)) line_of("ssl_session_reuse", "off");
        if (!options_.verify_backend.value_or(false)) return;
        line_of("ssl_verify", "on");
        line_of("ssl_verify_depth", std::to_string(certificates_between_max));
        line_of("ssl_trusted_certificate", place_.ca);
    }

    Text& text_;
    const NginxPlace& place_;
    const service::Options& options_;
    /// nginx's module. Directives that both modules have differ only in this prefix.
    std::string_view module_;
};

}  // namespace

/// nginx's own limit of 8 kB refuses the cookies of many logins.
void write_header_size(Text& text, const RenderOptions& options) {
    if (!nginx_http(options).sizes_headers) text.line("large_client_header_buffers 4 32k;");
}

void write_backend_settings(Text& text, const RenderOptions& options, bool plain) {
    if (!options.trusted_proxies.empty()) {
        for (const Network& network : options.trusted_proxies) {
            text.line(fmt::format("set_real_ip_from {};", network.text()));
        }
        text.line("real_ip_header X-Forwarded-For;");
        text.line("real_ip_recursive on;");
    }
    write_header_size(text, options);
    // nginx's own limit is 1 MB.
    if (!nginx_http(options).limits_bodies) text.line("client_max_body_size 0;");
    // A forwarded request needs some 10 kB, which nginx would allocate 4 kB at a time.
    text.line("request_pool_size 12k;");
    // Answers are passed on as they come: a buffer would delay the pieces of a stream.
    text.line("proxy_buffering off;");
    for (const std::string_view size : buffer_sizes) text.line(fmt::format("proxy_{};", size));
    text.line("proxy_headers_hash_bucket_size 128;");
    // A backend that redirects to its own port, which clients may not reach.
    const NginxRequest request = nginx_request(options, plain);
    for (const char* scheme : {"http", "https"}) {
        text.line(fmt::format("proxy_redirect {}://$host:{}$scrimp_backend_port/ {}://{}/;", scheme,
                              nginx_answer, request.scheme, request.host));
    }
    write_backend_headers(text, options, plain, false, "proxy", {});
}

void write_proxying(Text& text, const RenderOptions& options, std::string_view to,
                    std::string_view otherwise, bool plain) {
    write_default_headers(text,
                          [plain](const DefaultHeader& header) { return !plain || !header.hsts; });
    write_offer(text, options);
    write_gzip(text);
    write_forwarding(text, options, "/", to, otherwise, plain);
    write_forwarding(text, options, nginx_streams, to, "", plain);
    write_forwarding(text, options, nginx_uploads, to, "", plain);
    write_unavailable(text, options);
}

void write_forwarding(Text& text, const RenderOptions& options, std::string_view location,
                      std::string_view to, std::string_view otherwise, bool plain) {
    text.open(fmt::format("location {}", location));
    if (!otherwise.empty()) write_line_if(text, fmt::format("{} = ''", to), otherwise);
    if (otherwise == to_tls) text.line(fmt::format("error_page 497 = {};", to_tls_location));
    if (location == "/") {
        write_sorting(text, "");
        text.line("recursive_error_pages on;");
    }
    text.line(fmt::format("proxy_pass {};", to));
    text.line("proxy_ssl_server_name on;");
    text.line("proxy_ssl_name $host;");
    text.line("proxy_http_version 1.1;");
    if (location == nginx_streams) write_backend_headers(text, options, plain, true, "proxy", {});
    write_traffic(text,
                  location == nginx_streams   ? Traffic::Streams
                  : location == nginx_uploads ? Traffic::Uploads
                                              : Traffic::Usual,
                  false, false);
    // The application's offer would lead to its own port.
    if (options.http3) text.line("proxy_hide_header Alt-Svc;");
    text.line(fmt::format("proxy_connect_timeout {}s;", default_connect_timeout.count()));
    text.line("proxy_next_upstream error timeout;");
    text.line("proxy_next_upstream_tries 0;");
    text.line(fmt::format("proxy_next_upstream_timeout {}s;",
                          (default_connect_timeout * tries_worth_of_connecting).count()));
    write_if_unavailable(text);
    text.close();
}

void write_place(Text& text, const NginxPlace& place) {
    PlaceWriter(text, place).write();
}

void write_closed_place(Text& text, std::string_view path, std::string_view page) {
    text.open(head_of(path, true));  // Its access rules are not known.
    text.line("return 503;");
    write_if_unavailable(text, page);
    text.close();
}

namespace {

/// A client takes 128 bytes of a zone.
constexpr std::size_t zone_kilobytes = limited_clients_max * 128 / 1000;

}  // namespace

std::string nginx_limit_zone(std::string_view upstream) {
    return fmt::format("limit_{}", upstream);
}

void write_limit_zone(Text& text, std::string_view zone, const service::RateLimit& limit) {
    text.line(fmt::format("limit_req_zone $binary_remote_addr zone={}:{}k rate={}r/{};", zone,
                          zone_kilobytes, limit.requests,
                          limit.period == std::chrono::seconds{1} ? 's' : 'm'));
}

void write_limit(Text& text, std::string_view zone, const service::RateLimit& limit,
                 std::string_view refusal) {
    // nginx's burst does not count the request that the rate admits.
    const std::string burst =
        limit.burst > 1 ? fmt::format(" burst={} nodelay", limit.burst - 1) : std::string();
    text.line(fmt::format("limit_req zone={}{};", zone, burst));
    text.line("limit_req_status 429;");
    text.line(fmt::format("error_page 429 = {};", refusal));
}

void write_limit_refusal(Text& text, std::string_view location, const service::RateLimit& limit) {
    text.open(fmt::format("location {}", location));
    text.line("default_type text/plain;");
    text.line(fmt::format("add_header Retry-After {} always;", retry_after(limit)));
    text.line("return 429 'Too Many Requests';");
    text.close();
}

namespace {

constexpr std::string_view unavailable_location = "@scrimp_unavailable";

/// With its quotes, a piece stays below nginx's limit for a word.
constexpr std::size_t piece_bytes = 4000;

/// Begins the lines that hold the operator's page for read_operators_page().
constexpr std::string_view operators_mark = "#page: ";
/// Below nginx's limit for a line.
constexpr std::size_t mark_line_bytes = 1000;

/// The page in nginx's syntax between double quotes, on one line, in pieces.
std::vector<std::string> pieces_of(std::string_view page) {
    std::vector<std::string> pieces(1);
    for (const char c : page) {
        std::string written(1, c);
        if (c == '"' || c == '\\') written.insert(0, 1, '\\');
        if (c == '\n') written = "\\n";
        if (pieces.back().size() + written.size() > piece_bytes) pieces.emplace_back();
        pieces.back() += written;
    }
    return pieces;
}

std::string variable(std::string_view key, std::size_t number) {
    return fmt::format("$scrimp_page_{}_{}", key, number);
}

void write_pieces(Text& text, std::string_view page) {
    const std::string key = error_page_key(page);
    const std::vector<std::string> pieces = pieces_of(page);
    for (std::size_t i = 0; i < pieces.size(); ++i) {
        text.open(fmt::format("geo {}", variable(key, i)));
        text.line(fmt::format("default \"{}\";", pieces[i]));
        text.close();
    }
}

std::string location_of(std::string_view page) {
    if (page.empty()) return std::string(unavailable_location);
    return fmt::format("{}_{}", unavailable_location, error_page_key(page));
}

/// `page` may be empty: ours.
void write_location(Text& text, const std::string& location, std::string_view page) {
    std::string body = fmt::format("'{}'", unavailable_page);
    if (!page.empty()) {
        body = "\"";
        for (std::size_t i = 0; i < pieces_of(page).size(); ++i)
            body += variable(error_page_key(page), i);
        body += '"';
    }
    text.open(fmt::format("location {}", location));
    text.line(fmt::format("default_type \"{}\";", unavailable_page_type));
    text.line(fmt::format("add_header Retry-After {} always;", retry_after_seconds));
    text.line("add_header Cache-Control no-store always;");
    text.line(fmt::format("return 503 {};", body));
    text.close();
}

}  // namespace

void write_pages(Text& text, const RenderOptions& options, const service::RoutingTable& table,
                 const std::vector<service::ClosedPlace>& closed) {
    const std::string coded = base64_encode(options.error_page);
    for (std::size_t at = 0; at < coded.size(); at += mark_line_bytes) {
        text.line(std::string(operators_mark) + coded.substr(at, mark_line_bytes));
    }
    std::set<std::string_view> pages = {options.error_page};
    for (const auto& route : table.routes) pages.insert(route.application.options->error_page);
    for (const auto& place : closed) pages.insert(place.application->options->error_page);
    for (const std::string_view page : pages) {
        if (!page.empty()) write_pieces(text, page);
    }
}

void write_if_unavailable(Text& text, std::string_view page) {
    text.line(fmt::format("error_page 502 503 504 =503 {};", location_of(page)));
}

void write_unavailable(Text& text, const RenderOptions& options,
                       std::vector<std::string_view> pages) {
    write_location(text, location_of({}), options.error_page);
    std::ranges::sort(pages);
    const auto repeated = std::ranges::unique(pages);
    pages.erase(repeated.begin(), repeated.end());
    for (const std::string_view page : pages) {
        if (!page.empty()) write_location(text, location_of(page), page);
    }
}

std::string read_operators_page(std::string_view text) {
    std::string coded;
    while (!text.empty()) {
        std::string_view line = take_line(text);
        if (line.starts_with(operators_mark)) {
            coded += line.substr(operators_mark.size());
        } else if (!coded.empty()) {
            break;
        }
    }
    return base64_decode(coded)
        .and_then([](const std::string& page) { return service::parse_error_page(page); })
        .value_or("");
}

void write_challenges(Text& text, std::string_view socket) {
    text.open(fmt::format("location ^~ {}", challenge_path));
    text.line(fmt::format("proxy_pass http://unix:{};", socket));
    // The daemon needs only the path.
    text.line("proxy_pass_request_headers off;");
    text.line("proxy_pass_request_body off;");
    text.line("proxy_set_header Content-Length '';");
    // The daemon is on this host. It answers within a millisecond or, when flooded, too late to
    // matter.
    text.line("proxy_connect_timeout 1s;");
    text.line("proxy_read_timeout 3s;");
    text.line("proxy_intercept_errors on;");
    // Else error pages would not work in not_ours_location.
    text.line("recursive_error_pages on;");
    text.line(fmt::format("error_page 400 404 405 500 502 503 504 = {};", not_ours_location));
    text.close();
}

}  // namespace scrimp::proxy
