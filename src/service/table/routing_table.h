// The routing table, which the proxy's configuration is made from: applications and the backends
// that get their traffic.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "service/application/application.h"

namespace scrimp::service {

/// The largest weight that HAProxy accepts, the lowest limit of all proxies.
inline constexpr std::uint16_t weight_max = 256;
/// The full weight of an upstream, as long as no canary scales the weights.
inline constexpr std::uint16_t weight_usual = 100;

struct Upstream {
    std::string member_name;  ///< Escaped where it is not printable ASCII (base/strings.h).
    Endpoint endpoint;        ///< The member's address with the application's port.
    /// Relative to the other upstreams, 1 to weight_max. Lower during slow start.
    std::uint16_t weight = weight_usual;
    friend auto operator<=>(const Upstream&, const Upstream&) = default;
};

/// How a login service with the protocol https is asked.
struct LoginTls {
    std::string host;  ///< For Host and the handshake, as `host-header` has it.
    bool verifies = false;
    std::string tls_name{};  ///< Replaces `host` in the handshake; see Options::tls_name.
    friend auto operator<=>(const LoginTls&, const LoginTls&) = default;
};

/// How the proxy caches the responses of a route (service/sites/site_caches.h).
struct RouteCache {
    /// Part of the key of every copy, so a new epoch hides all older copies. Zero means no cache.
    std::uint64_t epoch = 0;
    /// Numbers the storage of the copies. No two routes have the same slot.
    std::uint32_t slot = 0;
    bool is_failing = false;  ///< No backend is healthy, so a request for a copy does not wait.
    bool is_offline = false;  ///< There is no backend at all.
    friend auto operator<=>(const RouteCache&, const RouteCache&) = default;
};

struct Route {
    Application application;
    std::vector<Upstream> upstreams;  ///< Sorted, unique, at least one.
    /// The backends of its login service. Empty: those of the only route with the service's name.
    std::vector<Upstream> login_upstreams{};
    /// Set if one of its domains has a login, on any path or port. Visitors must not send identity
    /// headers then: the usual ones, and these `headers` of the logins. Sorted.
    std::optional<std::vector<std::string>> login_headers{};
    std::optional<LoginTls> login_tls{};  ///< Of `login_upstreams`.
    /// Its login service is not served, or allows everyone. Only the requests that need no login
    /// pass.
    bool lacks_login = false;
    /// A deployment is restarting all of `upstreams`. Requests pass the guards and then wait at the
    /// daemon's gate (service/upstreams/hold_gate.h).
    bool is_held = false;
    /// The same for its authentication service, so requests wait before they are authenticated.
    bool is_login_held = false;
    /// The path has targets of its own, so those of the site around it receive no requests.
    bool has_own_targets = false;
    RouteCache cache{};
    /// A site on one of its domains has `share`, so browsers also send their keys to this route.
    bool receives_share_keys = false;
    friend auto operator<=>(const Route&, const Route&) = default;
};

/// Sorted throughout, so that equal tables render to equal bytes.
struct RoutingTable {
    std::uint64_t revision = 0;  ///< Grows with each change.
    std::vector<Route> routes;
    /// Applications that claim places but have no route, each as place_of() returns it. No other
    /// application gets their requests (service/table/places.h).
    std::vector<Application> closed{};
    /// A closed site has a guard. The proxy's configuration notes that, so that a balancer which
    /// has lost its state does not reopen the site without the guard.
    bool has_closed_guards = false;
    /// The sites among `closed` whose cached copies are still served. They have no upstreams.
    std::vector<Route> offline{};
    Shared<std::vector<Network>> bans{};  ///< Every site rejects these clients.
    /// What `lan` in `allow` stands for (lan.h). It is empty if no route has that word.
    std::vector<Network> local_networks{};
};

}  // namespace scrimp::service
