#include "proxy/nginx/cache.h"

#include <algorithm>
#include <span>
#include <vector>

#include <fmt/format.h>

#include "base/lines.h"
#include "proxy/nginx/cache_probe.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"
#include "service/routing/places.h"

namespace scrimp::proxy {
namespace {

constexpr std::uint32_t nginx_with_min_free = 1'019'001;
constexpr std::size_t epoch_digits = 13;
constexpr std::string_view direct_location = "@scrimp_direct";

void write_zone(Text& text, const RenderOptions& options) {
    // The zone holds the keys of about 64,000 copies.
    text.line(fmt::format(
        "proxy_cache_path {} levels=2 keys_zone=scrimp_cache:8m max_size=512m{} inactive=3d "
        "use_temp_path=off;",
        nginx_quoted(nginx_cache_files(options).directory),
        nginx_version(options) >= nginx_with_min_free ? " min_free=200m" : ""));
    text.open("upstream scrimp-cache");
    // Each entry allows a try. A worker that is shutting down may close a new connection.
    for (int tries = 0; tries < 3; ++tries)
        text.line(fmt::format("server {} max_fails=0;", nginx_origin_address(options)));
    text.line("keepalive 64;");
    text.close();
}

constexpr std::string_view request_maps =
    R"nginx(# A request to a cached site goes to @scrimp_cache_N, or else to @scrimp_direct_N, where N numbers the
# site. The cache forwards what it lacks to a server on a loopback address, whose headers tell the
# cache what to store.
#
# Whether a request identifies its visitor. A request with an unknown header skips the cache.
map "$http_cookie$http_authorization" $scrimp_visitor {
    default identified;
    '' anonymous;
}
# The location for a request to a cached site. The third line has the headers that the cache cannot
# handle. Only requests whose response is likely to be stored make others wait for it.
map "$request_method\n$scrimp_traffic\n$content_length$http_transfer_encoding$http_range$http_if_match$http_if_unmodified_since$http_x_http_method_override$http_x_http_method$http_x_method_override\n$scrimp_visitor$http_if_none_match$http_if_modified_since" $scrimp_cache_way {
    default @scrimp_direct;
    "GET\n\n\nanonymous" @scrimp_cache;
    "GET\n@scrimp_pages\n\nanonymous" @scrimp_cache;
    "~^(?:GET|HEAD)\n(?:@scrimp_pages)?\n0?\n" @scrimp_cache_unlocked;
}
# One copy serves all clients, because nginx can compress and decompress it.
map $http_accept_encoding $scrimp_cache_encoding {
    "~*gzip(?! *; *q=0[.]?0*(?:[ ,]|$))" gzip;
}
map $upstream_cache_status $scrimp_cache_is_expired {
    default 0;
    EXPIRED 1;
}
# Without a copy, the application receives the visitor's own conditions.
map $upstream_cache_status $scrimp_cache_etag {
    default $http_if_none_match;
    EXPIRED $upstream_cache_etag;
}
map $upstream_cache_status $scrimp_cache_modified {
    default $http_if_modified_since;
    EXPIRED $upstream_cache_last_modified;
}
# A sticky session begins with the first response that is not stored.
map $upstream_http_x_accel_expires $scrimp_cache_cookie {
    0 $upstream_http_scrimp_cookie;
}
# The status and the backend for the logs, which would show a missing value as a hyphen.
map $upstream_cache_status $scrimp_cache_status {
    default $upstream_cache_status;
}
map $upstream_cache_status $scrimp_upstream {
    default cache;
    '' $upstream_addr;
    MISS $upstream_http_scrimp_upstream;
    EXPIRED $upstream_http_scrimp_upstream;
})nginx";

std::vector<service::Header> headers_for_origin(const NginxPlace& place) {
    // The place's number is for write_unknown_origin(), and the domain is for the error log.
    std::vector<service::Header> headers{
        {"Host", fmt::format("{}$scrimp_cache_is_expired.{}.$host$scrimp_port",
                             nginx_origin_name(place.route, place.path), place.number)},
        {"X-Original-Host", "$host"},
        {"Accept-Encoding", "$scrimp_cache_encoding"},
        {"If-None-Match", "$scrimp_cache_etag"},
        {"If-Modified-Since", "$scrimp_cache_modified"},
        {"Content-Length", ""},
        {"Scrimp-Cache",
         "$upstream_cache_status $scrimp_visitor $scrimp_cache_since $request_time"}};
    // The origin trusts these headers, and nginx would read X_Original_Host as one of them.
    for (const char* name : {"X-Original-Host", "X-Forwarded-Host", "X-Forwarded-Port",
                             "X-Forwarded-Proto", "Scrimp-Cache"}) {
        const std::vector<std::string> spellings = spellings_of(name);
        for (const std::string& each : std::span(spellings).subspan(1))
            headers.push_back({each, ""});
    }
    return headers;
}

void write_storage(Text& text, const NginxPlace& place, bool locks) {
    const NginxRequest request = nginx_request(place.options, place.plain);
    text.line("proxy_cache scrimp_cache;");
    // $uri differs from $request_uri after an X-Accel-Redirect. Applications often mirror Origin
    // without naming it in Vary. The version hides the copies that earlier rules have stored.
    text.line(
        fmt::format("proxy_cache_key \"v2 {} $scrimp_visitor {} {} $host$scrimp_port $request_uri "
                    "$uri\\n$http_origin\";",
                    place.route.cache.epoch, request.scheme, request.host));
    text.line(fmt::format("proxy_cache_lock {};", locks ? "on" : "off"));
    // The origin responds with an invalid header to a request that has waited in vain for another
    // one's copy. nginx remembers that as status 502, so the page skips the cache for this time.
    text.line("proxy_cache_valid 502 15s;");
    text.line("proxy_cache_revalidate on;");
    text.line("proxy_cache_convert_head off;");
    text.line("proxy_buffering on;");
    // The operator's http block may have other values.
    text.line("proxy_cache_use_stale off;");
    text.line("proxy_cache_background_update off;");
    text.line("proxy_cache_min_uses 1;");
    text.line("proxy_ignore_headers X-Accel-Charset;");  // The list cannot be empty.
    text.line("proxy_intercept_errors off;");
    text.line("aio off;");
}

void write_response(Text& text, const NginxPlace& place) {
    text.line("gunzip on;");
    text.line("proxy_redirect off;");
    // Browsers compute the age of a copy from its date.
    text.line("proxy_pass_header Date;");
    for (const char* name : {"Upgrade", "Cache-Control", "X-Cache-Status", "Scrimp-Cache-Control",
                             "Scrimp-Upstream", "Scrimp-Cookie"}) {
        text.line(fmt::format("proxy_hide_header {};", name));
    }
    text.line("add_header Cache-Control $upstream_http_scrimp_cache_control always;");
    text.line("add_header X-Cache-Status $upstream_cache_status always;");
    if (!place.set_cookie.empty()) text.line("add_header Set-Cookie $scrimp_cache_cookie always;");
}

}  // namespace

