// The input of plan_routes(): everything that a balancer knows.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "service/members/foreign_site.h"
#include "service/members/members.h"
#include "service/members/policy.h"
#include "service/sites/site_ledger.h"
#include "service/upstreams/upstream_health.h"

namespace scrimp::service {

/// What the operator and the program have configured.
struct RoutingSettings {
    std::vector<std::uint16_t> reserved_ports{};  ///< The balancer itself listens on them.
    RoutingPolicy policy{};
    RotationConfig rotation{};
    AdmissionConfig admission{};
    MaintenanceList maintenance{};
    std::vector<ForeignSite> foreign{};  ///< No application gets these domains. Sorted.
    std::string own_name{};              ///< See Members::own_name.
    /// The program calls Registry::handle_changes() for each digest that a member announces, so a
    /// member's sites are not routed before its changes have arrived.
    bool fetches_changes = false;
    bool verifies_targets = false;  ///< The program runs the checks of TrustedTargets.
    Shared<std::vector<Network>> bans{};
    /// Replaces `bans` in a table with TCP or UDP sites. See service::TableBans.
    Shared<std::vector<Network>> bans_with_streams{};
    std::vector<Network> local_networks{};  ///< See service/table/lan.h.
    std::vector<Network> local_routers{};
    friend bool operator==(const RoutingSettings&, const RoutingSettings&) = default;
};

/// Returns true if the proxy does not see the HTTP requests of some route.
[[nodiscard]] inline bool has_streams(const RoutingTable& table) {
    return !std::ranges::all_of(table.routes,
                                [](const Route& each) { return has_requests(each.application); });
}

struct RoutingFacts {
    RoutingSettings settings{};
    Members members{};
    SiteLedger ledger{};
    UpstreamHealth health{};
};

/// Returns the application as the balancer's own rules change it, or nothing if they do not apply.
/// `member` is empty for a remembered application. `used` receives the keys of those rules.
[[nodiscard]] std::vector<Application> overridden_parts(const RoutingFacts& facts,
                                                        const std::string& member,
                                                        const Application& application,
                                                        std::set<std::string>* used = nullptr);
/// The same, but returns the application itself if no rule applies.
[[nodiscard]] std::vector<Application> routed_parts(const RoutingFacts& facts,
                                                    const std::string& member,
                                                    const Application& application);

/// Returns the applications that admission allows, of members that run at their addresses, sorted
/// by member. `rejected` receives the sites of all others.
[[nodiscard]] std::vector<SiteMemory::Announced> admitted_applications(
    const Members& members, std::set<SiteKey>* rejected = nullptr);

/// Returns true if the member has announced option changes that are not fetched yet.
[[nodiscard]] bool awaits_changes_of(const RoutingFacts& facts, const std::string& member);
/// Returns true if the member's node is stopping while it serves an application that has a standby.
/// A restart of the node must not cause a failover.
[[nodiscard]] bool may_be_restarting(const RoutingFacts& facts, const std::string& member);
/// Returns the names of the member's applications whose guard the balancer's own rules replace.
[[nodiscard]] std::vector<std::string> replaced_guards(const RoutingFacts& facts,
                                                       const std::string& member);

}  // namespace scrimp::service
