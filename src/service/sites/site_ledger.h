// Everything that a balancer stores about sites, and exchanges with other nodes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "service/sites/changed_applications.h"
#include "service/sites/failovers.h"
#include "service/sites/login_findings.h"
#include "service/sites/lost_guards.h"
#include "service/sites/site_caches.h"
#include "service/sites/site_memory.h"
#include "service/sites/ties.h"

namespace scrimp::service {

/// The option changes that one member has sent.
struct ReceivedChanges {
    std::optional<std::string> fetched_digest{};
    std::vector<OptionChange> unaccepted{};
    std::set<SiteKey> unstored{};  ///< The sites whose guards in `unaccepted` lack only room.
    /// The options that the member announces with another value than their latest change.
    std::vector<SupersededOption> superseded{};
};

struct SiteLedger {
    SiteMemory sites{};
    Ties ties{};
    Failovers failovers{};
    SiteCaches caches{};
    LoginFindings logins{};
    std::optional<LostGuards> lost_guards{};
    RoutingTable served_before_loss{};                  ///< The parsed record of `lost_guards`.
    std::map<std::string, ReceivedChanges> received{};  ///< By member.
    std::uint64_t policy_revision = 0;  ///< Counts the operator's changes of guards.

    /// Grows with each change that must be stored, and that other balancers should fetch.
    [[nodiscard]] std::uint64_t revision() const {
        return sites.revision() + ties.revision() + failovers.revision() + caches.revision() +
               policy_revision;
    }
};

}  // namespace scrimp::service
