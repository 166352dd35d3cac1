#include "proxy/nginx/concurrency.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "proxy/generator/concurrency.h"
#include "proxy/generator/hold.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/variables.h"
#include "service/members/policy.h"

namespace scrimp::proxy {
namespace {

/// The capacity of a worker after `scrimplb setup`.
constexpr std::uint32_t assumed_capacity = 2048;
/// nginx rejects a larger `limit_conn`.
constexpr std::uint32_t capacity_max = 65535;

constexpr std::string_view capacity_comment = "\n# Concurrent requests per worker: ";

constexpr std::string_view slot_log_format =
    "log_format scrimp_slot '$scrimp_slot $limit_conn_status';";

void write_share_zone(Text& text, std::string_view key, std::string_view suffix) {
    // A zone of 1 MB holds the counters of about 8,000 sites that have requests at the same time.
    text.line(fmt::format("limit_conn_zone {} zone={}{}:1m;", key, nginx_share_zone, suffix));
}

/// Writes the zone for SiteShare::dynamic. A request with an empty key is not counted.
void write_dynamic_zone(Text& text, const service::RoutingTable& table) {
    if (has_several_neighbours(table)) {
        text.line("# Assets over HTTP/2 do not count towards a site's lowest limit.");
        text.open("map $http2$uri $scrimp_dynamic");
        text.line("volatile;");
        text.line("default $scrimp_counted;");
        text.line(fmt::format("\"~^h2.*{}\" '';", asset_path_pattern));
        text.close();
    } else {
        write_nginx_variable(text, "scrimp_dynamic", "");
    }
    write_share_zone(text, "$scrimp_dynamic", "_dynamic");
}

std::string slot_counter(const service::Application& application) {
    return fmt::format("$scrimp_hour/$upstream_http_{}/{}", epoch_header,
                       concurrency_key(application));
}

}  // namespace

RenderOptions with_nginx_capacity(RenderOptions options, const service::RoutingTable& table) {
    std::uint32_t& capacity = options.request_capacity;
    capacity = capacity == 0 ? assumed_capacity : std::min(capacity, capacity_max);
    // With TLS passthrough, each visitor's connection also passes through a local connection.
    const auto is_passthrough = [](const service::Route& route) {
        return passes_tls(route.application);
    };
    if (std::ranges::any_of(table.routes, is_passthrough)) capacity = (capacity + 1) / 2;
    return options;
}

void write_capacity_comment(Text& text, std::uint32_t capacity) {
    if (capacity != 0) text.line(fmt::format("{}{}", capacity_comment.substr(1), capacity));
}

std::uint32_t nginx_capacity_in(std::string_view text) {
    const std::size_t start = text.find(capacity_comment);
    if (start == std::string_view::npos) return 0;
    text.remove_prefix(start + capacity_comment.size());
    return ascii::parse_integer<std::uint32_t>(take_line(text)).value_or(0);
}

void write_concurrency_zones(Text& text, const RenderOptions& options,
                             const service::RoutingTable& table) {
    write_nginx_variable(text, "scrimp_counted", "");
    write_share_zone(text, "$scrimp_counted", "");
    write_share_zone(text, "$scrimp_counted", "_ordinary");
    write_dynamic_zone(text, table);
    if (nginx_http(options).limits_connections) write_total_limit(text, options);
    const auto has_limit = [](const service::Route& route) {
        return route.application.options->concurrency_limit.has_value();
    };
    if (std::ranges::none_of(table.routes, has_limit)) return;
    text.open("map $time_iso8601 $scrimp_hour");
    text.line("\"~^([^:]+)\" $1;");
    text.close();
    text.line("limit_conn_zone $scrimp_counted zone=scrimp_concurrency_limit:1m;");
    if (options.hold_socket.empty()) return;
    write_nginx_variable(text, "scrimp_slot", "");
    text.line(slot_log_format);
}

void write_counted_site(Text& text, std::string_view site) {
    text.line(site.empty() ? "set $scrimp_counted '';"
                           : fmt::format("set $scrimp_counted $pid/{};", site));
}

bool queues_requests(const RenderOptions& options, const service::Application& application) {
    return application.options->concurrency_limit && service::can_hold_requests(application) &&
           !options.hold_socket.empty() && !nginx_http(options).limits_connections;
}

void write_counted_application(Text& text, const service::Application& application,
                               bool is_per_worker) {
    text.line(fmt::format("set $scrimp_counted {}/{};", is_per_worker ? "$pid" : "$scrimp_hour/",
                          concurrency_key(application)));
}

void write_slot(Text& text, const service::Application& application) {
    text.line(fmt::format("set $scrimp_slot $pid/$request_id/{};", concurrency_key(application)));
    text.line(fmt::format("auth_request_set $scrimp_counted {};", slot_counter(application)));
}

void write_slot_trial(Text& text, const service::Application& application) {
    text.line(fmt::format("set $scrimp_counted {};", slot_counter(application)));
    write_concurrency_limit(text, application.options->concurrency_limit.value_or(0),
                            hold_rejected_status);
    // nginx would execute `return` before `limit_conn`.
    text.line("root /dev/null;");
    text.line("try_files /none =204;");
}

void write_server_slot_log(Text& text, const RenderOptions& options) {
    text.line(
        fmt::format("access_log syslog:server=unix:{},nohostname scrimp_slot if=$scrimp_slot;",
                    slot_socket_of(options.hold_socket)));
}

void write_total_limit(Text& text, const RenderOptions& options, std::string_view suffix) {
    text.line(fmt::format("limit_conn {}{} {};", nginx_share_zone, suffix,
                          site_share(options.request_capacity).total));
}

void write_site_share(Text& text, const RenderOptions& options, bool is_long_lived) {
    if (nginx_http(options).limits_connections) return;
    write_total_limit(text, options);
    if (is_long_lived) return;
    const SiteShare share = site_share(options.request_capacity);
    text.line(fmt::format("limit_conn {}_ordinary {};", nginx_share_zone, share.ordinary));
    text.line(fmt::format("limit_conn {}_dynamic {};", nginx_share_zone, share.dynamic));
}

void write_concurrency_limit(Text& text, std::uint32_t limit, int status) {
    text.line(fmt::format("limit_conn scrimp_concurrency_limit {};", limit));
    // The operator's http block may change these two settings.
    text.line(fmt::format("limit_conn_status {};", status));
    text.line("limit_conn_dry_run off;");
}

void write_stream_share_zones(Text& text) {
    write_share_zone(text, "$pid/$protocol/$server_port", "_ports");
    // Sites with TLS passthrough share a port, but each has its own loopback address.
    write_share_zone(text, "$pid/$server_addr", "_passthrough");
}

void write_stream_share(Text& text, const RenderOptions& options, bool is_tls_passthrough) {
    if (nginx_http(options).limits_streams) return;
    write_total_limit(text, options, is_tls_passthrough ? "_passthrough" : "_ports");
}

}  // namespace scrimp::proxy
