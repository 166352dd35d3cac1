#include "proxy/nginx/sites.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/login.h"
#include "proxy/generator/secrets.h"
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/cache_requests.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/login.h"
#include "proxy/nginx/passwords.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/upstreams.h"
#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

/// Returns for each route the one that represents its application: among the routes with the same
/// name and backends, the one with the shortest path. A route without options represents itself, as
/// it does in a server for such sites.
std::vector<std::size_t> main_routes(const service::RoutingTable& table) {
    const auto identity = [&table](std::size_t index) {
        const service::Route& route = table.routes[index];
        // A text that is read back has neither the members' names nor all weights.
        std::vector<Endpoint> backends;
        backends.reserve(route.upstreams.size());
        for (const service::Upstream& each : route.upstreams) backends.push_back(each.endpoint);
        return std::tuple(route.application.name.text(), route.application.listen_port,
                          std::move(backends), route.application.options->application_socket);
    };
    const auto path_size = [&table](std::size_t index) {
        return service::paths_of(table.routes[index].application).front().size();
    };
    std::map<decltype(identity(0)), std::size_t> shortest;
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        std::size_t& main = shortest.try_emplace(identity(i), i).first->second;
        if (path_size(i) < path_size(main)) main = i;
    }
    std::vector<std::size_t> mains;
    mains.reserve(table.routes.size());
    for (std::size_t i = 0; i < table.routes.size(); ++i)
        mains.push_back(table.routes[i].application.options ? shortest.at(identity(i)) : i);
    return mains;
}

}  // namespace

NginxSites::NginxSites(const service::RoutingTable& table, const RenderOptions& options,
                       const service::RouteIndex& index,
                       const std::vector<std::string>& upstream_names)
    : table_(table),
      options_(options),
      index_(index),
      upstream_names_(upstream_names),
      main_routes_(main_routes(table)),
      plain_ports_(service::plain_ports(table, options.http_port)),
      logins_(table.routes),
      address_lists_(table),
      links_(table, options),
      underscores_(table, options) {}

std::size_t NginxSites::upstream_owner(std::size_t route) const {
    const std::size_t main = main_routes_[route];
    return main != route &&
                   have_equal_upstreams(options_, table_.routes[route], table_.routes[main])
               ? main
               : route;
}

std::string NginxSites::address_of(std::size_t route) const {
    return fmt::format("{}://{}", service::name_of(table_.routes[route].application.protocol),
                       upstream_names_[route]);
}

std::string NginxSites::login_upstream(std::size_t route) const {
    if (!table_.routes[route].login_upstreams.empty()) return "login_" + upstream_names_[route];
    const auto service = logins_.of(table_.routes[route]);
    return service ? upstream_names_[*service] : "";
}

/// Guards are never inherited, because the locations for ACME and for errors must not have them.
NginxSites::Inherited NginxSites::write_inherited(Text& text, const NginxPaths& paths,
                                                  NginxSiteValues& values) const {
    const auto rules = paths.host->rules();
    const bool plain = is_plain(paths.port);
    Inherited inherited;
    // A location cannot remove a response header that it inherits.
    inherited.has_default_headers =
        std::ranges::all_of(rules, [](const service::RouteMatcher& rule) {
            const auto keeps = [&rule](const DefaultHeader& header) {
                return keeps_default_header(rule.options(), header);
            };
            return rule.options().compression.value_or(true) &&
                   std::ranges::all_of(default_headers, keeps);
        });
    if (inherited.has_default_headers) write_default_headers(text, plain);
    // The shortest path comes last, and longer ones usually have its headers.
    for (const service::RouteMatcher& rule : rules | std::views::reverse) {
        if (rule.is_closed() || !forwards_http(*rule.application)) continue;
        inherited.request_headers = nginx_request_headers(*rule.route, rule.path, true, values);
        write_backend_defaults(text, options_, plain, inherited.request_headers);
        break;
    }
    return inherited;
}

void NginxSites::write(Text& text, const NginxPaths& paths, bool has_challenges,
                       NginxSiteValues& values) const {
    const auto rules = paths.host->rules();
    const Inherited inherited = write_inherited(text, paths, values);
    const auto has_queue = [this](const service::RouteMatcher& rule) {
        return !rule.is_closed() && queues_requests(options_, *rule.application);
    };
    if (std::ranges::any_of(rules, has_queue)) write_server_slot_log(text, options_);
    const auto needs_underscores = [](const service::RouteMatcher& rule) {
        return rule.options().underscore_headers == true;
    };
    if (underscores_.need_option_on(paths.port) && std::ranges::any_of(rules, needs_underscores))
        text.line(nginx_allow_underscores);
    NginxForwardings forwardings;
    const auto write_rule = [&](std::string_view name, const service::RouteMatcher& rule) {
        const auto number = static_cast<std::size_t>(&rule - rules.data());
        write_location(text,
                       {name, rule, paths.port, number, inherited, options_,
                        paths.all[number].second, rules.size() > 1 ? &forwardings : nullptr},
                       values);
    };
    std::vector<std::string_view> pages;
    for (const service::RouteMatcher& rule : rules) {
        write_rule(rule.path, rule);
        pages.push_back(rule.options().error_page);
    }
    if (rules.back().path != "/") write_nobody(text, "/", paths.port);
    write_unavailable(text, options_, std::move(pages));
    write_access_locations(text, paths);
    const auto has_cache = [](const service::RouteMatcher& rule) {
        return !rule.is_closed() && rule.route->cache.epoch != 0;
    };
    if (std::ranges::any_of(rules, has_cache)) write_anonymity_location(text, options_);
    if (!has_challenges) return;
    // A challenge that the daemon does not know goes to the application of that path.
    const auto* const receiver = paths.host->match(service::sample_url_below(challenge_path));
    if (receiver == nullptr || !receiver->needs_rule)
        return write_nobody(text, not_ours_location, paths.port);
    write_rule(not_ours_location, *receiver);
}

