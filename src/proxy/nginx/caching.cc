#include "proxy/nginx/caching.h"

#include <algorithm>

#include <fmt/format.h>

#include "proxy/generator/caching.h"
#include "proxy/nginx/quoting.h"

namespace scrimp::proxy {

void write_caching_map(Text& text, const service::RoutingTable& table) {
    const bool is_needed = std::ranges::any_of(table.routes, [](const service::Route& route) {
        return response_headers_of(*route.application.options).marks_errors;
    });
    if (!is_needed) return;
    text.open("map $status $scrimp_error_caching");
    text.line("~^[45] no-store;");
    text.close();
}

void write_response_headers(Text& text, std::string_view module, const service::Options& options,
                            bool is_fallback) {
    const ResponseHeaders headers = response_headers_of(options);
    for (const auto& [name, value] : headers.always) {
        text.line(fmt::format("{}_hide_header {};", module, name));
        if (value.empty()) continue;
        text.line(fmt::format("add_header {} {} always;", name, nginx_quoted(value)));
    }
    // Without `always`, nginx adds a header only to successful responses and redirects.
    for (const auto& [name, value] : headers.lifetimes) {
        text.line(fmt::format("{}_hide_header {};", module, name));
        if (!is_fallback) text.line(fmt::format("add_header {} {};", name, nginx_quoted(value)));
    }
    if (!headers.marks_errors) return;
    if (is_fallback) text.line("add_header Cache-Control no-cache;");
    text.line("add_header Cache-Control $scrimp_error_caching always;");
}

}  // namespace scrimp::proxy
