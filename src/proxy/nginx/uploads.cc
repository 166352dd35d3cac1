#include "proxy/nginx/uploads.h"

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// For all sites and workers together: 32 MB, which a machine with 512 MB can spare.
constexpr int large_upload_buffers_max = 32;

}  // namespace

bool uses_large_upload_buffers(const RenderOptions& options) {
    return !nginx_http(options).limits_connections;
}

void write_upload_zone(Text& text, const RenderOptions& options) {
    // $http2 has the same value for all HTTP/2 requests. 512 kB is the least with pages of 64 kB.
    if (uses_large_upload_buffers(options))
        text.line("limit_conn_zone $http2 zone=scrimp_uploads:512k;");
}

void write_large_upload_buffer(Text& text, std::string_view fallback) {
    // Status 427 is unassigned, so no application responds with it.
    write_line_if(text, "$http2 != h2", "return 427;");
    text.line(fmt::format("limit_conn scrimp_uploads {};", large_upload_buffers_max));
    text.line("limit_conn_status 427;");
    text.line("limit_conn_log_level info;");
    text.line(fmt::format("error_page 427 = {};", fallback));
    text.line(fmt::format("client_body_buffer_size {};", http2_window_bytes));
}

}  // namespace scrimp::proxy
