// Builds one routing table from what all backends announce at one moment. It decides which
// application gets a name or domain, by the rules in service/routing/registry.h. It keeps no state
// between tables; the Registry does.
//
// Cost: O(n log n) of the announced applications. They are borrowed until the routes are made.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "service/application/application.h"
#include "service/members/policy.h"
#include "service/members/refusal.h"
#include "service/routing/guards.h"
#include "service/sites/site_memory.h"
#include "service/sites/ties.h"
#include "service/table/routing_table.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

/// Whether the application has all its places in the current routes, which are sorted.
[[nodiscard]] bool is_held(std::span<const Route> held, const Application& application);

/// Collects refusals. Keeps the first few of each member, in sort order, and counts the rest.
class RefusalList {
  public:
    void add(const std::string& member_name, std::string_view application,
             const RefusalCause& cause, bool is_served = false);
    /// Returns the refusals, sorted, at most refusals_per_member_max a member. If there are more,
    /// the last one says how many.
    [[nodiscard]] std::vector<Refusal> take();

  private:
    struct Page {
        std::set<Refusal> first;
        std::size_t left_out = 0;
    };
    std::map<std::string, Page> pages_;
};

class RouteBuilder {
  public:
    /// One application of one backend, which answers at `endpoint`.
    struct Claim {
        const Application* application;
        const std::string* member_name;
        Endpoint endpoint;
        Fitness fitness;
        bool only_guards = false;  ///< See Route::has_own_targets.
    };
    /// Which places an application without a route may close. In any case it closes those that it
    /// guards and had before.
    enum class Say : std::uint8_t {
        None,    ///< The application may not announce them.
        Second,  ///< Another came first: only those that it guards or had before.
        First,
    };
    struct Unrouted {
        /// With its guard, which also applies to whatever else answers at its places
        /// (service/routing/guards.h).
        StandingGuard guard;
        bool guarded;
        Say say;
    };

    /// The arguments must outlive the builder.
    RouteBuilder(const RoutingPolicy& policy, const SiteMemory& sites)
        : policy_(policy), sites_(sites) {}
    /// The application and the name must outlive the builder.
    void add(const Claim& claim) { claims_.push_back(claim); }
    /// Failovers::adjust() may modify these before build().
    [[nodiscard]] std::span<Claim> claims() { return claims_; }
    /// Closes the application's places, except those that another application has.
    void add_unrouted(const Unrouted& unrouted) { unrouted_.push_back(unrouted); }
    /// Adds a remembered guard, which restricts routes but reserves no place.
    void add_gap_rule(const StandingGuard& rule) { gap_rules_.push_back(rule); }
    /// After build(): the applications that have lost a claim, with the guards of all backends.
    [[nodiscard]] const std::deque<Application>& refused() const { return refused_; }
    /// After build(): the sites whose guards a route has only through a StandingGuard.
    [[nodiscard]] const std::set<SiteKey>& relied_on() const { return relied_on_; }
    /// Gives routes to the applications that win their names and places and have a backend to send
    /// traffic to, and closes the places of the others. The result is sorted. `held` is the current
    /// table, and `preferred` win ties. `offline` is the input for SiteCaches::update().
    [[nodiscard]] RoutingTable build(const RoutingTable& held,
                                     std::span<const SiteHolder> preferred,
                                     OnAllUnhealthy on_all_unhealthy, RefusalList& sheet);

  private:
    const RoutingPolicy& policy_;
    const SiteMemory& sites_;
    std::vector<Claim> claims_;
    std::vector<Unrouted> unrouted_;
    std::vector<StandingGuard> gap_rules_;
    std::deque<Application> refused_;
    std::set<SiteKey> relied_on_;
};

// Canary shares become weights, which every proxy supports. So generators need no code for
// canaries.

/// Scales the weights so that the canaries together get `percent` (1 to 99) of the traffic. Within
/// the canaries, and within the others, the ratios stay as they were. The result is as exact as
/// weights up to weight_max allow. If either group is empty, nothing changes and the other gets all
/// traffic.
void share_out(std::span<Upstream> upstreams, const std::vector<bool>& is_canary,
               std::uint8_t percent);

}  // namespace scrimp::service
