#include "proxy/nginx/cache_origins.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/nginx/cache.h"
#include "proxy/nginx/cache_probe.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"
#include "service/routing/places.h"

namespace scrimp::proxy {
namespace {

/// While all backends fail their checks, a visitor receives the expired copy after this time.
constexpr Duration failing_timeout = std::chrono::seconds{2};

/// The request header Scrimp-Cache is "MISS anonymous 0.000 0.501": the cache's status, the kind of
/// visitor, and the request's age before and after it has waited for the lock.
constexpr std::string_view response_maps =
    R"nginx(# Whether the site's response-headers may hide that a response is private.
map "$scrimp_cache_overrides $http_scrimp_cache\n$upstream_http_set_cookie\n$upstream_http_cache_control" $scrimp_cache_is_disguised {
    "~*^1 (?:.* identified |.*\n.|.*\n\n.*(?:private|no-store))" 1;
}
# For how many seconds a response is stored. 0 means not at all, and empty means until Expires.
map "$request_method $status $http_scrimp_cache\n$scrimp_cache_is_paused$scrimp_cache_is_disguised$sent_http_set_cookie$upstream_http_age$upstream_http_x_accel_buffering\n$sent_http_content_length $sent_http_content_type\n$sent_http_vary\n$sent_http_cache_control" $scrimp_cache_for {
    default $scrimp_cache_lifetime;
    # It is not a whole response.
    "~^(?!GET)|^GET 206|^GET 304 (?!EXPIRED)" 0;
    # The disk is full, or the response is private, sets a cookie, comes from another cache or is unbuffered.
    "~^.*\n(?!0?\n)" 0;
    # It has ten million bytes or more, or it may be a stream.
    "~*^(?!GET [23]04).*\n.*\n(?:[0-9]{8}| (?!\n|text/(?:html|css|javascript|xml)|application/(?:[a-z.]+[+])?(?:json|javascript|xml)(?:[; ]|\n)|image/|font/))" 0;
    # It varies with something that the cache does not see.
    "~*^(?:.*\n){3}.*(?:[*]|x-real-ip|forwarded-for)" 0;
    # The visitor is identified, and the response is not the same for everybody.
    "~*^.* identified .*\n.*\n.*\n(?:.*(?:cookie|authorization)|.*\n(?!(?:.*[ ,])?public *(?:,|$)))" 0;
}
map $sent_http_cache_control $scrimp_cache_lifetime {
    default $scrimp_cache_expires;
    "~*private|no-store|no-cache" 0;
    '~*"[^"]*"(*SKIP)(*F)|(?:^|[ ,])s-maxage=0*(?<scrimp_seconds>[1-9][0-9]{0,8})[0-9]* *(?:,|$)' $scrimp_seconds;
    "~*s-maxage" 0;
    '~*"[^"]*"(*SKIP)(*F)|(?:^|[ ,])max-age=0*(?<scrimp_seconds>[1-9][0-9]{0,8})[0-9]* *(?:,|$)' $scrimp_seconds;
    "~*max-age" 0;
}
map "$status $scrimp_cache_default $http_scrimp_cache\n$sent_http_expires\n$sent_http_pragma" $scrimp_cache_expires {
    default 0;
    "~^.*\n.* (?:202[6-9]|20[3-9][0-9]|2[1-9][0-9]{2})\b" '';
    "~*^.*\n(?:.|\n.*no-cache)" 0;
    "~^(?:200|203|204|301|308|404|410) [1-9]" $scrimp_cache_default;
    # The copy keeps its own lifetime.
    "~^304" '';
    # A page that was deleted replaces its copy.
    "~^(?:404|410) 0 EXPIRED" 1;
}
# When an expired copy may still be served: while it is being updated, and after a failure.
map "$scrimp_cache_for\n$sent_http_cache_control" $scrimp_cache_stale {
    default "stale-while-revalidate=60, stale-if-error=259200";
    "~^0\n" '';
    "~*-revalidate(?!=)" "stale-while-revalidate=0, stale-if-error=0";
    "~*stale-if-error=" '';
    "~*stale-while-revalidate=" stale-if-error=259200;
}
map $scrimp_cache_for $scrimp_cache_buffering {
    0 no;
}
# nginx serves an expired copy after an invalid header, but not after an error status.
map "$status $http_scrimp_cache" $scrimp_cache_failure {
    "~^50[0234] EXPIRED" "the backend has failed\r.";
})nginx";

RenderOptions origin_settings(RenderOptions options) {
    options.trusted_proxies.clear();
    options.is_cache_origin = true;
    return options;
}

/// Returns the route without the options that the site's own server applies.
service::Route origin_route(service::Route route, bool is_impatient) {
    service::Options options = *route.application.options;
    options.rate_limit.reset();
    options.www.reset();
    options.redirects.clear();
    options.cors_origins.clear();
    options.hsts = options.security_headers = false;
    options.request_headers.push_back({"Scrimp-Cache", ""});
    if (is_impatient) options.connect_timeout = options.read_timeout = failing_timeout;
    route.application.options = service::SharedOptions(std::move(options));
    return route;
}

/// Returns true if the site replaces or removes a header by which a response is private.
bool overrides_caching(const service::Options& site) {
    return std::ranges::any_of(
        std::array{"Cache-Control", "Set-Cookie", "Vary"},
        [&site](const char* name) { return find_header(site.response_headers, name) != nullptr; });
}

void write_listener(Text& text, const RenderOptions& options, std::string_view parameters) {
    text.line(fmt::format("listen {}{};", nginx_origin_address(options), parameters));
    text.line("server_tokens off;");
    if (options.removes_look_alikes) text.line("underscores_in_headers on;");
}

/// Rejects a request that has waited for another one, whose response was then not stored. Otherwise
/// the visitors of such a page would take turns.
void write_uncached_page(Text& text) {
    write_line_if(text, R"re($http_scrimp_cache ~ "^MISS anonymous (\S+) (?!\1$)")re",
                  "return 419;");
    text.line("error_page 419 = @scrimp_uncached;");
    text.open("location @scrimp_uncached");
    text.line(R"(add_header Scrimp-Cache "the page cannot be cached\r.";)");
    text.line("return 204;");
    text.close();
}

void write_origin(Text& text, const RenderOptions& options, const NginxSites& sites,
                  const NginxSites::Origin& origin, std::string_view names) {
    const service::Options& site = *origin.route.application.options;
    text.open("server");
    write_listener(text, options, "");
    text.line(fmt::format("server_name {};", names));
    text.line("set_real_ip_from 127.0.0.0/8;");
    text.line("real_ip_header X-Real-IP;");
    write_server_defaults(text, options);
    write_nginx_traffic(text, options, "");
    write_nginx_access(text, options);
    if (queues_requests(options, origin.route.application)) write_server_slot_log(text, options);
    const auto lifetime =
        std::chrono::ceil<std::chrono::seconds>(site.cache_lifetime.value_or(Duration::zero()));
    text.line(fmt::format("set $scrimp_cache_default {};", lifetime.count()));
    if (const std::string pause = nginx_cache_files(options).pause_file; !pause.empty())
        write_line_if(text, fmt::format("-e {}", pause), "set $scrimp_cache_is_paused 1;");
    if (overrides_caching(site)) text.line("set $scrimp_cache_overrides 1;");
    write_uncached_page(text);
    text.line("expires off;");
    text.line("proxy_pass_header Date;");
    // The site's own server follows this header, because only it has the guards of other paths.
    text.line("proxy_ignore_headers X-Accel-Redirect;");
    text.line("proxy_pass_header X-Accel-Redirect;");
    sites.write_origin(text, options, origin);
    Text headers;
    write_origin_headers(headers, "");
    write_unavailable(text, options, {site.error_page}, headers.take());
    text.close();
    text.blank();
}

}  // namespace

