// Builds one routing table from what all backends announce at one moment. It decides which
// application gets a name or domain, by the rules in service/routing/registry.h. It keeps no state
// between tables; the Registry does.
//
// Cost: O(n log n) of the announced applications. They are borrowed until the routes are made.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "service/application/application.h"
#include "service/routing/failovers.h"
#include "service/routing/guards.h"
#include "service/routing/policy.h"
#include "service/routing/refusal.h"
#include "service/routing/routing_table.h"
#include "service/routing/upstream_history.h"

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
        std::vector<Refusal> first;  ///< Sorted, unique.
        std::size_t left_out = 0;
    };
    std::map<std::string, Page> pages_;
};

class RouteBuilder {
  public:
    /// Whether a guard is remembered for the site. Such a site is closed while it has no route.
    using IsGuarded = std::function<bool(const SiteKey&)>;

    /// `policy` must outlive the builder.
    explicit RouteBuilder(const RoutingPolicy& policy, IsGuarded is_guarded = nullptr)
        : policy_(policy), is_guarded_(std::move(is_guarded)) {}
    /// Adds one application of one backend, which answers at `endpoint`. The application and the
    /// name must outlive the builder.
    void add(const Application& application, const std::string& member_name,
             const Endpoint& endpoint, const Fitness& fitness);
    /// Keeps the backends in reserve from getting requests. Call after the last add().
    void apply(const Failovers& failovers);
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
    /// Closes the application's places, except those that another application has.
    void add_unrouted(const Unrouted& unrouted) { unrouted_.push_back(unrouted); }
    /// Adds a remembered rule. It closes nothing.
    void add_gap_rule(const StandingGuard& rule) { gap_rules_.push_back(rule); }
    /// The application of this name wins ties for these places. `place` must outlive the builder.
    void prefer(const Application& place) { preferred_.push_back(&place); }
    /// After build(): the applications that have lost a claim. They live as long as the builder.
    [[nodiscard]] std::span<const Application* const> refused() const { return refused_; }
    /// Gives routes to the applications that win their names and places and have a backend to send
    /// traffic to, and closes the places of the others. The result is sorted. `held` is the current
    /// table; `sheet` collects the refusals. `offline` is the input for SiteCaches::update().
    [[nodiscard]] RoutingTable build(const RoutingTable& held, OnAllUnhealthy on_all_unhealthy,
                                     RefusalList& sheet);

  private:
    class PlaceTable;
    struct Claim {
        const Application* application;
        const std::string* member_name;
        Endpoint endpoint;
        Fitness fitness;
        bool only_guards = false;  ///< See Route::has_own_targets.
    };
    /// All backends that announce an application alike.
    struct Pool {
        std::span<const Claim> claims;
        std::size_t settled;     ///< Those neither starting nor draining.
        const Route* incumbent;  ///< The current route of its first domain; null if there is none.
        bool is_held;            ///< What is_held() returns.
        bool is_preferred = false;
    };
    /// Places of one application that the same backends serve.
    struct Share {
        Application application;  ///< As the strongest pool announces it, with these places only.
        std::span<const Claim> claims;  ///< Sorted by is_before().
        std::vector<Claim> gathered;    ///< Holds `claims` if they are of several pools.
        const Route* incumbent;         ///< As in Pool.
    };

    static bool is_settled(const Claim& claim);
    static bool is_before(const Claim& a, const Claim& b);
    static Share whole_share(const Pool& pool);
    static void separate_own_targets(Share& share);
    static void keep_closest_claims(Share& share);
    static std::vector<Share> shares_of(const std::vector<const Pool*>& pools,
                                        std::span<const Route> held);
    static std::uint16_t port_of(const Share& share);
    static void take_local_path(Application& routed, const Share& share);
    static SharedOptions options_of(const Share& share);
    [[nodiscard]] StandingGuards standing_guards(const RoutingTable& held) const;
    [[nodiscard]] std::optional<Pool> take_open_part(Pool& pool, const PlaceTable& allotment);
    void add_loser(const Pool& pool);
    [[nodiscard]] static std::string dispute(const Claim& claim,
                                             std::span<const Claim* const> sides,
                                             const std::vector<const StandingGuard*>& standing);
    [[nodiscard]] bool guard(Application& routed, const Share& share,
                             const StandingGuards& standing, RefusalList& sheet) const;
    [[nodiscard]] std::vector<Pool> rank(std::span<const Route> held);
    [[nodiscard]] std::vector<Application> places_left(const PlaceTable& allotment,
                                                       const RoutingTable& held) const;
    [[nodiscard]] static bool is_in_maintenance(const Share& share);
    [[nodiscard]] Application closed_place(const Route& route, const Share& share) const;
    static void fill(Route& route, const Share& share, OnAllUnhealthy on_all_unhealthy,
                     RefusalList& sheet);

    const RoutingPolicy& policy_;
    IsGuarded is_guarded_;
    std::vector<Claim> claims_;
    std::vector<Unrouted> unrouted_;
    std::vector<StandingGuard> gap_rules_;
    std::vector<const Application*> preferred_;
    std::vector<const Application*> refused_;
    std::deque<Application> losers_;  ///< With the guards of their pools.
    std::deque<Application> parts_;   ///< With some domains of their pools.
    std::deque<std::vector<Claim>> claims_of_parts_;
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
