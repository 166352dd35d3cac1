// Takes what another balancer has recorded, as far as that balancer may announce the sites itself.
#pragma once

#include <string>
#include <vector>

#include "service/routing/registry.h"

namespace scrimp::service {

struct PeerRecords {
    SiteRecords
        sites{};  ///< Its changes are ignored, because Registry::handle_changes() takes them.
    std::vector<SiteHolder> holders{};
    std::vector<FailoverRecord> failovers{};
};

/// Returns the applications whose sites and rules the balancer may not announce.
std::vector<Application> merge_peer_records(Registry& registry, Instant now,
                                            const std::string& balancer, PeerRecords records);

/// Returns true if the balancer may announce all that the maintenance takes out of service.
[[nodiscard]] bool may_take_out(const Registry& registry, const std::string& balancer,
                                const MaintenanceTarget& target);

}  // namespace scrimp::service
