#include "proxy/haproxy/concurrency.h"

#include <fmt/format.h>

#include "proxy/generator/concurrency.h"
#include "proxy/haproxy/rules.h"
#include "service/upstreams/request_queue.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view request_table = "scrimp:requests";

/// This many fit on a machine with 512 MB.
constexpr std::uint32_t ordinary_requests_without_capacity = 2000;

/// `condition` selects the requests that are counted.
void write_counter(Text& text, const service::Application& application, std::uint32_t limit,
                   std::string_view condition) {
    write_haproxy_rule(text, fmt::format("http-request track-sc2 str({}) table {}{}",
                                         concurrency_key(application), request_table, condition));
    write_haproxy_rule(
        text, fmt::format("http-request deny deny_status 503 if {{ sc2_conn_cur gt {} }}", limit));
}

}  // namespace

std::uint32_t haproxy_server_limit(const service::RoutingTable& table,
                                   const service::Route& route) {
    const auto& limit = route.application.options->concurrency_limit;
    if (!limit) return 0;
    const auto shares_limit = [&](const service::Route& other) {
        return &other != &route && other.application.name == route.application.name &&
               other.application.options->concurrency_limit == limit;
    };
    if (std::ranges::any_of(table.routes, shares_limit)) return 0;
    return *limit / static_cast<std::uint32_t>(route.upstreams.size());
}

void write_haproxy_request_table(Text& text) {
    text.blank();
    text.line(fmt::format("backend {} from {}", request_table, haproxy_defaults));
    write_haproxy_rule(text, "stick-table type string len 128 size 100k store conn_cur");
}

void write_haproxy_concurrency(Text& text, const HaproxyBackend& backend) {
    const service::Application& application = backend.route.application;
    const bool has_capacity = backend.request_capacity != 0;
    // HAProxy does not close idle connections to make room for new ones.
    if (has_capacity && has_requests(application)) {
        write_haproxy_rule(text,
                           "http-after-response set-header Connection close if { status 503 }");
    }
    const SiteShare share = site_share(backend.request_capacity);
    if (const auto& limit = application.options->concurrency_limit) {
        if (backend.server_limit == 0) return write_counter(text, application, *limit, "");
        write_haproxy_rule(text, "timeout queue " + haproxy_duration(service::queue_timeout));
        write_haproxy_rule(text, fmt::format("default-server maxconn {}", backend.server_limit));
        constexpr auto queue = static_cast<std::uint32_t>(service::queued_requests_max);
        return write_counter(text, application,
                             *limit + (has_capacity ? std::min(queue, share.ordinary / 2) : queue),
                             "");
    }
    if (has_capacity) {
        const std::string_view rejection = has_requests(application)
                                               ? "http-request deny deny_status 503"
                                               : "tcp-request content reject";
        write_haproxy_rule(text, fmt::format("{} if {{ be_conn gt {} }}", rejection, share.total));
    }
    if (!has_requests(application) || is_grpc(application.protocol)) return;
    write_counter(text, application,
                  has_capacity ? share.ordinary : ordinary_requests_without_capacity,
                  " unless { req.hdr(Upgrade) -m found } || "
                  "{ req.hdr(Accept) -i -m sub text/event-stream }");
    if (!has_capacity || !backend.has_several_neighbours) return;
    write_haproxy_rule(
        text,
        fmt::format("http-request deny deny_status 503 if {{ sc2_conn_cur gt {0} }} "
                    "{{ fc_http_major 1 }} || {{ sc2_conn_cur gt {0} }} !{{ path_reg '{1}' }}",
                    share.dynamic, asset_path_pattern));
}

}  // namespace scrimp::proxy
