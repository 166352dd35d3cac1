#include "proxy/nginx/cache_judge.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/generator/concurrency.h"
#include "proxy/nginx/cache_requests.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/loopback.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"
#include "service/sites/site_caches.h"

namespace scrimp::proxy {
namespace {

static_assert(service::cache_lifetime_max == std::chrono::seconds{30}, "The maps contain it.");

/// nginx cannot compare numbers. The second map finds the first difference between two dates, and
/// looks up both values in a sorted list.
constexpr std::string_view lifetime_maps =
    R"nginx(# Whether Expires is at least 30 seconds after Date.
map "$upstream_http_expires|$upstream_http_date" $scrimp_cache_dates {
    "~:[0-2][0-9] GMT[|].*:[3-5][0-9] GMT" '';
    "~^\w+, (\d\d) (\w+) (\d{4}) (\d\d:\d\d):\d\d GMT[|]\w+, (\d\d) (\w+) (\d{4}) (\d\d:\d\d)" "$3$2$1$4 $7$6$5$8";
}
map "$scrimp_cache_dates JanFebMarAprMayJunJulAugSepOctNovDec0123456789" $scrimp_cache_is_later {
    "~^(\S*)(\d|[A-Z][a-z]{2})\S* \1(\d|[A-Z][a-z]{2})\S* .*\3.*\2" 1;
}
map $http_scrimp_cache_control $scrimp_cache_control {
    default "$http_scrimp_cache_control, $upstream_http_scrimp_cache_control";
    '' $upstream_http_scrimp_cache_control;
}
map $scrimp_cache_control $scrimp_cache_seconds {
    '~*"[^"]*"(*SKIP)(*F)|(?:^|[ ,])s-maxage=0*([0-9]{1,9})[0-9]* *(?:,|$)' $1;
    '~*"[^"]*"(*SKIP)(*F)|(?:^|[ ,])max-age=0*([0-9]{1,9})[0-9]* *(?:,|$)' $1;
    "~*max-?age" 0;
}
# For how many seconds a copy is fresh, or else why it never is.
map "$scrimp_cache_seconds $http_scrimp_lifetime $scrimp_cache_is_later\n$scrimp_cache_control\n$upstream_http_pragma\n$upstream_http_expires" $scrimp_cache_lifetime {
    default no-lifetime;
    "~*^.*\n.*(?:no-cache|s-maxage=0+\b)" no-cache;
    "~*^([1-9][0-9]*) .*\n.*immutable" $1;
    "~^([1-9]|[12][0-9]) " $1;
    "~^[1-9]|^ [0-9]+ 1" 30;
    "~*^.*\n.*(?:must|proxy)-revalidate|^ .*\n.*\n(?:.*no-cache|.*\n.)" no-cache;
    "~^0? ([1-9][0-9]*) " $1;
})nginx";

constexpr std::string_view verdict_maps =
    R"nginx(map $upstream_http_content_type $scrimp_cache_kind {{
    "~*^(?:text/(?:html|x-component)|application/(?:xhtml|rss|atom)[+]xml)" page;
    "~*^(?:text/css|(?:text|application)/(?:x-)?javascript|application/(?:wasm|manifest[+]json)|image/|font/)" file;
}}
# An attachment, or an image that is not part of a page.
map "$upstream_http_content_disposition\n$upstream_http_content_type\n$http_accept" $scrimp_cache_download {{
    "~*^attachment|^.*\nimage/(?!svg).*\n(?!image/)" download;
}}
# Streams and large files are not buffered, and so cannot be stored. Data and downloads of unknown
# length may have any size.
map "$upstream_http_x_accel_redirect$upstream_http_x_accel_buffering|$upstream_http_scrimp_length|$scrimp_cache_download$scrimp_cache_kind|$status" $scrimp_cache_fits {{
    default 0;
    "~^(?:yes)?[|](?:[0-9]{{1,7}}[|]|[|](?:page|file|[|](?!200)))" 1;
}}
# The cache varies only with the headers that the application has received unchanged.
map "$http_scrimp_vary, $upstream_http_vary, {unseen}" $scrimp_cache_vary {{
    "~*^{captures}.*(?<![\w-])(?:{names})(?![\w-])" "$1,$2,$3,$4,$5,$6,$7,$8,$9";
}}
# The lifetime, or why the response is not stored. Only status 200 may vary, so that a deleted page
# replaces all variants of its copy.
map "$status $scrimp_cache_fits$scrimp_cache_is_paused $scrimp_cache_vary\n$upstream_http_set_cookie\n$scrimp_cache_control\n$upstream_http_age\n$http_scrimp_vary, $upstream_http_vary\n$upstream_http_content_encoding" $scrimp_cache_verdict {{
    default $scrimp_cache_lifetime;
    "~^(?!200|203|204|301|308|404|410)" status;
    "~^.*\n." set-cookie;
    "~*^.*\n\n.*private" private;
    "~*^.*\n\n.*no-store" no-store;
    "~^.*\n\n.*\n(?!0?\n)" age;
    "~*^(?!200)... \S+ .|^(?:.*\n){{4}}.*(?:[*]|{unshared})|\n(?:br|zstd|deflate)\z" vary;
    "~^... 0" size;
    "~^... 11" disk-full;
}}
map $scrimp_cache_verdict $scrimp_cache_reason {{
    "~^[a-z]" $scrimp_cache_verdict;
}}
# When the copy expires. 0 means that nothing is stored.
map "$scrimp_cache_verdict $status $scrimp_cache_fits $scrimp_cache_kind $scrimp_cache_seconds|$http_scrimp_cache|$msec" $scrimp_cache_expires {{
    default 0;
    "~^([0-9]+) " $1;
    # A copy for outages has expired a moment ago.
    "~^(?:no-lifetime (?:200|301|308) 1 (?:page|file| 0)|no-cache 200 1 file).*[|]([0-9]+)[1-9](0*)[.][0-9]+$" @$10$2;
    # A tombstone.
    "~^(?!disk-full 200)\S+ (?!408|429)[234].. 1 .*[|](?:EXPIRED|BYPASS) " @1;
    # A request has waited in vain for another one's copy. The page skips the cache for 15 s.
    "~^status {rejects} .*[|]MISS (\S+) (?!\1)" 15;
}}
# When an expired copy may still be served: while it is being updated, up to an age of about a
# minute, and after a failure.
map "$scrimp_cache_expires $scrimp_cache_kind\n$scrimp_cache_control" $scrimp_cache_stale {{
    default "stale-while-revalidate=30, stale-if-error=$scrimp_cache_grace";
    "~^0 " $upstream_http_scrimp_cache_control;
    "~*^@1 |^\S+ (?!file).*\n.*(?:must|proxy)-revalidate" stale-if-error=0;
    "~^@" stale-if-error=$scrimp_cache_grace;
    "~^(?:[1-9]|10) " "stale-while-revalidate=50, stale-if-error=$scrimp_cache_grace";
}}
map $scrimp_cache_control $scrimp_cache_grace {{
    default 259200;
    "~*stale-if-error=([0-9]{{1,9}})" $1;
}}
map $scrimp_cache_expires $scrimp_cache_is_stored {{
    default 1;
    0 0;
}}
map $scrimp_cache_expires $scrimp_cache_buffering {{
    0 no;
}}
# nginx serves an expired copy after an invalid header, but not after an error status.
map "$status $http_scrimp_cache" $scrimp_cache_failure {{
    "~^50[0234] EXPIRED" "the backend has failed\r.";
}}
# Pages have a short timeout, and so their own counter. So have the updates of existing copies.
map $http_scrimp_cache $scrimp_cache_fetch {{
    "~^(\S+) \S+ \S+ ?(@?)" "$pid $http_scrimp_origin $1$2";
}}
limit_conn_zone $scrimp_cache_fetch zone=scrimp_cache_fetches:1m;)nginx";

