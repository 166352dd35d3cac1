#include "proxy/haproxy/backend.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/haproxy/concurrency.h"
#include "proxy/haproxy/logs.h"
#include "proxy/haproxy/passwords.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {
namespace {

using service::Options;
using service::Protocol;

/// All of these support weights, and their change at runtime.
std::string_view algorithm_of(std::optional<service::Balance> balance) {
    switch (balance.value_or(service::Balance::RoundRobin)) {
        case service::Balance::RoundRobin:
            return "roundrobin";
        case service::Balance::LeastConnections:
            return "leastconn";
        case service::Balance::IpHash:
            return "source";
        case service::Balance::RandomTwo:
            return "random(2)";
    }
    return "roundrobin";
}

/// Parameters for TLS to a backend. The name for SNI, which the certificate must have if
/// `required`, is Options::tls_name or the requested host. Only the application's domains get here.
std::string tls_to_backend(const Options& options, std::string_view ca_path) {
    std::string verify = "none";
    if (options.verify_backend.value_or(false)) {
        verify = fmt::format("required ca-file {}", ca_path);
    }
    if (!options.tls_name.empty())
        return fmt::format(" ssl verify {} sni str({})", verify, own_tls_name(options));
    return fmt::format(" ssl verify {} sni req.hdr(host),host_only", verify);
}

class BackendWriter {
  public:
    BackendWriter(Text& text, const HaproxyBackend& backend)
        : text_(text),
          backend_(backend),
          application_(backend.route.application),
          options_(*application_.options),
          stream_(!has_requests(application_)) {}

    void write() {
        write_haproxy_users(text_, backend_.name, options_);
        text_.blank();
        text_.line(fmt::format("backend {} from {}", backend_.name, defaults()));
        rule(fmt::format("balance {}", algorithm_of(options_.balance)));
        // Few clients change their backend when another one comes or goes.
        if (options_.balance == service::Balance::IpHash) rule("hash-type consistent");
        if (!options_.error_page.empty()) write_haproxy_errors(text_, options_.error_page);
        if (options_.backend_keepalive == false) rule("option http-server-close");
        cookie();
        timeouts();
        if (stream_) {
            write_haproxy_stream_rules(text_, options_);
        } else {
            if (backend_.is_logged) write_haproxy_application(text_, application_);
            write_haproxy_rules(text_, backend_);
        }
        write_haproxy_concurrency(text_, backend_);
        servers();
    }

  private:
    void rule(std::string_view words) { text_.line(fmt::format("    {}", words)); }

    [[nodiscard]] std::string_view defaults() const {
        if (stream_) return haproxy_stream;
        return options_.compression.value_or(true) ? haproxy_compressed : haproxy_defaults;
    }

    /// The cookie's value is made from the server's address, not from its slot: slots change their
    /// address at runtime. So a cookie leads to the same backend on other balancers and after a
    /// reload.
    void cookie() {
        if (options_.sticky_cookie.empty()) return;
        rule(fmt::format("cookie {} insert indirect nocache httponly{} attr SameSite=Lax dynamic",
                         haproxy_quoted(options_.sticky_cookie), backend_.tls ? " secure" : ""));
        rule(fmt::format("dynamic-cookie-key {}", backend_.cookie_key));
    }

    void timeouts() {
        if (options_.connect_timeout) {
            rule(fmt::format("timeout connect {}", haproxy_duration(*options_.connect_timeout)));
        }
        if (!options_.read_timeout) {
            if (is_grpc(application_.protocol)) rule("timeout server 1h");
            if (!stream_) {
                // Any request but that for a page may receive an event stream. The server's timeout
                // also runs while a client pauses in an upload.
                rule(
                    "http-request set-timeout server 1h if !{ req.fhdr(Accept) -m beg text/html } "
                    "|| { req.hdr(Accept) -i -m sub "
                    "text/event-stream } || { req.body_size gt 16000 } || "
                    "{ req.hdr(Transfer-Encoding) -m found }");
            }
            return;
        }
        rule(fmt::format("timeout server {}", haproxy_duration(*options_.read_timeout)));
        rule(fmt::format("timeout tunnel {}", haproxy_duration(*options_.read_timeout)));
    }

    [[nodiscard]] std::string connection() const {
        std::string words;
        switch (application_.protocol) {
            case Protocol::Https:
                if (!stream_) words = tls_to_backend(options_, backend_.ca_path);
                break;
            case Protocol::Grpc:
                words = " proto h2";
                break;
            case Protocol::Grpcs:
                words = tls_to_backend(options_, backend_.ca_path) + " alpn h2";
                break;
            case Protocol::Http:
            case Protocol::Tcp:
            case Protocol::Udp:
                break;
        }
        if (options_.proxy_protocol.value_or(false)) words += " send-proxy-v2";
        return words;
    }

