// The first step of a plan: lists what asks for a place in the table, and rejects the applications
// that this balancer may not or cannot route.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "service/routing/planning.h"

namespace scrimp::service {

/// One application of one backend, which listens at `endpoint`.
struct Claim {
    const Application* application;
    const std::string* member_name;
    Endpoint endpoint;
    Fitness fitness;
    bool only_guards = false;  ///< See Route::has_own_targets.
};

/// Which places an application without a route closes. It always closes those that it guards and
/// had before.
enum class ClosingRight : std::uint8_t {
    None,       ///< The member may not announce the application.
    OwnPlaces,  ///< Only the places that it guards or had before.
    FreePlaces,
};

/// An application that cannot have a route. Its guard applies to any route at its places.
struct UnroutedClaim {
    StandingGuard guard;
    bool is_guarded;
    ClosingRight right;
};

struct Claims {
    std::vector<Claim> routable{};
    std::vector<UnroutedClaim> unrouted{};
    std::vector<StandingGuard> remembered_guards{};  ///< They reserve no place.
    std::vector<CacheCandidate> targets{};           ///< The health of each of `routable`.
    /// These two own what the claims refer to, and no announcement has.
    std::deque<Application> applications{};
    std::deque<std::string> names{};
};

/// Also decides between primaries and standbys, and sets the plan's `vacant` and `unused_rules`.
[[nodiscard]] Claims collect_claims(Planning& planning);

}  // namespace scrimp::service