constexpr std::string_view stored_vary_map =
    R"nginx(map $scrimp_cache_expires $scrimp_cache_stored_vary {
    default $scrimp_cache_vary;
    @1 '';
})nginx";

constexpr std::string_view last_vary_map =
    R"nginx(# The cache follows only the last Vary line. Host overrides the application's lines without effect.
map "$scrimp_cache_expires $scrimp_cache_vary $upstream_http_vary" $scrimp_cache_stored_vary {
    "~^(?!0 |@1 )\S+ \S" $scrimp_cache_vary;
    "~^(?!0 )\S+ \S* ." Host;
})nginx";

constexpr std::string_view unseen_vary_map =
    R"nginx(# Further Vary lines may follow the first one, and name any header.
# Apache and Express join them, and those of Next.js name only its own headers.
map "$upstream_http_server|$upstream_http_x_powered_by\n$upstream_http_vary" $scrimp_cache_unseen {{
    "~^(?!Apache[/|]|[|](?:Express|Next[.]js)\n).*\n." {};
}})nginx";

void write_judge_maps(Text& text, const RenderOptions& options) {
    std::string captures;
    for (const std::string_view name : varied_headers)
        captures += fmt::format(R"((?=.*(?<![\w-])({})(?![\w-])|))", name);
    write_nginx_variable(text, "scrimp_cache_is_paused", "");
    text.line(lifetime_maps);
    const bool misses_lines = reads_one_vary_line(options);
    if (misses_lines) text.line(fmt::format(unseen_vary_map, fmt::join(varied_headers, ",")));
    text.line(fmt::format(verdict_maps, fmt::arg("captures", captures),
                          fmt::arg("names", fmt::format("{}", fmt::join(varied_headers, "|"))),
                          fmt::arg("unseen", misses_lines ? "$scrimp_cache_unseen" : ""),
                          fmt::arg("unshared", unshared_header_pattern),
                          fmt::arg("rejects", judge_rejects_status)));
    text.line(misses_lines ? last_vary_map : stored_vary_map);
}

