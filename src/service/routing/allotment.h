// The second step of a plan: gives each place to one application.
//
// Backends that announce a domain on a listen port under one application name serve it together. If
// several names claim a place, the one with the most backends wins, then the one that had it before
// (ties.h), then the first in sort order. So one faulty or hostile member takes nothing away.
// Applications that all set `paths` can share a domain; one without `paths` needs it whole.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "service/routing/claims.h"

namespace scrimp::service {

/// The backends that announce an application with the same places.
struct ClaimPool {
    const Application* application;  ///< It has the places that the pool competes for.
    std::span<const Claim> claims;
};

/// The places of one application that the same backends serve. It becomes one route.
struct RouteGroup {
    Application application;           ///< As the strongest pool announces it, with these places.
    std::vector<Claim> claims;         ///< Sorted by member and endpoint.
    const Route* incumbent = nullptr;  ///< The previous route of its first domain.
};

/// Gives each port, domain and path to the first application that takes it. TCP and UDP requests
/// name no domain, so their applications take the whole port. Pools of one application may share a
/// place.
class PlaceTable {
  public:
    /// Takes all places that the pool needs, or none. In that case it returns the conflict.
    std::optional<RefusalCause> take(const ClaimPool& pool);
    /// Returns why the application cannot have its places in the domain, if it cannot.
    [[nodiscard]] std::optional<RefusalCause> conflict(const Application& application,
                                                       const Domain& domain) const;
    [[nodiscard]] const Application* holder(const SiteKey& site) const;
    /// Returns true if an application has the whole domain or the whole port.
    [[nodiscard]] bool is_taken(const Application& application, const Domain& domain) const;
    /// Returns true if each of the application's paths in the domain has a holder.
    [[nodiscard]] bool holds_all(const Application& application, const Domain& domain) const;

  private:
    std::map<SiteKey, ClaimPool> places_;
    std::map<std::uint32_t, const Application*> ports_;  ///< The first application on each port.
};

struct Allotment {
    PlaceTable places{};
    std::vector<RouteGroup> groups{};
};

/// Adds the applications that lose a place to `claims.unrouted`. The result refers to `claims`.
[[nodiscard]] Allotment allot_places(Planning& planning, Claims& claims);

/// A backend that is starting or draining does not count in a vote.
[[nodiscard]] bool can_vote(const Claim& claim);
/// Returns true if the application has all its places in `routes`, which are sorted.
[[nodiscard]] bool has_routes(std::span<const Route> routes, const Application& application);

}  // namespace scrimp::service
