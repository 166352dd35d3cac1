#include "proxy/nginx/retries.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/generator/concurrency.h"
#include "proxy/generator/defaults.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/request_maps.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// nginx allows a request ten changes of location. Up to three are for other purposes.
constexpr int retries_max = 6;
/// The location for uploads can need another change, so a request goes there before that limit.
constexpr int refusals_before_last_try = retries_max - 1;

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

void write_replicas(Text& text, const service::RoutingTable& table,
                    const std::vector<std::string>& names) {
    const auto has_replicas = [](const service::Route& route) {
        return route.upstreams.size() > 1 && forwards_http(route.application);
    };
    if (std::ranges::none_of(table.routes, has_replicas)) return text.line(nginx_no_replicas);
    text.open(nginx_replicas_map);
    text.line("volatile;");
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (has_replicas(table.routes[i]))
            text.line(fmt::format("{} 1;", nginx_name_key(nginx_retry_target(names[i]))));
    }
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

void write_retry_maps(Text& text, const service::RoutingTable& table,
                      const std::vector<std::string>& names) {
    write_replicas(text, table, names);
    write_nginx_variable(text, "scrimp_retry_in", "");
    write_nginx_variable(text, "scrimp_give_up_in", nginx_unavailable_location({}));
    write_nginx_variable(text, "scrimp_detours", "");
    text.line("# The location in which a failed request goes on.");
    // An example of the source is "A : B|1|@scrimp_retries|0 : 0|0.000 : 0.004s|502 : 502|GET 0 :
    // 9". A colon stands before each retry.
    text.open(R"(map "$upstream_addr|$scrimp_has_replicas|$scrimp_retry_in|)"
              R"($upstream_bytes_received|${upstream_response_time}s|$upstream_status|)"
              R"($request_method $upstream_bytes_sent$scrimp_detours" $scrimp_on_failure)");
    text.line("volatile;");
    text.line("default $scrimp_retry_in;");
    const auto rule = [&text](std::string_view comment, std::string_view pattern,
                              std::string_view location) {
        text.line(fmt::format("# {}", comment));
        text.line(fmt::format("\"~{}\" {};", pattern, location));
    };
    const std::string methods = fmt::format("{}", fmt::join(repeatable_methods, "|"));
    rule("The backend has received the request, and has timed out.", "504[|][^|]* [1-9][0-9]*:*$",
         "$scrimp_give_up_in");
    rule("The application has begun a response to a request that may have had an effect.",
         R"(^(?:[^|]*[|]){3}[^|]*[1-9](?:[^|]*[|]){3}(?!GET |HEAD ))", "$scrimp_give_up_in");
    rule("The backend has had a write for a second or more, and may still carry it out.",
         "[1-9][0-9]*[.][0-9]+s[|][^|]*[|](?:PUT|DELETE) (?:.* )?[1-9][0-9]*:*$",
         "$scrimp_give_up_in");
    rule("The retry went to the same dying or hung backend, although there is another one.",
         R"(^([^ ]+) : \1[|]1[|].*[|](?:GET|HEAD) )", "$scrimp_retry_in");
    rule("The only backend has refused a new connection too.",
         R"(^(?:[^|]* )?([^ |]+) : \1[|][|].*: 0:*$)", "$scrimp_give_up_in");
    rule("Many backends have left. The location for uploads tries all of the others.",
         fmt::format("@scrimp_retries(?<scrimp_place>[^|]*)[|].*[|](?:POST|PATCH|{}) "
                     "(?:[0, ]*:){{{}}}[0, ]*$",
                     methods, refusals_before_last_try),
         fmt::format("{}$scrimp_place", nginx_uploads));
    rule("The request must not be repeated, or has been repeated too often.",
         fmt::format("^.*[|](?=[^|]*$)(?:(?!({}) ).* [1-9]|.* [1-9].* [1-9]|.*(:[^:]*){{{}}})",
                     methods, retries_max),
         "$scrimp_give_up_in");
    text.close();
}

void write_retry_exceptions(Text& text, std::string_view give_up_in, std::size_t detours) {
    if (give_up_in != nginx_unavailable_location({}))
        text.line(fmt::format("set $scrimp_give_up_in {};", give_up_in));
    if (detours > 0) text.line(fmt::format("set $scrimp_detours {};", std::string(detours, ':')));
}

void write_retry_in(Text& text, std::string_view next) {
    text.line(fmt::format("set $scrimp_retry_in {};", next));
    text.line("proxy_next_upstream timeout;");
    text.line("error_page 502 = $scrimp_on_failure;");
}

bool retries_server_errors(const service::Options& options) {
    return options.sticky_cookie.empty() && first_try_policy(options).failures_max > 0;
}

void write_error_retry(Text& text, std::string_view next, const service::Options& options) {
    constexpr Duration margin = std::chrono::milliseconds{500};
    const Duration connect = options.connect_timeout.value_or(default_connect_timeout);
    text.line(fmt::format("set $scrimp_retry_in {};", next));
    if (options.connect_timeout)
        text.line(fmt::format("proxy_connect_timeout {};", nginx_time(connect)));
    text.line("proxy_next_upstream timeout http_500;");
    text.line("proxy_next_upstream_tries 2;");
    text.line(
        fmt::format("proxy_next_upstream_timeout {};",
                    nginx_time(std::min(connect + margin, time_for_tries(connect, options)))));
    text.line("error_page 502 504 = $scrimp_on_failure;");
}

}  // namespace scrimp::proxy