    void servers() {
        const std::string words = connection();
        if (!stream_) {
            // HAProxy has no timeout for idle connections: it closes half of the spare ones at each
            // step. The last of 64 goes after 1.9 s. Shorter steps would close needed ones.
            rule("default-server pool-max-conn 64 pool-purge-delay 250ms" + words);
        } else if (!words.empty()) {
            rule("default-server" + words);
        }
        std::size_t place = 0;
        for (const auto& upstream : backend_.route.upstreams) {
            rule(fmt::format("server s{} {} weight {}", ++place, upstream.endpoint.text(),
                             upstream.weight));
        }
        rule(fmt::format("server-template s {}-{} 127.0.0.1:1 disabled", place + 1,
                         place + backend_.spare_places));
    }

    Text& text_;
    const HaproxyBackend& backend_;
    const service::Application& application_;
    const Options& options_;
    bool stream_;
};

}  // namespace

std::string haproxy_duration(Duration duration) {
    return fmt::format("{}ms", std::chrono::ceil<std::chrono::milliseconds>(duration).count());
}

void write_haproxy_backend(Text& text, const HaproxyBackend& backend) {
    BackendWriter(text, backend).write();
}

bool is_haproxy_server(std::string_view line) {
    const auto take = [&line](std::string_view words, std::string_view then) {
        if (!line.starts_with(words)) return false;
        const std::size_t end = std::min(line.find_first_not_of(then, words.size()), line.size());
        line.remove_prefix(end);
        return end > words.size();
    };
    if (take("    server-template s ", "0123456789-")) return line == " 127.0.0.1:1 disabled";
    return take("    server s", "0123456789") && take(" ", "0123456789abcdef.:[]") &&
           take(" weight ", "0123456789") && line.empty();
}

std::optional<std::string> lacks_haproxy(const service::Application& application) {
    const Options& options = *application.options;
    if (application.protocol == Protocol::Udp) return "protocol: haproxy does not carry udp";
    if (const auto key = option_of_requests(options); key && !has_requests(application)) {
        return std::string(*key) + ": this option needs HTTP, and " +
               (passes_tls(application) ? "TLS is passed on" : "the protocol is tcp");
    }
    if (options.share) return "share: haproxy cannot check links; nginx can";
    if (options.bots > service::Bots::Allow) return "bots: not available with haproxy; use nginx";
    if (options.tls == true) return "tls: not available with haproxy; use nginx";
    if (runs_php(options)) return "php: not available with haproxy; use nginx";
    if (!options.folder.empty()) return "folder: haproxy serves no files; nginx and caddy do";
    if (!options.application_socket.empty()) {
        return "application-socket: haproxy cannot reach it from its chroot; use a port on "
               "127.0.0.1";
    }
    if (options.buffer_uploads == true)
        return "buffer-uploads: haproxy cannot save a body; nginx can";
    if (options.canary && options.balance == service::Balance::LeastConnections) {
        return std::string(service::option_key::canary) +
               ": with the balance least-conn haproxy splits traffic by share only under load";
    }
    if (!options.sticky_cookie.empty() && find_header(options.request_headers, "Cookie")) {
        return std::string(service::option_key::request_headers) +
               ": haproxy needs to read the sticky cookie from 'Cookie'";
    }
    if (options.send_timeout) {
        return std::string(service::option_key::send_timeout) +
               ": haproxy uses one timeout for both sending to and reading from a backend; use "
               "read-timeout";
    }
    const bool has_apr1 = std::ranges::any_of(
        options.basic_auth, [](const auto& who) { return who.hash.starts_with("$apr1$"); });
    if (has_apr1) {
        return std::string(service::option_key::basic_auth) +
               ": haproxy does not know hashes that begin with $apr1$; `openssl passwd -6` makes "
               "one that it knows";
    }
    return lacks_haproxy_room(options);
}

namespace {

/// The page in one line: between single quotes only a quote has a meaning, and outside of them `\n`
/// is a newline.
std::string in_one_line(std::string_view page) {
    std::string quoted = "'";
    for (const char c : page) {
        if (c == '\'') {
            quoted += R"('\'')";
        } else if (c == '\n') {
            quoted += R"('\n')";
        } else {
            quoted += c;
        }
    }
    return quoted + "'";
}

}  // namespace

std::string haproxy_page(std::string_view page) {
    return fmt::format("content-type '{}' string {} hdr Retry-After {} hdr Cache-Control no-store",
                       unavailable_page_type, in_one_line(page.empty() ? unavailable_page : page),
                       retry_after_seconds);
}

