#include "proxy/nginx/uploads.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/hold.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/request_maps.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// For all sites and workers together: 32 MB, which a machine with 512 MB can spare.
constexpr std::size_t large_upload_buffers_max = 32;

struct StoredUploadClass {
    std::string_view name;
    std::string_view pattern;  ///< Matches the method, a colon, and the length.
    int count;
    int count_with_body_limit;
};

/// The classes start at 20 MB and at 1 MB. The last one is for bodies of unknown length.
constexpr std::array<StoredUploadClass, 3> stored_upload_classes{
    {{"large", ":0*(?:[2-9][0-9]{7}|[1-9][0-9]{8,})$", 2, 8},
     {"medium", ":0*[1-9][0-9]{6,}$", 64, 64},
     {"unknown", "^(?:POST|PUT|PATCH):$|:chunked$", 8, 16}}};

}  // namespace

bool uses_large_upload_buffers(const RenderOptions& options) {
    return !nginx_http(options).limits_connections;
}

bool shares_upload_buffers(const RenderOptions& options, const service::Route& route, bool plain) {
    const service::Options& site = *route.application.options;
    // Browsers use HTTP/2 only with TLS. An upload that is saved first has a large window anyway,
    // and a request that waits for a deployment has already passed `limit_conn`.
    return !plain && !is_grpc(route.application.protocol) && !site.buffer_uploads.value_or(false) &&
           !site.concurrency_limit && !holds_requests(route) && uses_large_upload_buffers(options);
}

void write_upload_zone(Text& text, const RenderOptions& options) {
    // $http2 has the same value for all HTTP/2 requests. 512 kB is the least with pages of 64 kB.
    if (uses_large_upload_buffers(options))
        text.line("limit_conn_zone $http2 zone=scrimp_uploads:512k;");
}

void write_large_upload_buffer(Text& text, const RenderOptions& options,
                               std::string_view fallback) {
    // Status 427 is unassigned, so no application responds with it.
    write_line_if(text, "$http2 != h2", "return 427;");
    write_site_share(text, options, /*is_long_lived=*/false);
    text.line(fmt::format("limit_conn scrimp_uploads {};", large_upload_buffers_max));
    text.line("limit_conn_status 427;");
    text.line("limit_conn_log_level info;");
    text.line(fmt::format("error_page 427 = {};", fallback));
    text.line(fmt::format("client_body_buffer_size {};", http2_window_bytes));
}

void write_divided_upload_buffer(Text& text, std::uint32_t concurrency_limit) {
    const std::size_t bytes = large_upload_buffers_max * http2_window_bytes / concurrency_limit;
    if (bytes <= nginx_body_buffer_bytes) return;
    text.line(fmt::format("client_body_buffer_size {};", std::min(bytes, http2_window_bytes)));
}

bool limits_stored_uploads(const RenderOptions& options, const service::Options& site) {
    return (runs_php(site) || site.buffer_uploads == true) && !site.concurrency_limit &&
           !nginx_http(options).limits_connections;
}

void write_stored_upload_zones(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table) {
    if (std::ranges::none_of(table.routes, [&options](const service::Route& route) {
            return limits_stored_uploads(options, *route.application.options);
        }))
        return;
    write_nginx_variable(text, "scrimp_storing", "");
    // nginx never decrements the counters of a worker that has crashed, so they end with the day.
    text.line("map $time_iso8601 $scrimp_day { ~^([^T]+) $1; }");
    for (const StoredUploadClass& each : stored_upload_classes) {
        // nginx 1.18 would keep an empty $content_length after it has read a chunked body.
        text.open(fmt::format(
            "map $request_method:$http_content_length$http_transfer_encoding $scrimp_{}_upload",
            each.name));
        text.line(fmt::format("\"~*{}\" $scrimp_day$scrimp_storing;", each.pattern));
        text.close();
        text.line(fmt::format("limit_conn_zone $scrimp_{0}_upload zone=scrimp_{0}_uploads:512k;",
                              each.name));
    }
}

void write_storing_site(Text& text, std::string_view site) {
    text.line(fmt::format("set $scrimp_storing {};", site));
}

void write_stored_upload_limits(Text& text, const service::Options& site) {
    for (const StoredUploadClass& each : stored_upload_classes) {
        text.line(fmt::format("limit_conn scrimp_{}_uploads {};", each.name,
                              site.body_limit_bytes ? each.count_with_body_limit : each.count));
    }
}

}  // namespace scrimp::proxy
