#include "proxy/nginx/retries.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/generator/concurrency.h"
#include "proxy/generator/defaults.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// nginx allows a request ten changes of location. Up to three are for other purposes.
constexpr int retries_max = 6;

std::string suffixed_target(std::string_view to, std::string_view suffix) {
    if (!to.starts_with('$')) return fmt::format("{}{}", to, suffix);
    return fmt::format("${{{}}}{}", to.substr(1), suffix);
}

void write_unpooled_upstream(Text& text, const RenderOptions& options, const std::string& name,
                             const std::function<void()>& write_its_servers) {
    text.open("upstream " + name);
    write_its_servers();
    if (nginx_version(options) >= nginx_keeping_by_default) text.line("keepalive 0;");
    text.close();
}

}  // namespace

std::string nginx_retry_target(std::string_view to) {
    return suffixed_target(to, nginx_retry_suffix);
}

std::string nginx_long_lived_target(std::string_view to) {
    return suffixed_target(to, nginx_long_lived_suffix);
}

std::string_view without_upstream_suffix(std::string_view name) {
    for (const std::string_view suffix : {nginx_retry_suffix, nginx_long_lived_suffix}) {
        if (name.ends_with(suffix)) return name.substr(0, name.size() - suffix.size());
    }
    return name;
}

void write_long_lived_upstream(Text& text, const RenderOptions& options, std::string_view name,
                               const std::function<void()>& write_its_servers) {
    write_unpooled_upstream(text, options, nginx_long_lived_target(name), write_its_servers);
}

std::size_t retry_connections_max(const RenderOptions& options, std::size_t backends) {
    // When one of several backends dies, all of its waiting requests are retried at once. Otherwise
    // retries are rare, and the limit fits into what SiteShare::total leaves free.
    const std::size_t ordinary = site_share(options.request_capacity).ordinary;
    return backends > 1 ? ordinary : (ordinary + 3) / 4;
}

void write_retry_upstream(Text& text, const RenderOptions& options, std::string_view name,
                          const std::function<void()>& write_its_servers) {
    write_unpooled_upstream(text, options, nginx_retry_target(name), write_its_servers);
}

void write_retry_upstream(Text& text, const RenderOptions& options, std::string_view name,
                          const service::Route& route) {
    ServerPolicy policy{.failures_max = 1, .has_backups = true};
    if (!route.application.options->concurrency_limit)
        policy.connections_max = retry_connections_max(options, route.upstreams.size());
    write_retry_upstream(text, options, name, [&] { write_backends(text, route, policy); });
}

void write_retry_map(Text& text) {
    write_nginx_variable(text, "scrimp_retry_in", "");
    write_nginx_variable(text, "scrimp_give_up_in", nginx_unavailable_location({}));
    write_nginx_variable(text, "scrimp_detours", "");
    text.line("# A failed request is retried, unless backends have received it too often.");
    // An example of the source is "GET 0, 0 : 412". A colon stands before each retry.
    text.open(R"(map "$request_method $upstream_bytes_sent$scrimp_detours" $scrimp_on_failure)");
    text.line("volatile;");
    text.line("default $scrimp_retry_in;");
    text.line(
        fmt::format("\"~^(?!({}) ).* [1-9]| [1-9].* [1-9]|(:[^:]*){{{}}}\" $scrimp_give_up_in;",
                    fmt::join(repeatable_methods, "|"), retries_max));
    text.close();
}

void write_retry_exceptions(Text& text, std::string_view page, std::size_t detours) {
    if (!page.empty())
        text.line(fmt::format("set $scrimp_give_up_in {};", nginx_unavailable_location(page)));
    if (detours > 0) text.line(fmt::format("set $scrimp_detours {};", std::string(detours, ':')));
}

void write_retry_in(Text& text, std::string_view next) {
    text.line(fmt::format("set $scrimp_retry_in {};", next));
    text.line("proxy_next_upstream timeout;");
    text.line("error_page 502 = $scrimp_on_failure;");
}

}  // namespace scrimp::proxy
