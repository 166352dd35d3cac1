// Decides the guards of one site. No other code closes a site because of a guard.
//
// The backends' options already include the recorded changes, for which OptionHistory implements
// rules 1 to 7 of "Who decides a site's options" in docs/applications.md.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "service/members/policy.h"
#include "service/routing/standing_guards.h"

namespace scrimp::service {

enum class LoginState : std::uint8_t { Works, Missing, AllowsEveryone };

/// What only the whole table shows about a site. A first draft of the table is built without it.
struct GuardFindings {
    bool has_conflict = false;  ///< Concurrent changes leave no client that is safe to allow.
    bool is_weakened = false;   ///< See lost_guards.h.
    LoginState login = LoginState::Works;
};

struct GuardFacts {
    const Application& site;  ///< With the options that have won the vote of its backends.
    /// The options of all backends in the order of the vote. It is empty if they are the site's.
    std::span<const Options* const> backends{};
    std::span<const StandingGuard* const> standing{};
    /// A backend may know a newer guard, which this balancer has not fetched or cannot store.
    bool lacks_changes = false;
    GuardFindings findings{};
};

/// Why a site has its guards. Each value after the first three keeps allowed visitors out.
enum class GuardReason : std::uint8_t {
    Announced,
    Strictest,   ///< Another backend has a stricter guard.
    Remembered,  ///< The guard of an announcement without a route applies too.
    NoCommonClient,
    WeakerThanRemembered,
    Unreadable,
    Unenforceable,
    ChangesMissing,
    Conflict,
    RecordLost,
    LoginMissing,
    LoginAllowsEveryone,
};

/// Which requests reach the site's guards. All others receive 503.
enum class SiteAccess : std::uint8_t { AllRequests, OnlyWithoutLogin, Closed };

struct GuardDecision {
    SharedOptions options;
    GuardReason reason = GuardReason::Announced;
    SiteAccess access = SiteAccess::AllRequests;
    std::optional<RefusalCause> unenforceable{};
    std::vector<const StandingGuard*> relied_on{};  ///< They have a guard that no backend has.
};

[[nodiscard]] GuardDecision decide_guards(const GuardFacts& facts, const RoutingPolicy& policy);

}  // namespace scrimp::service
