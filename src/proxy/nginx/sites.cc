#include "proxy/nginx/sites.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/login.h"
#include "proxy/generator/secrets.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/login.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/stream.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {

NginxSites::NginxSites(const service::RoutingTable& table, const RenderOptions& options,
                       const std::vector<service::ClosedPlace>& closed,
                       const std::vector<std::string>& upstream_names)
    : table_(table),
      options_(options),
      closed_(closed),
      upstream_names_(upstream_names),
      plain_ports_(service::plain_ports(table, options.http_port)),
      logins_(table.routes),
      folders_(table, closed),
      address_lists_(table) {}

std::string NginxSites::address_of(std::size_t route) const {
    return fmt::format("{}://{}", service::name_of(table_.routes[route].application.protocol),
                       upstream_names_[route]);
}

std::string NginxSites::login_upstream(std::size_t route) const {
    if (!table_.routes[route].login_upstreams.empty()) return "login_" + upstream_names_[route];
    const auto service = logins_.of(table_.routes[route]);
    return service ? upstream_names_[*service] : "";
}

void NginxSites::write(Text& text, const NginxPaths& paths, bool has_challenges,
                       const NginxSiteChoice& choice) const {
    const auto& [all, port] = paths;
    const bool has_folder = std::ranges::any_of(all, [this](const NginxPath& each) {
        return !is_closed_in_nginx(each.second) &&
               !route(each.second).application.options->folder.empty();
    });
    std::vector<std::string_view> pages;
    for (std::size_t i = 0; i < all.size(); ++i) {
        write_location(text, {all[i].first, all[i], port, i, has_folder}, choice);
        pages.push_back(page_of(all[i].second));
    }
    if (all.back().first != "/") write_nobody(text, "/", port);
    write_unavailable(text, options_, std::move(pages));
    if (!has_challenges) return;
    // A challenge that the daemon does not know goes to the application of that path.
    const auto longest = std::ranges::find_if(
        all, [](const NginxPath& each) { return challenge_path.starts_with(each.first); });
    if (longest == all.end()) return write_nobody(text, not_ours_location, port);
    write_location(text, {not_ours_location, *longest, port, all.size(), has_folder}, choice);
}

void NginxSites::write_location(Text& text, const Location& location,
                                const NginxSiteChoice& choice) const {
    const auto& [path, index] = location.path;
    if (index == nginx_passed_on) {
        // The client has reused its connection to another site. It opens a new one now.
        text.open(fmt::format("location {}", location.name));
        text.line("return 421;");
        return text.close();
    }
    if (is_closed_in_nginx(index))
        return write_closed_place(text, location.name, page_of(index), location.is_beside_folder);
    const service::Route& route = table_.routes[index];
    const service::Application& application = route.application;
    const std::string& upstream = upstream_names_[index];
    const bool is_chosen = !choice.address.empty();
    const std::string address = is_chosen ? choice.address : address_of(index);
    std::string to = address;
    std::string set_cookie;
    if (is_sticky(application)) {
        const NginxSticky sticky(upstream);
        to = fmt::format("{}://{}", service::name_of(application.protocol), sticky.to());
        set_cookie = sticky.set();
    }
    const std::string passwords =
        extra_file_path(options_.target_path, nginx_passwords(application.options->basic_auth));
    write_place(text, {.options = options_,
                       .route = route,
                       .application = application,
                       .path = path,
                       .location = location.name,
                       .to = to,
                       .retry = nginx_retry_target(address),
                       .site = is_chosen ? choice.address : upstream,
                       .realm = nginx_realm(application, upstream,
                                            is_chosen ? choice.name : application.name.text()),
                       .login = login_upstream(index),
                       .login_tls = route.login_tls,
                       .removed_headers = nginx_removed_identity(route),
                       .set_cookie = set_cookie,
                       .passwords = nginx_quoted(passwords),
                       .limit_zone = nginx_limit_zone(upstream),
                       .folder = folders_.rules(application, path),
                       .address_lists = address_lists_,
                       .plain = is_plain(location.port),
                       .number = location.number});
}

void NginxSites::write_nobody(Text& text, std::string_view location, std::uint16_t port) const {
    if (port == options_.http_port)
        return write_redirect_to_tls(text, options_, location, options_.https_port);
    text.open(fmt::format("location {}", location));
    text.line("return 503;");
    write_if_unavailable(text);
    text.close();
}

std::string_view NginxSites::page_of(std::size_t route) const {
    if (route == nginx_closed || route == nginx_passed_on) return {};
    return is_closed_in_nginx(route)
               ? closed_[route - nginx_closed_with_page].application->options->error_page
               : table_.routes[route].application.options->error_page;
}

}  // namespace scrimp::proxy
