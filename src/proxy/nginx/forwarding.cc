#include "proxy/nginx/forwarding.h"

#include <fmt/format.h>
#include <array>
#include <utility>
#include "proxy/generator/defaults.h"
#include "proxy/nginx/closing.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/request_maps.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/uploads.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// The first buffer has room for 32 kB of response headers. The others are for responses that ask
/// to be buffered, which are never written to the disk. nginx rejects sizes that do not match.
constexpr std::array<std::string_view, 5> buffer_sizes = {
    "buffer_size 36k", "buffers 4 32k", "busy_buffers_size 64k", "temp_file_write_size 64k",
    "max_temp_file_size 0"};

void write_gzip(Text& text, const RenderOptions& options) {
    text.line("gzip on;");
    // Pages are a fifth smaller than at nginx's default level 1. Higher levels gain little more.
    text.line("gzip_comp_level 4;");
    // These save over 200 kB for each response to a slow client, and make it up to 1 % larger. A
    // smaller gzip_window would make pages 6 % larger.
    text.line("gzip_hash 16k;");
    text.line("gzip_buffers 2 8k;");
    // The site's own server adds that header. nginx before 1.23 reads only the first one.
    text.line(options.is_cache_origin ? "gzip_vary off;" : "gzip_vary on;");
    text.line("gzip_proxied any;");
    text.line(fmt::format("gzip_min_length {};", compressed_bytes_min));
    std::string types;
    for (const std::string_view type : compressed_types) {
        // nginx always compresses this type, and warns if it is listed.
        if (type != page_type) types.append(" ").append(type);
    }
    text.line(fmt::format("gzip_types{};", types));
}

/// A condition for `if`, and its variable, which the map of $scrimp_pass examines.
struct PassChoice {
    std::string_view condition;
    std::string_view variable;
};
constexpr PassChoice is_retry{"$upstream_addr", "$upstream_addr"};
/// In nginx_other_uploads, this holds for an upload that no limit has counted.
constexpr PassChoice is_uncounted_upload{"$limit_conn_status = REJECTED", "$limit_conn_status"};

/// Passes requests to `first`, or to `second` if the condition holds.
void write_pass_to_either(Text& text, std::string_view first, const PassChoice& choice,
                          std::string_view second, std::string_view uri) {
    if (first.starts_with("http://") && first.find('$') == std::string_view::npos && uri.empty()) {
        text.line(fmt::format("proxy_pass {};", first));
        return write_line_if(text, choice.condition, fmt::format("proxy_pass {};", second));
    }
    // nginx creates a TLS context for each proxy_pass that has https or a variable.
    text.line(fmt::format("set $scrimp_first {};", first));
    text.line(fmt::format("set $scrimp_second {};", second));
    text.line(fmt::format("set $scrimp_choice {};", choice.variable));
    text.line(fmt::format("proxy_pass $scrimp_pass{};", uri));
}

void write_target(Text& text, Traffic traffic, const PassTargets& targets) {
    const std::string first = traffic == Traffic::LongLived && targets.separates_long_lived
                                  ? nginx_long_lived_target(targets.first)
                                  : std::string(targets.first);
    if (traffic == Traffic::OtherUploads) {
        write_pass_to_either(text, first, is_uncounted_upload, nginx_retry_target(first),
                             targets.uri);
    } else if (may_be_silent(traffic) || traffic == Traffic::Preflights ||
               (traffic == Traffic::Uploads && targets.buffers_uploads)) {
        // These locations also receive their own retries.
        write_pass_to_either(text, first, is_retry, targets.retry, targets.uri);
    } else {
        text.line(fmt::format("proxy_pass {}{};",
                              traffic == Traffic::Retries ? targets.retry : first, targets.uri));
    }
}

}  // namespace

bool may_be_silent(Traffic traffic) {
    return traffic == Traffic::Streams || traffic == Traffic::LongLived;
}

std::string_view location_for(Traffic traffic) {
    switch (traffic) {
        case Traffic::Pages:
            return nginx_pages;
        case Traffic::Writes:
            return nginx_writes;
        case Traffic::Closing:
            return nginx_closing;
        case Traffic::Streams:
            return nginx_streams;
        case Traffic::LongLived:
            return nginx_long_lived;
        case Traffic::Uploads:
            return nginx_uploads;
        case Traffic::OtherUploads:
            return nginx_other_uploads;
        case Traffic::Preflights:
            return "@scrimp_preflights";
        case Traffic::Challenges:
            return not_ours_location;
        case Traffic::Usual:
        case Traffic::Retries:
            break;
    }
    return "@scrimp_retries";
}

std::vector<Traffic> sorted_traffic(const RenderOptions& options, bool has_large_buffer) {
    std::vector all{Traffic::Pages,   Traffic::Writes,    Traffic::Retries,
                    Traffic::Streams, Traffic::LongLived, Traffic::Uploads};
    if (has_large_buffer) all.push_back(Traffic::OtherUploads);
    if (closes_before_reload(options)) all.push_back(Traffic::Closing);
    return all;
}

void write_sorting(Text& text, const RenderOptions& options, std::string_view suffix) {
    if (closes_before_reload(options)) write_closing_check(text, suffix);
    write_line_if(text, "$scrimp_traffic", "return 418;");
    text.line(fmt::format("error_page 418 = \"${{scrimp_traffic}}{}\";", suffix));
}

/// nginx's own limit of 8 kB refuses the cookies of many logins.
void write_header_size(Text& text, const RenderOptions& options) {
    if (!nginx_http(options).sizes_headers) text.line("large_client_header_buffers 4 32k;");
}

void write_proxy_buffers(Text& text, std::string_view module) {
    for (const std::string_view size : buffer_sizes) text.line(fmt::format("{}_{};", module, size));
}

