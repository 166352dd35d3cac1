#include "service/routing/peer_records.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace scrimp::service {

std::vector<Application> merge_peer_records(Registry& registry, Instant now,
                                            const std::string& balancer, PeerRecords records) {
    const Members& members = registry.members();
    std::vector<Application> refused;
    const auto is_ignored = [&](const auto& record) {
        if (members.may_announce(balancer, record.application)) return record.version == 0;
        refused.push_back(record.application);
        return true;
    };
    const auto is_foreign = [&](const auto& each) {
        return !members.may_announce(balancer, each.place);
    };
    std::erase_if(records.sites.sites, is_ignored);
    std::erase_if(records.sites.rules, is_ignored);
    records.sites.changes.clear();
    std::erase_if(records.holders, is_foreign);
    std::erase_if(records.failovers, is_foreign);
    // A change that is still due must get its version before the peer's records are compared.
    registry.settle(now);
    registry.update(now, [&](RoutingFacts& facts) {
        const bool has_sites = facts.ledger.sites.merge(
            records.sites, [&members](const std::string& name) { return members.knows(name); });
        const bool has_holders = facts.ledger.ties.merge(records.holders);
        return facts.ledger.failovers.handle_peer(now, balancer, records.failovers) || has_sites ||
               has_holders;
    });
    return refused;
}

bool may_take_out(const Registry& registry, const std::string& balancer,
                  const MaintenanceTarget& target) {
    const Members& members = registry.members();
    const AnnouncedBackend* const known = members.find(balancer);
    if (known == nullptr) return false;
    // Without an application, the maintenance also covers all that the member will announce.
    if (members.admission_of(balancer, *known).allows_all()) return true;
    std::vector<Application> concerned;
    std::ranges::copy(members.applications_of(target.member_name), std::back_inserter(concerned));
    for (const SiteRecord& site : registry.plan().vacant) {
        if (std::ranges::count(site.members, target.member_name) > 0)
            concerned.push_back(site.application);
    }
    std::erase_if(concerned, [&](const Application& each) {
        return !target.application.empty() && each.name.text() != target.application;
    });
    return !concerned.empty() && std::ranges::all_of(concerned, [&](const Application& each) {
        return members.may_announce(balancer, each);
    });
}

}  // namespace scrimp::service