CacheFiles nginx_cache_files(const RenderOptions& options) {
    const std::string& target = options.target_path;
    const bool is_packaged = target.empty() || target.starts_with("/var/lib/scrimplb-nginx/");
    const std::size_t name = target.rfind('/') + 1;
    return {.directory = is_packaged ? "/var/cache/scrimplb-nginx"
                                     : fmt::format("{}.{}.cache", target.substr(0, name),
                                                   target.substr(name)),
            .pause_file = options.hold_socket.empty() ? "" : options.hold_socket + ".disk-full"};
}

std::string nginx_origin_address(const RenderOptions& options) {
    return nginx_inner_address(options, 0);
}

std::string nginx_origin_name(const service::Route& route, std::string_view path) {
    const auto paths = service::paths_of(route.application);
    return fmt::format("_{:0{}}{:04}", route.cache.epoch, epoch_digits,
                       std::ranges::find(paths, path) - paths.begin());
}

std::string_view without_origin_name(std::string_view host) {
    if (!host.starts_with('_') || host.find_first_not_of("0123456789", 1) <= epoch_digits)
        return host;
    take_until(host, '.');
    take_until(host, '.');
    return host;
}

void write_unknown_origin(Text& text) {
    text.open(fmt::format("if ($host ~ \"^_[0-9]{{{},}}[.]([0-9]+)[.]\")", epoch_digits));
    text.line(fmt::format("add_header X-Accel-Redirect {}_$1;", direct_location));
    text.line("return 204;");
    text.close();
}

void write_cache_settings(Text& text, const RenderOptions& options) {
    write_zone(text, options);
    write_nginx_variable(text, "scrimp_cache_since", "");
    text.line(request_maps);
}

std::string nginx_direct_location(const NginxPlace& place) {
    return fmt::format("{}_{}", direct_location, place.number);
}

void write_cache_locations(Text& text, const NginxPlace& place,
                           const std::function<void()>& write_shared) {
    text.line(fmt::format("error_page 418 = \"${{scrimp_cache_way}}_{}\";", place.number));
    text.line("return 418;");
    text.close();
    for (const bool locks : {true, false}) {
        text.open(
            fmt::format("location @scrimp_cache{}_{}", locks ? "" : "_unlocked", place.number));
        write_cache_probe(text, place);
        text.line("auth_request_set $scrimp_cache_since $request_time;");
        write_shared();
        write_storage(text, place, locks);
        write_response(text, place);
        text.line("proxy_pass http://scrimp-cache;");
        text.line("proxy_pass_request_body off;");
        write_backend_headers(text, place.options, place.plain, /*upgrades=*/false, "proxy",
                              headers_for_origin(place));
        text.line("proxy_read_timeout 2d;");  // The origin has the site's timeouts.
        text.line("proxy_next_upstream error;");
        text.line(fmt::format("error_page 403 500 502 504 = {};", nginx_direct_location(place)));
        write_if_unavailable(text, place.application.options->error_page);
        text.close();
    }
    write_cache_probe_location(text, place, write_shared);
}

}  // namespace scrimp::proxy
