#include "proxy/nginx/stream.h"

#include <algorithm>
#include <filesystem>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/lines.h"
#include "proxy/generator/ban_files.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/login.h"
#include "proxy/generator/names.h"
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/passwords.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/tls.h"

namespace scrimp::proxy {
namespace {

using service::Options;

constexpr std::string_view place_words = "# For a stream block, in ";
constexpr std::string_view main_block_words = "\n# For the main block, in ";
constexpr std::string_view head_of_file =
    "# Written by Scrimp LB and overwritten with the next change: do not edit.\n";

/// Longest time without data in either direction. Databases and their pools keep TCP connections
/// for long. UDP has no end of a connection, and each client holds a socket until the timeout.
constexpr Duration tcp_timeout = std::chrono::hours{1};
constexpr Duration udp_timeout = default_transfer_timeout;

/// Lets a client that has closed its sending half still receive the response.
void write_half_close(Text& text, const RenderOptions& options) {
    constexpr std::uint32_t half_close_since = 1'021'004;
    if (nginx_version(options) >= half_close_since) text.line("proxy_half_close on;");
}

/// A banned client's connection goes to an upstream with this prefix, which has no live server.
/// Unlike `deny`, the lookup takes the same time for any number of bans.
constexpr std::string_view banned_prefix = "banned-";

void write_stream_bans(Text& text, std::span<const Network> bans) {
    write_ban_list(text, bans);
    text.line(fmt::format("map $scrimp_banned $scrimp_ban_prefix {{ 1 {}; }}", banned_prefix));
}

class StreamWriter {
  public:
    StreamWriter(Text& text, const service::Route& route, const std::string& name,
                 const RenderOptions& render, bool has_bans)
        : text_(text),
          route_(route),
          options_(*route.application.options),
          name_(name),
          udp_(route.application.protocol == service::Protocol::Udp),
          render_(render),
          has_bans_(has_bans) {}

    /// `inner`: where an application that holds its own certificate listens.
    void write(std::string_view zone, std::string_view inner, const NginxTls& tls) {
        text_.open(fmt::format("upstream {}", name_));
        text_.line(zone);
        write_servers(text_, options_.balance.value_or(service::Balance::RoundRobin),
                      route_.upstreams, {.failures_max = nginx_failures_max});
        text_.close();
        if (has_bans_)
            text_.line(
                fmt::format("upstream {}{} {{ server 127.0.0.1:1 down; }}", banned_prefix, name_));
        text_.open("server");
        if (nginx_http(render_).links_logs) write_nginx_error_log(text_, render_);
        if (passes_tls(route_.application)) {
            write_nginx_inner_listen(text_, inner, "");
        } else if (is_tls_stream(route_.application)) {
            write_nginx_stream_listen(text_, render_, route_.application.listen_port, " ssl");
            tls.write_for_stream(text_, route_.application);
        } else if (udp_) {
            write_nginx_udp_listen(text_, render_, route_.application.listen_port);
        } else {
            write_nginx_stream_listen(text_, render_, route_.application.listen_port, "");
        }
        for (const Network& network : options_.deny) {
            text_.line(fmt::format("deny {};", network.text()));
        }
        for (const Network& network : options_.allow) {
            text_.line(fmt::format("allow {};", network.text()));
        }
        if (!options_.allow.empty()) text_.line("deny all;");
        write_stream_share(text_, render_, passes_tls(route_.application));
        const Duration connect = options_.connect_timeout.value_or(default_connect_timeout);
        text_.line(fmt::format("proxy_connect_timeout {};", nginx_time(connect)));
        text_.line(fmt::format("proxy_next_upstream_timeout {};",
                               nginx_time(connect * tries_worth_of_connecting)));
        text_.line(fmt::format("proxy_timeout {};", nginx_time(options_.read_timeout.value_or(
                                                        udp_ ? udp_timeout : tcp_timeout))));
        if (!udp_) write_half_close(text_, render_);
        if (options_.proxy_protocol.value_or(false)) text_.line("proxy_protocol on;");
        text_.line(fmt::format("proxy_pass {}{};", has_bans_ ? "${scrimp_ban_prefix}" : "", name_));
        text_.close();
    }