void write_server_defaults(Text& text, const RenderOptions& options) {
    if (!options.trusted_proxies.empty()) {
        for (const Network& network : options.trusted_proxies) {
            text.line(fmt::format("set_real_ip_from {};", network.text()));
        }
        text.line("real_ip_header X-Forwarded-For;");
        text.line("real_ip_recursive on;");
    }
    write_header_size(text, options);
    write_site_share(text, options, /*is_long_lived=*/false);
    text.line("proxy_socket_keepalive off;");  // See Generator::marks_long_lived.
    if (!nginx_http(options).limits_connections) text.line("limit_conn_status 503;");
    // nginx's own limit is 1 MB.
    if (!nginx_http(options).limits_bodies) text.line("client_max_body_size 0;");
    text.line(fmt::format("client_body_buffer_size {};", nginx_body_buffer_bytes));
    text.line(fmt::format("client_body_timeout {};", nginx_time(long_pause)));
    text.line(fmt::format("send_timeout {};", nginx_time(long_pause)));
    if (nginx_version(options) >= nginx_with_early_hints) text.line("early_hints 1;");
    // nginx's own limit of 1,000 costs a busy client handshakes, and ends its HTTP/2 connection.
    // keepalive_time still limits the age of each connection.
    text.line("keepalive_requests 1000000;");
    text.line("recursive_error_pages on;");  // A request may pass several locations.
    // A forwarded request needs some 10 kB, which nginx would allocate 4 kB at a time.
    text.line("request_pool_size 12k;");
    // Answers are passed on as they come: a buffer would delay the pieces of a stream.
    text.line("proxy_buffering off;");
    write_proxy_buffers(text);
    text.line(
        fmt::format("proxy_headers_hash_bucket_size {};", options.removes_look_alikes ? 512 : 128));
    write_backend_protocols(text, options, "proxy");
    text.line("proxy_http_version 1.1;");
    text.line(nginx_hide_upgrade);
    write_connecting(text, "proxy", {});
    write_gzip(text, options);
}

void write_backend_defaults(Text& text, const RenderOptions& options, bool plain,
                            const std::vector<service::Header>& own) {
    const NginxRequest request = nginx_request(options, plain);
    for (const std::string& host : backend_hosts(options)) {
        for (const char* scheme : {"http", "https"}) {
            text.line(fmt::format("proxy_redirect {}://{}/ {}://{}/;", scheme, host, request.scheme,
                                  request.host));
        }
    }
    write_backend_headers(text, options, plain, /*upgrades=*/true, "proxy", own);
}

std::vector<std::string> backend_hosts(const RenderOptions& options) {
    const std::string_view host = nginx_request(options, false).own_host;
    return {fmt::format("{}:{}$scrimp_backend_port", host, nginx_answer), "$scrimp_backend",
            "$scrimp_backend:$scrimp_backend_port"};
}

void write_pass(Text& text, Traffic traffic, const PassTargets& targets) {
    write_target(text, traffic, targets);
    if (traffic == Traffic::LongLived) {
        text.line("proxy_pass_header Upgrade;");
        if (targets.separates_long_lived) text.line("proxy_socket_keepalive on;");
    }
    const bool is_upload = traffic == Traffic::Uploads || traffic == Traffic::OtherUploads;
    const bool is_unbuffered = is_upload && !targets.buffers_uploads;
    if (is_unbuffered) text.line("proxy_request_buffering off;");
    const service::Options& options = targets.options;
    const bool is_ordinary = traffic == Traffic::Usual || traffic == Traffic::Pages ||
                             traffic == Traffic::Writes || traffic == Traffic::Closing;
    const bool retries_errors =
        is_ordinary && traffic != Traffic::Writes && retries_server_errors(options);
    if (!retries_errors &&
        (options.connect_timeout || options.read_timeout || options.send_timeout))
        write_connecting(text, "proxy", options);
    // Another location would not have the whole upload, and would count the daemon's try.
    if (is_unbuffered || traffic == Traffic::Challenges) {
        return text.line("proxy_next_upstream error timeout;");
    }
    const std::string next =
        fmt::format("{}{}", location_for(is_ordinary ? Traffic::Retries : traffic), targets.suffix);
    retries_errors ? write_error_retry(text, next, options) : write_retry_in(text, next);
    if (traffic == Traffic::Usual || traffic == Traffic::Retries) {
        write_line_if(text, "$request_method = HEAD", "gzip off;");  // It would drop the length.
    }
}

void write_connecting(Text& text, std::string_view module, const service::Options& options) {
    const Duration connect = options.connect_timeout.value_or(default_connect_timeout);
    text.line(fmt::format("{}_connect_timeout {};", module, nginx_time(connect)));
    text.line(fmt::format("{}_next_upstream_tries 0;", module));
    text.line(fmt::format("{}_next_upstream_timeout {};", module,
                          nginx_time(time_for_tries(connect, options))));
}

void write_pauses(Text& text, std::string_view module, const service::Options& options,
                  Traffic traffic) {
    const auto write = [&](std::string_view direction, std::optional<Duration> asked) {
        text.line(fmt::format("{}_{}_timeout {};", module, direction,
                              nginx_time(asked.value_or(long_pause))));
    };
    if (options.read_timeout || traffic != Traffic::Pages) write("read", options.read_timeout);
    if (options.send_timeout || may_be_silent(traffic)) write("send", options.send_timeout);
    if (options.send_timeout) {
        text.line(fmt::format("client_body_timeout {};", nginx_time(*options.send_timeout)));
    }
    if (options.read_timeout > Duration(long_pause)) {
        text.line(fmt::format("send_timeout {};", nginx_time(*options.read_timeout)));
    }
}

}  // namespace scrimp::proxy
