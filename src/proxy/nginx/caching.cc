#include "proxy/nginx/caching.h"

#include <algorithm>

#include <fmt/format.h>

#include "proxy/generator/caching.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/private_responses.h"
#include "proxy/nginx/quoting.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {

namespace {

/// Returns true if the application's own `Cache-Control` must be made private.
bool rewrites_cache_control(const service::Options& options) {
    const ResponseHeaders headers = response_headers_of(options);
    return has_guard(options) && find_header(headers.always, cache_control_header) == nullptr &&
           find_header(headers.lifetimes, cache_control_header) == nullptr;
}

}  // namespace

void write_caching_maps(Text& text, const service::RoutingTable& table) {
    const auto has_site_where = [&table](auto holds) {
        return std::ranges::any_of(table.routes, [holds](const service::Route& route) {
            return holds(*route.application.options);
        });
    };
    if (has_site_where([](const auto& each) { return response_headers_of(each).marks_errors; })) {
        text.open("map $status $scrimp_error_caching");
        text.line("~^[45] no-store;");
        text.close();
    }
    if (!has_site_where(rewrites_cache_control)) return;
    text.line("# Shared caches must not store the responses of a guarded site.");
    text.open("map $upstream_http_cache_control $scrimp_private");
    text.line("default \"private, $upstream_http_cache_control\";");
    text.line("'' private;");
    text.line(fmt::format("\"~*{}\" $1private$2;", public_pattern));
    text.line(fmt::format("\"~*{}\" $upstream_http_cache_control;", private_pattern));
    text.close();
}

void write_response_headers(Text& text, std::string_view module, const service::Options& options,
                            NginxSiteValues& values, bool is_fallback) {
    const ResponseHeaders headers = response_headers_of(options);
    for (const auto& [name, value] : headers.always) {
        text.line(fmt::format("{}_hide_header {};", module, name));
        if (value.empty()) continue;
        text.line(fmt::format("add_header {} {} always;", name,
                              nginx_quoted(values.refer_to_header(value))));
    }
    // Without `always`, nginx adds a header only to successful responses and redirects.
    for (const auto& [name, value] : headers.lifetimes) {
        text.line(fmt::format("{}_hide_header {};", module, name));
        if (!is_fallback) {
            text.line(fmt::format("add_header {} {};", name,
                                  nginx_quoted(values.refer_to_header(value))));
        }
    }
    if (rewrites_cache_control(options)) {
        text.line(fmt::format("{}_hide_header Cache-Control;", module));
        text.line("add_header Cache-Control $scrimp_private always;");
    }
    if (!headers.marks_errors) return;
    if (is_fallback) text.line("add_header Cache-Control no-cache;");
    text.line("add_header Cache-Control $scrimp_error_caching always;");
}

}  // namespace scrimp::proxy
