// Finds the sites from which a change locks somebody out, and the targets to which those visitors
// may still have connections.
//
// A site locks somebody out if its guard rejects a client that it allowed before, if the site is
// removed, or if its authentication service is removed or no longer trusted. A site or service that
// only loses or changes its backends does not. A site's former targets are remembered, because the
// proxy's old workers keep their connections to them.
//
// If only `allow` or `deny` has changed, the result names the addresses that are locked out. A
// removed site without a guard leaves the connections to a target that other sites still use.
//
// Cost: O(n log n) for n sites, for each table.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "service/table/routing_table.h"
#include "service/table/site_key.h"

namespace scrimp::service {

/// Returns true if the guards of `after` may reject a client that those of `before` allow.
[[nodiscard]] bool locks_out(const Options& before, const Options& after);

/// The same for any URL that both tables serve, and for the bans.
[[nodiscard]] bool tightens_guards(std::shared_ptr<const RoutingTable> before,
                                   std::shared_ptr<const RoutingTable> after);

/// The routing table that a proxy serves, and what the table itself does not say.
struct ServedSites {
    std::shared_ptr<const RoutingTable> table{};
    std::vector<Application> guarded_closed{};  ///< See RoutingPlan::closed_guards.
    /// The recorded_targets() of a stored table, whose routes have no upstreams.
    std::set<std::pair<std::string, std::string>> recorded_targets{};
};

/// The values are stored, and sent to the root helper.
enum class TargetTraffic : std::uint8_t { Http, Https, Grpc, Tcp };

[[nodiscard]] TargetTraffic target_traffic(const Application& application);

struct SiteTarget {
    std::string address{};  ///< An IP address with a port, or the path of a Unix socket.
    TargetTraffic traffic{};
    friend auto operator<=>(const SiteTarget&, const SiteTarget&) = default;
};

/// The connections that a site's visitors may have to one target.
struct SiteConnections {
    SiteKey site{};
    SiteTarget target{};
    /// Proxy processes that started after this time have no such connections.
    std::uint64_t until = 0;
    /// Only the connections of these clients must end. Empty means those of all clients.
    std::vector<Network> clients{};
    friend bool operator==(const SiteConnections&, const SiteConnections&) = default;
};

class LockoutWatch {
  public:
    /// `served` is what the proxy has at the start. `former` is an earlier result of former().
    LockoutWatch(ServedSites served, const std::vector<SiteConnections>& former);

    /// Takes the table that the proxy serves now, and returns the connections to close. `begun_at`
    /// is the time at which its rollout began, in the unit of SiteConnections::until.
    [[nodiscard]] std::vector<SiteConnections> handle_served(ServedSites next,
                                                             std::uint64_t begun_at);
    /// Returns true if a closed site may still have connections. Its guard is not part of the
    /// table, so it can change without a rollout.
    [[nodiscard]] bool watches_closed_site() const;
    [[nodiscard]] const ServedSites& served() const { return served_; }
    /// Returns the targets that sites have had, and no longer have.
    [[nodiscard]] std::vector<SiteConnections> former() const;
    /// Call this when no connection to a former target is left.
    void forget(const SiteConnections& ended);

  private:
    using Targets = std::map<SiteTarget, std::uint64_t>;  ///< With SiteConnections::until.

    ServedSites served_;
    std::map<SiteKey, Targets> former_;
    /// The guard under which each closed site was served last.
    std::map<SiteKey, SharedOptions> last_guards_;
};

}  // namespace scrimp::service