void open_loopback_server(Text& text, const RenderOptions& options, std::string_view parameters) {
    text.open("server");
    text.line(fmt::format("listen {}{};", nginx_loopback_address(options, NginxLoopback::Cache),
                          parameters));
    write_header_size(text, options);
    text.line("access_log off;");
    write_nginx_error_log(text, options);
    text.line("keepalive_requests 1000000;");
    // This status never occurs here. The directive only keeps the operator's error pages away.
    text.line("error_page 497 = /;");
}

/// nginx does not notice that a visitor has left while it fetches a copy. Such requests therefore
/// get only a part of the site's share, and further ones are forwarded without the cache.
void write_fetch_limit(Text& text, const RenderOptions& options) {
    text.line(fmt::format("limit_conn scrimp_cache_fetches {};",
                          std::max(1U, site_share(options.request_capacity).ordinary / 5)));
    text.line(fmt::format("limit_conn_status {};", judge_rejects_status));
    text.line("limit_conn_log_level info;");
    text.line("limit_conn_dry_run off;");
}

void write_judge_forwarding(Text& text) {
    text.line("proxy_http_version 1.1;");
    text.line("proxy_set_header Host $http_scrimp_origin.$http_x_original_host$scrimp_port;");
    for (const char* name : {"Connection", "Scrimp-Origin", "Scrimp-Cache", "Scrimp-Lifetime",
                             "Scrimp-Cache-Control", "Scrimp-Vary"}) {
        text.line(fmt::format("proxy_set_header {} '';", name));
    }
    write_proxy_buffers(text);
    text.line("proxy_read_timeout 2d;");
    text.line("send_timeout 2d;");
    text.line("proxy_next_upstream error;");
    // nginx cannot stop storing a response, so one of unknown length is throttled instead. That
    // needs buffering, which without postponed output does not delay a stream.
    text.line("proxy_buffering on;");
    text.line("postpone_output 0;");
    text.line("limit_rate_after 32m;");
    text.line("limit_rate $scrimp_cache_is_stored;");
    for (const char* name : {"gzip", "expires", "proxy_cache", "proxy_redirect"})
        text.line(fmt::format("{} off;", name));
    text.line("proxy_intercept_errors off;");
    text.line("recursive_error_pages on;");
    text.line("proxy_ignore_headers X-Accel-Redirect;");
    text.line("proxy_pass_header X-Accel-Redirect;");
    text.line("proxy_pass_header Date;");
}

