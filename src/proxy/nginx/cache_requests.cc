#include "proxy/nginx/cache_requests.h"

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view probe_location = "/.well-known/scrimplb/anonymous";
constexpr std::string_view probe_host = "_probe";

/// The application receives these headers, and they are part of the key. Applications often mirror
/// Origin without naming it in Vary. Next.js uses the others for its links.
constexpr auto keyed_headers = std::to_array<std::string_view>(
    {"Origin", "CF-Visitor", "RSC", "Next-Url", "Next-Router-Prefetch",
     "Next-Router-Segment-Prefetch", "Next-Router-State-Tree"});

/// The application receives these headers too. See unshared_header_pattern.
constexpr auto unshared_headers = std::to_array<std::string_view>({"Sec-Purpose", "CF-IPCountry"});

/// An anonymous request may have these headers, but the cache drops or replaces them.
constexpr auto other_headers = std::to_array<std::string_view>(
    {"Cookie",  // $scrimp_bypass has examined it.
                // Browsers, crawlers and HTTP libraries send these for every visitor.
     "Accept-Charset", "Accept-Encoding", "Alt-Used", "Cache-Control", "Connection",
     "Content-Length", "From", "If-Modified-Since", "If-None-Match", "Pragma", "Priority",
     "Purpose", "Referer", "Save-Data", "Sec-CH-UA", "Sec-CH-UA-Platform",
     "Sec-Fetch-Storage-Access", "Sec-Fetch-User", "Sec-Speculation-Tags",
     "Upgrade-Insecure-Requests",
     // CDNs add these.
     "CDN-Loop", "CF-Connecting-IP", "CF-Ray", "CF-Warp-Tag-ID", "Via"});

/// Only scripts in the browser, a CDN or the balancer read these cookies. The names must be exact:
/// `_gat\w*` would also match `_gateway_session`.
constexpr std::string_view analytics_cookie =
    R"((?:_ga|_gid|_gat|_(?:ga|gat|gac|gcl|dc_gtm)_[\w-]+|__utm[abctvz]|__gads|__gpi|__eoi|_fb[pc])"
    R"(|_pk_[\w.]+|_hj[A-Z]\w+|_cl[cs]k|_uet[sv]id|_ym_\w+|_ttp|_tt_enable_cookie|_pin_unauth)"
    R"(|sbjs_\w+|__stripe_[ms]id|__cf_bm|_cfuvid|cf_clearance|scrimplb_(?:browser|share))=[^;,\s]*+)";

constexpr std::string_view tracking_parameter =
    R"((?:utm_\w+|mtm_\w+|(?:fb|g|d|ms|tt|tw|y)cl(?:k)?id|[gw]braid|gad_(?:source|campaignid))"
    R"(|srsltid|_gl|mc_[ce]id|igshid|igsh)=[^&]*+)";

/// Tracking parameters count only at the end, where links get them. Elsewhere they may be part of a
/// signed URL.
constexpr std::string_view anonymity_maps =
    R"nginx(# Why a request does not use the cache. If this is empty, a subrequest looks for unknown headers.
