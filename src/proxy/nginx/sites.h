// The locations of a domain that has options or several applications: one place for each path.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/folder_rules.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/address_lists.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/site_values.h"
#include "proxy/nginx/underscores.h"
#include "service/table/login_services.h"
#include "service/table/places.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

[[nodiscard]] inline bool is_sticky(const service::Application& application) {
    return !application.options->sticky_cookie.empty();
}

/// Applications are indexes of the table's routes. The arguments must outlive the object.
class NginxSites {
  public:
    NginxSites(const service::RoutingTable& table, const RenderOptions& options,
               const service::RouteIndex& index, const std::vector<std::string>& upstream_names);

    [[nodiscard]] const service::Route& route(std::size_t index) const {
        return table_.routes[index];
    }
    [[nodiscard]] bool is_plain(std::uint16_t port) const { return plain_ports_.contains(port); }
    /// Returns the route whose upstreams receive this route's requests. The routes of an
    /// application's paths share them if they would be equal.
    [[nodiscard]] std::size_t upstream_owner(std::size_t route) const;
    /// For example "http://scrimp_web".
    [[nodiscard]] std::string address_of(std::size_t route) const;
    /// The upstream of the route's login service; empty if there is none.
    [[nodiscard]] std::string login_upstream(std::size_t route) const;

    /// Writes to the open server block. `has_challenges`: it needs not_ours_location.
    void write(Text& text, const NginxPaths& paths, bool has_challenges,
               NginxSiteValues& values) const;
    /// A path of a cached route, as its origin serves it (proxy/nginx/cache_origins.h).
    struct Origin {
        service::Route route;
        std::size_t index;
        std::string path;
    };
    /// Writes the locations of an origin to its open server block, which has these `options`.
    void write_origin(Text& text, const RenderOptions& options, const Origin& origin,
                      NginxSiteValues& values) const;
    [[nodiscard]] const NginxAddressLists& address_lists() const { return address_lists_; }
    [[nodiscard]] const NginxLinks& links() const { return links_; }
    [[nodiscard]] const NginxUnderscores& underscores() const { return underscores_; }

  private:
    /// What the locations of a server inherit from it.
    struct Inherited {
        std::vector<service::Header> request_headers;
        bool has_default_headers = false;
    };
    struct Location {
        std::string_view name;
        const service::RouteMatcher& matcher;
        std::uint16_t port;
        std::size_t number;
        const Inherited& inherited;
        const RenderOptions& options;
        std::size_t route;  ///< The index of the matcher's route, if it has one.
        NginxForwardings* forwardings = nullptr;
    };
    Inherited write_inherited(Text& text, const NginxPaths& paths, NginxSiteValues& values) const;
    void write_location(Text& text, const Location& location, NginxSiteValues& values) const;
    /// Writes the named locations that the places' guards and `bots` need.
    void write_access_locations(Text& text, const NginxPaths& paths) const;
    /// Answers requests for paths that no application has.
    void write_nobody(Text& text, std::string_view location, std::uint16_t port) const;

    const service::RoutingTable& table_;
    const RenderOptions& options_;
    const service::RouteIndex& index_;
    const std::vector<std::string>& upstream_names_;  ///< One for each route.
    /// For each route, the one that represents its application. All paths use that route's counter.
    std::vector<std::size_t> main_routes_;
    std::set<std::uint16_t> plain_ports_;
    service::LoginServices logins_;
    NginxAddressLists address_lists_;
    NginxLinks links_;
    NginxUnderscores underscores_;
};

}  // namespace scrimp::proxy
