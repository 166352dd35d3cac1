#include "proxy/nginx/cache_probe.h"

#include <array>
#include <string_view>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view probe_location = "/.well-known/scrimplb/headers/";
constexpr std::string_view probe_host = "_probe";

constexpr auto known_headers = std::to_array<std::string_view>(
    {// The cache has its own rules for these two.
     "Cookie", "Authorization",
     // Browsers, crawlers and HTTP libraries send these for every visitor.
     "Accept", "Accept-Charset", "Accept-Encoding", "Accept-Language", "Cache-Control",
     "Connection", "Content-Length", "DNT", "From", "If-Modified-Since", "If-None-Match", "Origin",
     "Pragma", "Priority", "Purpose", "Referer", "Save-Data", "Sec-CH-UA", "Sec-CH-UA-Mobile",
     "Sec-CH-UA-Platform", "Sec-Fetch-Dest", "Sec-Fetch-Mode", "Sec-Fetch-Site",
     "Sec-Fetch-Storage-Access", "Sec-Fetch-User", "Sec-GPC", "Sec-Purpose",
     "Upgrade-Insecure-Requests", "User-Agent",
     // CDNs add these.
     "CDN-Loop", "CF-Connecting-IP", "CF-IPCountry", "CF-Ray", "CF-Visitor", "Via"});

}  // namespace

void write_cache_probe_server(Text& text) {
    const std::size_t empty_bytes =
        fmt::formatted_size("HEAD / HTTP/1.1\r\nHost: {}\r\n\r\n", probe_host);
    text.line(fmt::format("server_name {};", probe_host));
    text.line("keepalive_requests 1000000;");
    write_line_if(text, fmt::format("$request_length = {}", empty_bytes), "return 204;");
    text.line("return 403;");
}

void write_cache_probe(Text& text, const NginxPlace& place) {
    text.line("satisfy all;");
    text.line(fmt::format("auth_request {}{};", probe_location, place.number));
}

void write_cache_probe_location(Text& text, const NginxPlace& place,
                                const std::function<void()>& write_limits) {
    text.open(fmt::format("location = {}{}", probe_location, place.number));
    text.line("internal;");
    write_limits();
    text.line("proxy_pass http://scrimp-cache/;");
    text.line("proxy_method HEAD;");  // nginx closes the connection after a response with a body.
    text.line("proxy_pass_request_body off;");
    text.line("proxy_cache off;");
    text.line("proxy_intercept_errors off;");
    text.line(fmt::format("proxy_set_header Host {};", probe_host));
    const auto remove = [&text](const auto& names) {
        for (const std::string_view name : names)
            text.line(fmt::format("proxy_set_header {} '';", name));
    };
    remove(known_headers);
    remove(set_headers);  // The application never receives the client's values.
    text.close();
}

}  // namespace scrimp::proxy
