#include "proxy/nginx/uploads.h"

#include <algorithm>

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

}  // namespace scrimp::proxy