  private:
    Text& text_;
    const service::Route& route_;
    const Options& options_;
    const std::string& name_;
    bool udp_;
    const RenderOptions& render_;
    bool has_bans_;
};

/// `number` counts the applications whose TLS is passed on.
std::string inner_address(std::size_t number, std::uint16_t port) {
    return fmt::format("127.85.{}.{}:{}", number / 256, number % 256, port);
}

/// Sends each connection on by the name in its handshake. `inner`: the addresses of routes.
void write_sorting_by_name(Text& text, const RenderOptions& options, std::uint16_t port,
                           const std::vector<HandshakeName>& names,
                           const std::vector<std::string>& inner) {
    const std::string own = nginx_inner_address(options, port);
    text.open(fmt::format("map $ssl_preread_server_name $scrimp_tls_{}", port));
    text.line(fmt::format("default {};", own));
    for (const auto& [domain, route] : names) {
        const bool is_wild = domain->text().starts_with('*');
        text.line(fmt::format("\"~*{}{}$\" {};", is_wild ? "." : "^",
                              nginx_pattern(domain->text().substr(is_wild ? 1 : 0)),
                              route ? inner[*route] : own));
    }
    text.close();
    text.open("server");
    if (nginx_http(options).links_logs) write_nginx_error_log(text, options);
    write_nginx_stream_listen(text, options, port, "");
    text.line("ssl_preread on;");
    text.line("proxy_protocol on;");
    text.line("proxy_timeout 24h;");  // The longest read-timeout.
    write_half_close(text, options);
    text.line(fmt::format("proxy_pass $scrimp_tls_{};", port));
    text.close();
}

/// Behind the PROXY protocol, the firewall does not see the client's address.
StreamPorts ports_for_firewall(const service::RoutingTable& table, const RenderOptions& options) {
    StreamPorts ports;
    if (!tests_ban_files(options) || !options.proxy_protocol_from.empty()) return ports;
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (has_requests(application)) continue;
        const bool is_udp = application.protocol == service::Protocol::Udp;
        (is_udp ? ports.udp : ports.tcp).insert(application.listen_port);
    }
    return ports;
}

void write_as_comments(Text& text, Text file) {
    const std::string block = file.take();
    for (std::string_view rest = block; !rest.empty();) {
        text.line(fmt::format("{}{}", nginx_stream_mark, take_line(rest)));
    }
}

}  // namespace

void write_streams(Text& text, const service::RoutingTable& table,
                   const std::vector<service::ClosedPlace>& closed,
                   const std::vector<std::string>& names, const RenderOptions& options,
                   const NginxTls& tls) {
    if (options.stream_target_path.empty()) return;
    text.blank();
    write_stream_ports(text, ports_for_firewall(table, options));
    if (!options.target_path.empty()) {
        text.line(fmt::format("{}{}", main_block_words.substr(1),
                              nginx_main_block_path(options.target_path)));
    }
    text.line(fmt::format("{}{}", place_words, options.stream_target_path));
    std::size_t kilobytes = nginx_zone_base_kilobytes;  // One zone for all upstreams, as for HTTP.
    for (const service::Route& route : table.routes) {
        if (!has_requests(route.application)) kilobytes += 1 + route.upstreams.size();
    }
    std::string zone = fmt::format("zone scrimp_streams {}k;", kilobytes);
    std::vector<std::string> inner(table.routes.size());
    std::size_t passed = 0;
    bool is_first = true;
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        const service::Application& application = table.routes[i].application;
        if (has_requests(application)) continue;
        if (passes_tls(application)) inner[i] = inner_address(++passed, application.listen_port);
        write_note(text, application);
        Text file;
        if (std::exchange(is_first, false)) {
            write_stream_share_zones(file);
            if (table.bans) write_stream_bans(file, *table.bans);
        }
        StreamWriter(file, table.routes[i], names[i], options, !table.bans->empty())
            .write(zone, inner[i], tls);
        zone = "zone scrimp_streams;";
        write_as_comments(text, std::move(file));
    }
    for (const auto& [port, its_names] : handshake_names(table, closed)) {
        Text file;
        write_sorting_by_name(file, options, port, its_names, inner);
        write_as_comments(text, std::move(file));
    }
}

std::optional<ExtraFile> nginx_stream_in(std::string_view text) {
    std::optional<ExtraFile> file;
    while (!text.empty()) {
        const std::string_view line = take_line(text);
        if (line.starts_with(place_words)) {
            file = ExtraFile{.contents = std::string(head_of_file),
                             .path = std::string(line.substr(place_words.size()))};
        } else if (file && line.starts_with(nginx_stream_mark)) {
            file->contents.append(line.substr(nginx_stream_mark.size())).append("\n");
        }
    }
    return file;
}

std::string nginx_main_block_path(std::string_view target) {
    const std::filesystem::path path(target);
    return path.parent_path() / ("." + path.filename().string() + ".main");
}

std::optional<ExtraFile> nginx_main_block_in(std::string_view text) {
    const std::size_t at = text.find(main_block_words);
    if (at == std::string_view::npos) return std::nullopt;
    std::string_view rest = text.substr(at + main_block_words.size());
    ExtraFile file{.contents = std::string(head_of_file), .path = std::string(take_line(rest))};
    const auto stream = nginx_stream_in(rest);
    if (stream && stream->contents != head_of_file && nginx_http_in(text).needs_stream_block)
        file.contents += "stream {\n" + stream->contents.substr(head_of_file.size()) + "}\n";
    return file;
}

std::vector<ExtraFile> nginx_extra_files(std::string_view text) {
    std::vector<ExtraFile> files;
    if (auto stream = nginx_stream_in(text)) files.push_back(*std::move(stream));
    if (auto main_block = nginx_main_block_in(text)) files.push_back(*std::move(main_block));
    std::string note;
    while (!text.empty()) {
        const std::string_view line = take_line(text);
        if (line.starts_with(nginx_note_mark)) {
            note += line.substr(nginx_note_mark.size());
            continue;
        }
        if (note.empty()) continue;
        const auto application = read_note(note);
        note.clear();
        if (!application) continue;
        const Options& asked = *application->options;
        if (!asked.basic_auth.empty())
            files.push_back({.contents = nginx_passwords(asked.basic_auth)});
        if (!asked.client_ca.empty())
            files.push_back({.contents = client_ca_file(asked.client_ca), .is_checked = true});
    }
    return files;
}

}  // namespace scrimp::proxy
