// Finds the application that checks the requests of another one, by `forward-auth`, and the
// applications that share a domain with such a login.
//
// Admission goes by domains, so a member could announce a domain of its own under the name of a
// login service. Therefore only members that may serve the guarded site count. Of these, only
// backends that serve all sites of that name are asked.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::service {

/// As Route has them.
struct LoginBackends {
    std::vector<Upstream> upstreams;
    std::optional<LoginTls> tls;
    bool is_held = false;
};

/// The backends that check a site's requests. `named`: the routes with the service's name.
/// `expected`: domains that they must have, so that no namesake stands in for a service that is
/// down. `may_serve`: whether a member may serve the site. The error is the remedy.
[[nodiscard]] Result<LoginBackends> choose_login_backends(
    std::vector<Route> named, std::set<Domain> expected,
    const std::function<bool(const std::string& member_name)>& may_serve);

/// Whether some requests pass the application's `forward-auth` without a question.
[[nodiscard]] bool has_requests_without_login(const Options& options);

/// The login services of routes without Route::login_upstreams, for generators.
class LoginServices {
  public:
    /// Cost: O(n log n) of the routes if one has `forward-auth`, else one pass without memory.
    explicit LoginServices(std::span<const Route> routes);

    /// The index of the route of the login service. Nothing if there is none, if it is not a
    /// plain HTTP server, or if another service guards it. No request that needs a login may pass
    /// then.
    [[nodiscard]] std::optional<std::size_t> of(const Route& route) const;
    /// Whether of() returns this index for some route.
    [[nodiscard]] bool has(const Route& route, std::size_t index) const;

  private:
    std::map<std::string, std::optional<std::size_t>> by_name_;
};

/// The domains that have a login, on any path and port.
class LoginDomains {
  public:
    /// Ignores an application without `forward-auth`.
    void add(const Application& application);
    [[nodiscard]] bool empty() const { return on_.empty(); }
    /// Route::login_headers. A wildcard shares a domain with each name that it includes.
    [[nodiscard]] std::optional<std::vector<std::string>> headers_for(
        const Application& application) const;

  private:
    using Headers = std::map<std::string, std::set<std::string>>;
    Headers on_;      ///< By the domain of a login.
    Headers within_;  ///< By each wildcard that includes such a domain.
};

}  // namespace scrimp::service