map "$request_method $scrimp_traffic\n$content_length$http_transfer_encoding$http_range\n$http_authorization\n$http_cookie" $scrimp_bypass {{
    default request;
    "GET \n\n\n" '';
    "GET @scrimp_pages\n\n\n" '';
    "~^(?:GET|HEAD) (?:@scrimp_pages)?\n0?\n\n(?:{0}(?:; *+|\z))*+\z" '';
    "~^(?:GET|HEAD) (?:@scrimp_pages)?\n0?\n\n" cookie;
    "~^(?:GET|HEAD) (?:@scrimp_pages)?\n0?\n" header;
}}
map $scrimp_bypass$scrimp_probed $scrimp_bypass_reason {{
    cookie cookie;
    header header;
    401 header;
}}
# The URL without tracking parameters. The key and the application both get this one.
map $request_uri $scrimp_uri {{
    default $request_uri;
    "~^(?<scrimp_kept>[^?]*+)[?](?:{1}(?:&|\z)){{1,12}}\z" $scrimp_kept;
    "~^(?<scrimp_kept>[^?]*+[?].*?)(?:&{1}){{1,12}}\z" $scrimp_kept;
}}
# The path and query of another page may contain a secret.
map $http_referer $scrimp_referer {{
    "~^(?<scrimp_kept>https?://[^/?@]*+)(?:/|$)" $scrimp_kept/;
}}
# One copy serves all clients, because nginx can compress and decompress it.
map $http_accept_encoding $scrimp_cache_encoding {{
    "~*gzip(?! *; *q=0[.]?0*(?:[ ,]|$))" gzip;
}}
# A known header with an unusual value may carry a token. Android's web views name their app in
# X-Requested-With.
map "$http_accept\n$http_accept_language\n$http_sec_fetch_dest $http_sec_fetch_mode $http_sec_fetch_site $http_sec_purpose $http_dnt$http_sec_gpc$http_sec_ch_ua_mobile $http_cf_ipcountry\n$http_x_requested_with" $scrimp_has_odd_header {{
    default 1;
    "~^(?:[a-z*]++/[\w*.+-]++(?: *; *(?:q|v|charset)=[\w.-]{{1,8}})*+(?: *, *|(?=\n)))*+\n(?:(?:[a-zA-Z]{{2,3}}(?:[_-]\w{{1,8}}){{0,3}}|[*])(?: *; *q=[0-9.]{{1,5}})?(?: *, *|(?=\n)))*+\n[a-z]{{0,14}} (?:navigate|(?:no-)?cors|same-origin|) (?:none|same-origin|same-site|cross-site|) (?:prefetch[a-z;-]*)? [01?]{{0,4}} (?:\w\w)?\n(?:[a-z]\w*(?:[.][a-zA-Z]\w*){{1,5}})?\z" '';
}}
# Some applications skip their login for local addresses, so those visitors have their own copies.
geo $scrimp_network {{
    default public;
    127.0.0.0/8 host;
    ::1 host;
    10.0.0.0/8 local;
    100.64.0.0/10 local;
    172.16.0.0/12 local;
    192.168.0.0/16 local;
    fc00::/7 local;
    fe80::/10 local;
}}
# Whether a browser asks for a page or one of its files, as opposed to a script.
map "$request_method $scrimp_traffic|$http_sec_fetch_dest $http_accept" $scrimp_is_browser {{
    "~^(?:GET|HEAD) (?:@scrimp_pages)?[|](?:(?!empty)[a-z]| text/html| text/css| image/)" 1;
}}
# A check asks only for headers or for a change, so the whole response is not worth fetching.
map "$request_method $scrimp_is_browser $http_if_none_match$http_if_modified_since" $scrimp_cache_purpose {{
    default $scrimp_traffic;
    "~^HEAD|^GET  ." check;
}}
map $upstream_cache_status $scrimp_cache_impatience {{
    EXPIRED x;
}})nginx";

}  // namespace

std::vector<service::Header> anonymous_headers() {
    std::vector<service::Header> headers{{"Accept-Encoding", "$scrimp_cache_encoding"},
                                         {"Referer", "$scrimp_referer"}};
    const auto add = [&headers](const auto& names) {
        for (const std::string_view name : names)
            headers.push_back({std::string(name), header_variable("http", name)});
    };
    add(varied_headers);
    add(keyed_headers);
    add(unshared_headers);
    return headers;
}

std::string anonymous_request_key() {
    // $uri differs from $scrimp_uri after an X-Accel-Redirect.
    std::string key = "$scrimp_network $host $scrimp_uri $uri";
    for (const std::string_view name : keyed_headers) key += "\\n" + header_variable("http", name);
    return key;
}

void write_anonymity_maps(Text& text) {
    write_nginx_variable(text, "scrimp_probed", "");
    text.line(fmt::format(anonymity_maps, analytics_cookie, tracking_parameter));
}

void write_anonymity_check(Text& text, std::string_view otherwise) {
    write_line_if(text, "$scrimp_bypass", "return 418;");
    text.line("satisfy all;");
    text.line(fmt::format("auth_request {};", probe_location));
    text.line("auth_request_set $scrimp_probed $upstream_status;");
    text.line(fmt::format("error_page 401 418 500 = {};", otherwise));
}

void write_anonymity_location(Text& text, const RenderOptions& options) {
    text.open(fmt::format("location = {}", probe_location));
    text.line("internal;");
    // This counts nothing, but keeps an inherited limit from taking the place of the site's limits.
    write_total_limit(text, options);
    text.line("proxy_pass http://scrimp-cache/;");
    text.line("proxy_method HEAD;");  // nginx closes the connection after a response with a body.
    text.line("proxy_pass_request_body off;");
    text.line("proxy_buffer_size 1k;");
    text.line("proxy_cache off;");
    text.line("proxy_intercept_errors off;");
    text.line(fmt::format("proxy_set_header Host {};", probe_host));
    text.line("proxy_set_header X-Requested-With $scrimp_has_odd_header;");
    const auto remove = [&text](const auto& names) {
        for (const std::string_view name : names)
            text.line(fmt::format("proxy_set_header {} '';", name));
    };
    remove(varied_headers);
    remove(keyed_headers);
    remove(unshared_headers);
    remove(other_headers);
    remove(set_headers);  // The application never receives the client's values.
    text.close();
}

void write_anonymity_responses(Text& text) {
    const std::size_t empty_bytes =
        fmt::formatted_size("HEAD / HTTP/1.1\r\nHost: {}\r\n\r\n", probe_host);
    write_line_if(text, fmt::format("$request_length = {}", empty_bytes), "return 204;");
    write_line_if(text, fmt::format("$host = {}", probe_host), "return 401;");
}

}  // namespace scrimp::proxy
