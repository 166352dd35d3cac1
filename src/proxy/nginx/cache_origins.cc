#include "proxy/nginx/cache_origins.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/lines.h"
#include "proxy/nginx/cache_judge.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/loopback.h"
#include "service/sites/site_caches.h"
#include "service/table/places.h"

namespace scrimp::proxy {
namespace {

constexpr std::size_t epoch_digits = 13;
/// Stands for the port in the names of the origins' variables. No site has it.
constexpr std::uint16_t origins_port = 0;

RenderOptions origin_settings(RenderOptions options) {
    options.trusted_proxies.clear();
    options.removes_look_alikes = false;
    options.is_cache_origin = true;
    // Each request holds twice the connections of a direct one.
    options.request_capacity = (options.request_capacity + 1) / 2;
    return options;
}

/// Returns the route without the options that the site's own server applies.
service::Route origin_route(service::Route route, bool is_impatient) {
    service::Options options = *route.application.options;
    options.rate_limit.reset();
    options.www.reset();
    options.bots.reset();
    options.redirects.clear();
    options.cors_origins.clear();
    options.response_headers.clear();
    options.hsts = options.security_headers = false;
    if (is_impatient) options = impatient_options(std::move(options));
    route.application.options = service::SharedOptions(std::move(options));
    return route;
}

/// Writes what may differ between origins.
void write_origin_locations(Text& text, const RenderOptions& options, const NginxSites& sites,
                            const NginxSites::Origin& origin, NginxSiteValues& values) {
    const service::Application& application = origin.route.application;
    if (queues_requests(options, application)) write_server_slot_log(text, options);
    sites.write_origin(text, options, origin, values);
    Text headers;
    write_origin_headers(headers, "");
    write_unavailable(text, options, {application.options->error_page}, headers.take());
}

struct OriginServer {
    NginxSites::Origin first;
    std::vector<std::string> names{};
};

void write_origin_server(Text& text, const RenderOptions& options, const NginxSites& sites,
                         const OriginServer& server) {
    text.open("server");
    text.line(fmt::format("listen {};", nginx_loopback_address(options, NginxLoopback::Cache)));
    for (const std::string& name : server.names) text.line(fmt::format("server_name {};", name));
    text.line("server_tokens off;");
    text.line("set_real_ip_from 127.0.0.0/8;");
    text.line("real_ip_header X-Real-IP;");
    write_server_defaults(text, options);
    write_nginx_traffic(text, options, "");
    write_nginx_access(text, options);
    text.line("expires off;");
    text.line("proxy_cache off;");
    text.line("proxy_pass_header Date;");
    text.line("proxy_pass_header Server;");  // Only the judge reads it.
    write_origin_passing(text, "proxy");
    NginxSiteValues values(origins_port);
    write_origin_locations(text, options, sites, server.first, values);
    text.close();
    text.blank();
}

}  // namespace

std::string nginx_origin_name(const service::Route& route, std::string_view path) {
    const auto paths = service::paths_of(route.application);
    return fmt::format("_{:0{}}{:04}", route.cache.epoch, epoch_digits,
                       std::ranges::find(paths, path) - paths.begin());
}

std::string_view without_origin_name(std::string_view host) {
    std::string_view rest = host;
    const std::string_view label = take_until(rest, '.');
    const bool is_origin = label.size() > epoch_digits && label.starts_with('_') &&
                           label.find_first_not_of("0123456789", 1) > epoch_digits;
    return is_origin || label == nginx_judge_name ? rest : host;
}

service::Options impatient_options(service::Options options) {
    options.connect_timeout = options.read_timeout = service::cache_failing_timeout;
    return options;
}

void write_origin_passing(Text& text, std::string_view module) {
    text.line(fmt::format("{}_pass_header X-Accel-Buffering;", module));
    // The site's own server follows this header, because only it has the guards of other paths.
    text.line(fmt::format("{}_ignore_headers X-Accel-Redirect;", module));
    text.line(fmt::format("{}_pass_header X-Accel-Redirect;", module));
}

void write_origin_headers(Text& text, std::string_view set_cookie) {
    const auto add = [&text](std::string_view name, std::string_view value) {
        text.line(fmt::format("add_header {} {} always;", name, value));
    };
    add("Scrimp-Cache-Control", "$sent_http_cache_control");  // This variable joins all lines.
    add("Scrimp-Length", "$sent_http_content_length");        // gzip removes the length.
    add("Scrimp-Upstream", "$upstream_addr");
    if (!set_cookie.empty()) add("Scrimp-Cookie", set_cookie);
}

void write_cache_origins(Text& text, const service::RoutingTable& table,
                         const RenderOptions& options, const NginxSites& sites) {
    const RenderOptions settings = origin_settings(options);
    std::map<std::string, OriginServer> servers;  // By the text of their locations.
    NginxSiteMaps maps;
    const auto add = [&](NginxSites::Origin origin, const std::string& label) {
        Text locations;
        NginxSiteValues values(origins_port);
        write_origin_locations(locations, settings, sites, origin, values);
        const std::string name = label + ".*";
        maps.add(origins_port, name, values.entries());
        servers.try_emplace(locations.take(), OriginServer{std::move(origin)})
            .first->second.names.push_back(name);
    };
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        const service::Route& route = table.routes[i];
        if (route.cache.epoch == 0) continue;
        for (const std::string& path : service::paths_of(route.application)) {
            const std::string name = nginx_origin_name(route, path);
            add({origin_route(route, false), i, path}, name);
            if (route.cache.is_failing) add({origin_route(route, true), i, path}, name + "x");
        }
    }
    text.line("# The following servers forward the cache's requests.");
    maps.write(text);
    for (const auto& [locations, server] : servers)
        write_origin_server(text, settings, sites, server);
}

}  // namespace scrimp::proxy
