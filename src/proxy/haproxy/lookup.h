// Prints the route index as an HAProxy map, and writes the rules that look up a request in that
// map.
//
// The number of lookups for a request depends on how many different shapes the wildcards and paths
// of its port have, not on the number of sites.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "proxy/generator/text.h"
#include "service/table/route_index.h"

namespace scrimp::proxy {

/// The number of segments in a path, and whether the path ends with a slash.
struct PathShape {
    std::size_t names = 0;
    bool slash = false;
    friend auto operator<=>(const PathShape&, const PathShape&) = default;
};

/// What a frontend needs to know about the sites on its port. It points into the routing table.
struct HaproxyPort {
    /// For each wildcard, the number of labels after its `*`.
    std::set<std::size_t, std::greater<>> depths{};
    /// The shapes of all paths except "/", longest first.
    std::set<PathShape, std::greater<>> shapes{};
    bool own_headers = false;  ///< True if haproxy_has_own_headers() holds for any application.
    Duration silence_max{};    ///< The longest `read-timeout` of any application.
    std::vector<const service::Domain*> domains{};
    std::set<PathShape> any_case{};  ///< The shapes of the case-insensitive paths.
    /// For the paths that receive their formats: the number of segments, and of dots.
    std::set<std::pair<std::size_t, std::size_t>, std::greater<>> formats{};
    /// The error pages of the closed paths. An empty string stands for the default page.
    std::set<std::string_view> pages_of_closed{};
    bool passes_tls = false;       ///< True if any application has `tls-passthrough`.
    bool has_index_files = false;  ///< True if any path also receives the URL of its directory.

    void learn(const service::HostRoutes& host);
    /// Merges the facts of `other`, for a frontend that looks up requests on both ports.
    void add(const HaproxyPort& other);
};

/// Returns the map's value for a closed path with this error page. No backend has that name.
[[nodiscard]] std::string haproxy_closed(std::string_view page);

/// The map's value for a domain with `tls-passthrough`. HAProxy sees a request for such a domain
/// only if the client has reused its connection to another site.
inline constexpr std::string_view haproxy_passed_on = "passed-on";

/// Writes the map as lines of the form ` #PORT/DOMAIN BACKEND`, which the configuration parser
/// reads as comments. `backend_names` has one entry for each route of the table.
void write_haproxy_map(Text& text, const service::RoutingTable& table,
                       const service::RouteIndex& index,
                       const std::vector<std::string>& backend_names);

struct HaproxyLookup {
    std::uint16_t port = 0;
    /// If this is not 0, it replaces `port` for requests that a trusted proxy received with TLS.
    std::uint16_t secured_port = 0;
    std::string_view map_path;
};

/// Writes the rules that set txn.scrimp_to to the request's backend, if there is one.
void write_haproxy_lookup(Text& text, const HaproxyLookup& lookup, const HaproxyPort& facts);

/// Returns the condition that matches a request for which those rules found no backend.
[[nodiscard]] std::string_view haproxy_unserved(const HaproxyPort& facts);

}  // namespace scrimp::proxy