void write_haproxy_errors(Text& text, std::string_view page) {
    const std::string answer = haproxy_page(page);
    for (const int status : {502, 503}) {
        text.line(fmt::format("    http-error status {} {}", status, answer));
    }
    text.line(fmt::format(
        "    http-error status 504 content-type '{}' string {} hdr Cache-Control no-store",
        unavailable_page_type, in_one_line(page.empty() ? late_page : page)));
}

namespace {

/// HAProxy's default, tune.bufsize.
constexpr std::size_t usual_buffer_bytes = 16384;
/// HAProxy's default, tune.maxrewrite.
constexpr std::size_t usual_room = 1024;
/// For the headers that every request and answer gets.
constexpr std::size_t own_room = 640;
/// For the headers of a login service: a user's groups, or a session in three cookies.
constexpr std::size_t identity_room = 13'000;
/// HAProxy keeps at most half of a buffer free, and the buffer grows with the room.
constexpr std::size_t room_max = usual_buffer_bytes - usual_room;
/// HAProxy's note on each header, in the same buffer.
constexpr std::size_t note_bytes = 8;

constexpr std::string_view size_key = "tune.bufsize ";
constexpr std::string_view room_key = "tune.maxrewrite ";
constexpr std::string_view sentence = "The buffers of HAProxy have bytes: ";

std::size_t room_for(const std::vector<service::Header>& headers) {
    std::size_t bytes = own_room;
    for (const auto& [name, value] : headers) {
        if (!value.empty()) bytes += name.size() + value.size() + note_bytes;
    }
    return bytes;
}

/// The number after the last line that begins with `key`, white space aside. Since HAProxy 3.1
/// a size may end with k, m or g.
std::optional<std::size_t> number_after(std::string_view key, std::string_view text) {
    std::optional<std::size_t> found;
    for (auto at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
        const std::size_t line = text.substr(0, at).rfind('\n') + 1;  // 0 in the first line.
        if (text.substr(line, at - line).find_first_not_of(" \t") != std::string_view::npos)
            continue;
        const std::size_t digits =
            std::min(text.find_first_not_of(" \t", at + key.size()), text.size());
        std::size_t number = 0;
        const auto read = std::from_chars(text.data() + digits, text.data() + text.size(), number);
        if (read.ec != std::errc()) continue;
        const std::string_view rest = text.substr(static_cast<std::size_t>(read.ptr - text.data()));
        const auto unit = std::string_view("kKmMgG").find(rest.empty() ? ' ' : rest.front());
        found = unit == std::string_view::npos ? number : number << (10 * (unit / 2 + 1));
    }
    return found;
}

/// The size of the operator's buffers, if `said` has the sentence.
std::optional<std::size_t> buffer_bytes_in(std::string_view said) {
    const auto found = number_after(sentence, said);
    // A larger one is the operator's mistake, which HAProxy reports.
    constexpr std::size_t most = std::size_t{1} << 30;
    return found && *found <= most ? found : std::nullopt;
}

std::size_t buffer_bytes(const RenderOptions& options) {
    return buffer_bytes_in(options.learned).value_or(usual_buffer_bytes);
}

}  // namespace

void write_haproxy_header_room(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table) {
    std::size_t room = usual_room;
    for (const service::Route& route : table.routes) {
        const service::Options& asked = *route.application.options;
        room = std::max({room, room_for(asked.request_headers), room_for(asked.response_headers)});
        if (asked.forward_auth) room = std::max(room, identity_room);
    }
    if (room == usual_room) return;
    text.line("global");
    text.line(fmt::format("    {}{}", size_key, buffer_bytes(options) + room - usual_room));
    text.line(fmt::format("    {}{}", room_key, room));
    text.blank();
}

std::optional<std::string> lacks_haproxy_room(const service::Options& options) {
    for (const auto& [key, headers] :
         {std::pair(service::option_key::request_headers, &options.request_headers),
          std::pair(service::option_key::response_headers, &options.response_headers)}) {
        if (room_for(*headers) <= room_max) continue;
        return fmt::format("{}: haproxy allows at most {} bytes for these headers in total", key,
                           room_max - own_room);
    }
    return std::nullopt;
}

std::string haproxy_buffer_sentence(std::string_view text, std::string_view main) {
    const auto size = number_after(size_key, text);
    const auto room = number_after(room_key, text);
    const std::size_t wanted = number_after(size_key, main).value_or(usual_buffer_bytes);
    if (!size || !room || *size + usual_room == wanted + *room) return "";
    return fmt::format("{}{}\n", sentence, wanted);
}

bool learn_haproxy_buffer(std::string_view said, RenderOptions& options) {
    const auto found = buffer_bytes_in(said);
    if (!found || *found == buffer_bytes(options)) return false;
    options.learned = fmt::format("{}{}", sentence, *found);
    return true;
}

}  // namespace scrimp::proxy
