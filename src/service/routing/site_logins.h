// Connects each site with `forward-auth` to the backends of its authentication service.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "service/routing/claims.h"

namespace scrimp::service {

/// Why the requests of a route cannot be authenticated.
struct LoginFault {
    LoginState state;
    std::string fix{};  ///< For a missing service.
};

/// Sets the routes' `login_` members, and returns the routes whose service cannot be used.
[[nodiscard]] std::map<const Route*, LoginFault> connect_logins(Planning& planning,
                                                                const Claims& claims,
                                                                RoutingTable& table);

/// Returns `site` as the balancer's own rules change it, with the backends of its authentication
/// service as upstreams. It need not be announced. Returns nothing if it would have no such
/// service, or if the member may not announce it. An empty name stands for any member.
[[nodiscard]] std::optional<Route> login_route(const RoutingFacts& facts, const RoutingPlan& plan,
                                               const std::string& member, const Application& site);

}  // namespace scrimp::service
