// Decides which route, and therefore which guard, receives a request.
//
// The generators print the index, and all other code asks it. A request first selects a host: its
// exact name, or else the longest wildcard. The first matcher of that host then receives it. If
// none matches, the request is not served, even if a wildcard has that path.
//
// Cost: O(n log n) for n sites, and quadratic in the paths of a host that serves a folder.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "service/table/host_routes.h"
#include "service/table/places.h"
#include "service/table/site_key.h"

namespace scrimp::service {

class RouteIndex {
  public:
    /// The port and domain, as in SiteKey. The domain of a TCP or UDP port is empty.
    using HostKey = std::pair<std::uint32_t, std::string_view>;

    /// The table must outlive the index. On `redirecting_port`, the proxy redirects unknown
    /// requests to HTTPS, so every closed path there needs a rule. Zero means that there is no such
    /// port.
    explicit RouteIndex(const RoutingTable& table, std::uint16_t redirecting_port = 0);

    [[nodiscard]] const std::map<HostKey, HostRoutes>& hosts() const { return hosts_; }
    /// See closed_places().
    [[nodiscard]] const std::vector<ClosedPlace>& closed() const { return closed_; }

    /// Returns the host that receives the requests for a lower-case name, or null.
    [[nodiscard]] const HostRoutes* host(std::uint32_t port, std::string_view name) const;
    /// Returns the matcher that receives a request, or null. `url` is a normalized_request_path().
    [[nodiscard]] const RouteMatcher* match(std::uint32_t port, std::string_view name,
                                            std::string_view url) const;
    /// Returns the matcher that receives an ordinary URL below the site's path, or null.
    [[nodiscard]] const RouteMatcher* match_below(const SiteKey& site) const;
    /// Returns the matcher of exactly this site, or null.
    [[nodiscard]] const RouteMatcher* find(const SiteKey& site) const;

  private:
    HostRoutes& host_of(const Application& application, const Domain& domain);
    void add_route(const Route& route);
    void add_closed(const RoutingTable& table, std::uint16_t redirecting_port);
    [[nodiscard]] bool is_enclosed(const SiteKey& site) const;
    void add_aliases();

    std::map<HostKey, HostRoutes> hosts_;
    std::vector<ClosedPlace> closed_;
};

/// Returns a URL directly below `path` that no other path can claim.
[[nodiscard]] std::string sample_url_below(std::string_view path);

}  // namespace scrimp::service
