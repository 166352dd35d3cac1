// The places of applications, a domain with a path: how they contain each other, and which are
// closed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/application.h"
#include "service/table/routing_table.h"

namespace scrimp::service {

/// The listen port, with a different number for UDP.
[[nodiscard]] std::uint32_t port_key(const Application& application);

/// The application's paths; "/" if it has none.
[[nodiscard]] std::span<const std::string> paths_of(const Application& application);

/// "/api/" and "/api" are the same path; "/" becomes empty and contains all others.
[[nodiscard]] std::string_view without_slash(std::string_view path);

/// Whether requests for `inner` are also requests for `outer`. Both are as without_slash() returns
/// them.
[[nodiscard]] bool is_path_within(std::string_view inner, std::string_view outer);

/// The path and those that contain it, longest first, as without_slash() returns them.
[[nodiscard]] std::vector<std::string_view> paths_around(std::string_view path);

/// The wildcards that include the domain, longest first.
[[nodiscard]] std::vector<std::string> wildcards_around(std::string_view domain);

/// Whether `routed`, a route or a closed place, has the path of the domain.
[[nodiscard]] bool is_at(const Application& routed, std::uint16_t port, const Domain& domain,
                         std::string_view path);

/// The length of the longest path by which `announced` serves the first path of `routed`; nothing
/// if it does not.
[[nodiscard]] std::optional<std::size_t> serving_path_length(const Application& announced,
                                                             const Application& routed);

/// Whether the application has its paths of the domain in the table, as routes or closed.
[[nodiscard]] bool has_place(const RoutingTable& table, const Application& application,
                             const Domain& domain);

/// The ports on which clients use no TLS: `http_port` unless it is zero, and those of applications
/// with `plain-http`. The routes of a port agree in that; its closed places count only without one.
[[nodiscard]] std::set<std::uint16_t> plain_ports(const RoutingTable& table,
                                                  std::uint16_t http_port);

// Finds closed places: a port, domain and path that an application claims without having a route.
// Requests for a closed place get a 503. Without a rule for it, the application on the enclosing
// path, domain or wildcard would answer them.
//
// A place without an enclosing route needs no rule, unless it has an error page, so most tables
// have none. TCP and UDP applications have a whole port, so their places never enclose each other.

/// Points into the routing table.
struct ClosedPlace {
    std::uint16_t port = 0;
    const Domain* domain = nullptr;
    std::string_view path;  ///< "/" if the application has no paths.
    const Application* application = nullptr;
};

/// A copy of the application with only its name, ports, protocol, domains, paths, error page and
/// `plain-http`.
[[nodiscard]] Application place_of(const Application& application);
/// Returns place_of() with the application's paths and these options.
[[nodiscard]] Application place_with(const Application& application, Options options = {});
[[nodiscard]] Application with_paths(Application application, std::vector<std::string> paths);

/// The places in `table.closed` that have an error page or whose requests another route would
/// answer, in table order. On `redirecting_port` the proxy redirects unknown requests to HTTPS, so
/// all closed places there are included; zero means no such port. Before them come the places of
/// routes whose TLS is passed on: a request can name them after a handshake for another domain.
/// This builds a RouteIndex, so use RouteIndex::closed() if you already have one.
[[nodiscard]] std::vector<ClosedPlace> closed_places(const RoutingTable& table,
                                                     std::uint16_t redirecting_port);

/// Adds the places of the `left_out` routes to `closed`. The result is sorted and unique.
[[nodiscard]] std::vector<Application> closed_with(std::vector<Application> closed,
                                                   const std::vector<const Route*>& left_out);

/// Returns true if `announced` serves the first path of `routed` as part of a shorter path.
[[nodiscard]] bool serves_around(const Application& announced, const Application& routed);

/// The application once for each of its sites.
[[nodiscard]] std::vector<Application> split_by_site(const Application& application);
/// Whether `subject` is the application's name, one of its domains, or a domain with a path.
[[nodiscard]] bool is_called(const Application& application, std::string_view subject);

}  // namespace scrimp::service
