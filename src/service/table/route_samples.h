// Lists the URLs at which two route indexes can differ, and the receiver of each URL in both.
//
// A receiver changes only where a matcher of either index begins, so a few URLs for each matcher
// represent all requests.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "service/table/route_index.h"

namespace scrimp::service {

/// A name that either index contains, and the hosts that receive its requests. One may be null.
struct HostPair {
    SiteKey host;
    const HostRoutes* before;
    const HostRoutes* after;
};

[[nodiscard]] std::vector<HostPair> paired_hosts(const RouteIndex& before, const RouteIndex& after);

struct RouteSample {
    enum class Kind : std::uint8_t {
        Path,         ///< The matcher's own path, or a URL below it.
        Alternative,  ///< Another URL of the matcher's file, or another site's spelling of the
                      ///< path.
        Capitals,     ///< A spelling that no site uses.
    };

    Kind kind;
    std::string_view site_path;  ///< The matcher's path, as in SiteKey.
    std::string url;             ///< For messages. All URLs below a path appear as that path.
    const RouteMatcher* before;  ///< Null if the URL is not served.
    const RouteMatcher* after;
};

/// The result is sorted by site, and a site's first sample represents the URLs below its path.
[[nodiscard]] std::vector<RouteSample> sample_routes(const HostPair& hosts);

/// Returns a route without upstreams or options, to find out which requests a site would receive.
[[nodiscard]] Route placeholder_route(std::uint16_t port, const Domain& domain,
                                      const std::string& path);

}  // namespace scrimp::service
