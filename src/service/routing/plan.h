// Decides the routes of a balancer, and says why. README.md has the rules.
//
// Cost: O(n log n) of the announced applications.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/members/refusal.h"
#include "service/routing/facts.h"
#include "service/routing/site_guards.h"
#include "service/routing/site_verdict.h"

namespace scrimp::service {

/// One route, or an announced application that has none.
struct SitePlan {
    std::span<const UpstreamStatus> upstreams;  ///< At least one, whether in rotation or not.
    SiteVerdict verdict{};
    GuardReason guard_reason = GuardReason::Announced;

    [[nodiscard]] const Application& application() const { return upstreams.front().shown(); }
};

/// What the balancer must remember once it follows a plan. The pointers refer to the plan's facts.
struct LedgerEdits {
    std::vector<SiteMemory::AnnouncedRule> rules{};  ///< The guards of sites that have a place.
    std::set<SiteKey> relied_on{};  ///< Vacant sites whose guards protect another site's route.
    std::deque<Application> lost_claims{};
    std::vector<Application> stale_logins{};  ///< Their findings no longer apply.
    // Each of these replaces the one in the facts.
    std::optional<Failovers> failovers{};
    std::optional<SiteCaches> caches{};
    std::optional<TrustedTargets> targets{};
};

/// A plan owns everything that it refers to, apart from `edits`. It can be moved, but not copied.
struct RoutingPlan {
    std::shared_ptr<const RoutingTable> table = std::make_shared<const RoutingTable>();
    std::vector<SitePlan> sites{};
    std::vector<UpstreamStatus> upstreams{};  ///< Those of all sites, in the same order.
    std::vector<Refusal> refusals{};          ///< Sorted.
    /// The sites that have no backend, with the maintenance that applies on this balancer.
    std::vector<SiteRecord> vacant{};
    /// The closed places with their guards. They depend on the edits, so replan() sets them.
    std::vector<Application> closed_guards{};
    /// For each member, the options that it announces with another value than their latest change.
    std::map<std::string, std::vector<SupersededOption>> superseded{};
    std::vector<std::string> weakened_sites{};  ///< They have GuardReason::RecordLost.
    /// For the name of each authentication service that is not served, a site that needs it.
    std::map<std::string, SiteKey> missing_logins{};
    std::vector<std::string> unused_rules{};  ///< The balancer's own rules that match no site.
    Instant valid_until = never;              ///< The same facts may give another plan then.
    std::int64_t unix_seconds = 0;  ///< The routes lack the links that had expired at this time.
    std::unique_ptr<LedgerEdits> edits{};
    std::vector<std::shared_ptr<const void>> announcements{};  ///< `upstreams` refers to them.

    /// Returns a copy of the table in which the closed places have their guards.
    [[nodiscard]] RoutingTable guarded_table() const {
        return {table->revision, table->routes, closed_guards};
    }
};

/// `previous` is the table of the previous plan, whose applications win ties and keep their places.
/// The plan shares that table if nothing in it changes.
[[nodiscard]] RoutingPlan plan_routes(const RoutingFacts& facts,
                                      const std::shared_ptr<const RoutingTable>& previous,
                                      Instant now);

}  // namespace scrimp::service