void write_instructions(Text& text, const RenderOptions& options) {
    for (const char* name : {"Cache-Control", "X-Cache-Reason"})
        text.line(fmt::format("proxy_hide_header {};", name));
    const auto add = [&text](std::string_view name, std::string_view value) {
        text.line(fmt::format("add_header {} {} always;", name, value));
    };
    add("Scrimp-Cache", "$scrimp_cache_failure");
    if (!reads_one_vary_line(options)) {
        text.line("proxy_hide_header Vary;");
        add("Scrimp-Vary", "$upstream_http_vary");
    }
    add("X-Cache-Reason", "$scrimp_cache_reason");
    add("Vary", "$scrimp_cache_stored_vary");
    // Older versions of nginx ignore a Cache-Control that follows X-Accel-Expires.
    add("Cache-Control", "$scrimp_cache_stale");
    add("X-Accel-Expires", "$scrimp_cache_expires");
    add("X-Accel-Buffering", "$scrimp_cache_buffering");
}

void write_judge_locations(Text& text, const RenderOptions& options) {
    constexpr std::string_view pass = "proxy_pass http://scrimp-cache$scrimp_uri;";
    text.open("location /");
    // Visitors would otherwise take turns at a page that cannot be stored.
    write_line_if(text, R"re($http_scrimp_cache ~ "^MISS (?:(\S+) (?!\1)|.* check$)")re",
                  fmt::format("return {};", judge_rejects_status));
    text.line(pass);
    if (!hides_withdrawn_pages(options)) return text.close();
    write_line_if(text, "$http_scrimp_cache ~ ^EXPIRED", "return 418;");
    text.line("error_page 418 = @scrimp_update;");
    text.close();
    text.open("location @scrimp_update");
    text.line(pass);
    text.line("proxy_intercept_errors on;");
    text.line("error_page 403 404 = @scrimp_withdrawn;");
    text.close();
    text.open("location @scrimp_withdrawn");
    text.line(fmt::format("return {};", judge_withdraws_status));
    text.close();
}

}  // namespace

bool hides_withdrawn_pages(const RenderOptions& options) {
    return nginx_version(options) < 1'019'003;
}

bool reads_one_vary_line(const RenderOptions& options) {
    return nginx_version(options) < 1'023'000;
}

void write_cache_judge(Text& text, const RenderOptions& options, std::string_view pause_file) {
    write_judge_maps(text, options);
    text.line("# This server detects unknown headers, and rejects the origins of other epochs.");
    open_loopback_server(text, options, " default_server");
    write_anonymity_responses(text);
    text.line(fmt::format("return {};", judge_rejects_status));
    text.close();
    text.line("# This server tells the cache what to store.");
    open_loopback_server(text, options, "");
    text.line(fmt::format("server_name {}.*;", nginx_judge_name));
    text.line("set_real_ip_from 127.0.0.0/8;");
    text.line("real_ip_header X-Real-IP;");
    if (!pause_file.empty())
        write_line_if(text, fmt::format("-e {}", pause_file), "set $scrimp_cache_is_paused 1;");
    write_fetch_limit(text, options);
    write_judge_forwarding(text);
    write_instructions(text, options);
    write_judge_locations(text, options);
    text.close();
}

}  // namespace scrimp::proxy