void NginxSites::write_access_locations(Text& text, const NginxPaths& paths) const {
    bool has_passwords = false;
    bool has_exemptions = false;
    bool removes_keys = false;
    NginxBlocking blocking{.has_bans = !table_.bans->empty() || tests_ban_files(options_)};
    for (const service::RouteMatcher& rule : paths.host->rules()) {
        removes_keys |=
            rule.is_closed() ? table_.has_closed_guards : rule.route->receives_share_keys;
        if (!rule.is_closed()) blocking.add(rule.options());
        if (rule.options().basic_auth.empty()) continue;
        has_passwords = true;
        has_exemptions |= needs_either(rule.options()) || has_links(rule.options());
    }
    if (has_passwords) write_password_locations(text, has_exemptions);
    if (removes_keys) write_key_location(text, options_, is_plain(paths.port));
    write_blocking_locations(text, blocking);
}

void NginxSites::write_origin(Text& text, const RenderOptions& options, const Origin& origin,
                              NginxSiteValues& values) const {
    const service::Route& route = origin.route;
    const std::uint16_t port = route.application.listen_port;
    const Inherited inherited{.request_headers =
                                  nginx_request_headers(route, origin.path, true, values)};
    write_backend_defaults(text, options, is_plain(port), inherited.request_headers);
    const service::RouteMatcher matcher{
        .path = origin.path, .application = &route.application, .route = &route};
    write_location(text, {"/", matcher, port, 0, inherited, options, origin.index}, values);
}

void NginxSites::write_location(Text& text, const Location& location,
                                NginxSiteValues& values) const {
    const service::RouteMatcher& matcher = location.matcher;
    if (passes_tls(*matcher.application)) {
        // The client has reused its connection to another site. It opens a new one now.
        text.open(fmt::format("location {}", location.name));
        text.line("return 421;");
        return text.close();
    }
    if (matcher.is_closed())
        return write_closed_place(text, location.name, matcher, table_.has_closed_guards);
    const service::Route& route = *matcher.route;
    const std::size_t index = location.route;
    const service::Application& application = route.application;
    const std::string& upstream = upstream_names_[index];
    const std::size_t owner = upstream_owner(index);
    const std::string address = values.refer_to(address_of(owner));
    std::string to = address;
    std::string set_cookie;
    if (is_sticky(application)) {
        const NginxSticky sticky(upstream_names_[owner]);
        to = values.refer_to(
            fmt::format("{}://{}", service::name_of(application.protocol), sticky.to()));
        set_cookie = values.refer_to(sticky.set());
    }
    const std::string login = login_upstream(index);
    write_place(text, {.options = location.options,
                       .route = route,
                       .application = application,
                       .matcher = matcher,
                       .path = matcher.path,
                       .location = location.name,
                       .to = to,
                       .retry = nginx_retry_target(address),
                       .site = values.is_shared() ? values.refer_to(address_of(index)) : upstream,
                       .counter = values.refer_to(address_of(main_routes_[index])),
                       .exemption = address_lists_.exemption(*application.options, values),
                       .login = login.empty() ? login : values.refer_to(login),
                       .login_tls = route.login_tls,
                       .inherited_headers = location.inherited.request_headers,
                       .set_cookie = set_cookie,
                       .upstream = upstream,
                       .folder = location.options.is_cache_origin ? FolderRules()
                                                                  : folder_rules(index_, matcher),
                       .address_lists = address_lists_,
                       .links = links_,
                       .values = values,
                       .forwardings = location.forwardings,
                       .plain = is_plain(location.port),
                       .number = location.number,
                       .has_bans = !table_.bans->empty() && !location.options.is_cache_origin,
                       .separates_long_lived = separates_long_lived(table_),
                       .inherits_default_headers = location.inherited.has_default_headers});
}

void NginxSites::write_nobody(Text& text, std::string_view location, std::uint16_t port) const {
    if (port == options_.http_port)
        return write_redirect_to_tls(text, options_, location, options_.https_port, false);
    text.open(fmt::format("location {}", location));
    text.line("return 503;");
    write_if_unavailable(text);
    text.close();
}

}  // namespace scrimp::proxy
