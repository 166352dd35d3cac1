// Finds the sites that admit more clients in one routing table than in another, and the machines
// whose change caused that. Every table passes here before its rollout.
//
// Cost: none without guards. Else O(n log n) of the sites, and for each domain that one table lacks
// the paths of a wildcard around it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "service/members/backend_view.h"
#include "service/sites/site_memory.h"
#include "service/table/guard_record.h"
#include "service/table/routing_table.h"
#include "service/table/site_key.h"

namespace scrimp::service {

struct Opening {
    SiteKey site;
    std::vector<std::string_view> lost{};     ///< Guards that the site no longer has.
    std::vector<std::string_view> widened{};  ///< Guards and exceptions that admit other clients.
    bool is_open = false;                     ///< No guard is left.
    /// Whose change it is. Empty: a balancer's rules, a release, a rollback, or the time.
    std::vector<std::string> machines{};
};

/// "shop.example loses basic-auth by a change on b1, and is open to everybody".
[[nodiscard]] std::string opening_text(const Opening& opening);

class OpeningWatch {
  public:
    /// Compares the table with the one before it. `closed` is RoutingPlan::closed_guards. A guard
    /// that goes while its site is closed is reported when the site is served again.
    [[nodiscard]] std::vector<Opening> handle_table(std::span<const Route> routes,
                                                    std::vector<Application> closed,
                                                    std::span<const BackendView> backends,
                                                    const SiteMemory& changes = {});
    /// What a rollback to this table opens.
    [[nodiscard]] std::vector<Opening> opened_by(const RoutingTable& earlier) const;

  private:
    /// Announcements with a guard, by member.
    using Guarded = std::map<std::string, std::vector<Application>>;

    [[nodiscard]] std::vector<std::string> changed_holders(const Application& application,
                                                           const Guarded& now) const;
    void keep_absent_holders(Guarded& now) const;

    RoutingTable table_;  ///< Empty if it has no guard.
    Guarded holders_;
};

}  // namespace scrimp::service