void write_origin_headers(Text& text, std::string_view set_cookie) {
    const auto add = [&text](std::string_view name, std::string_view value) {
        text.line(fmt::format("add_header {} {} always;", name, value));
    };
    add("Scrimp-Cache", "$scrimp_cache_failure");
    add("Scrimp-Cache-Control", "$sent_http_cache_control");
    add("Scrimp-Upstream", "$upstream_addr");
    if (!set_cookie.empty()) add("Scrimp-Cookie", set_cookie);
    // Older versions of nginx ignore a Cache-Control that follows X-Accel-Expires.
    add("Cache-Control", "$scrimp_cache_stale");
    add("X-Accel-Expires", "$scrimp_cache_for");
    add("X-Accel-Buffering", "$scrimp_cache_buffering");
}

void write_cache_origins(Text& text, const service::RoutingTable& table,
                         const RenderOptions& options, const NginxSites& sites) {
    write_nginx_variable(text, "scrimp_cache_default", "0");
    write_nginx_variable(text, "scrimp_cache_is_paused", "");
    write_nginx_variable(text, "scrimp_cache_overrides", "");
    text.line(response_maps);
    const RenderOptions settings = origin_settings(options);
    text.line("# The cache forwards requests to the following servers.");
    text.open("server");
    write_listener(text, settings, " default_server");
    write_header_size(text, settings);
    text.line("access_log off;");
    if (nginx_http(options).links_logs) write_nginx_error_log(text, options);
    text.open("location /");
    write_unknown_origin(text);
    text.line("return 444;");
    text.close();
    text.close();
    text.open("server");
    write_listener(text, settings, "");
    write_header_size(text, settings);
    text.line("access_log off;");
    if (nginx_http(options).links_logs) write_nginx_error_log(text, options);
    write_cache_probe_server(text);
    text.close();
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        const service::Route& route = table.routes[i];
        if (route.cache.epoch == 0) continue;
        for (const std::string& path : service::paths_of(route.application)) {
            const std::string name = nginx_origin_name(route, path);
            const auto write = [&](bool is_impatient, const std::string& names) {
                write_origin(text, settings, sites, {origin_route(route, is_impatient), i, path},
                             names);
            };
            write(false,
                  route.cache.is_failing ? name + "0.*" : fmt::format("{0}0.* {0}1.*", name));
            if (route.cache.is_failing) write(true, name + "1.*");
        }
    }
}

}  // namespace scrimp::proxy
