#include "service/routing/operator_commands.h"

namespace scrimp::service {

std::size_t purge_caches(Registry& registry, Instant now, std::string_view subject,
                         const std::string& member) {
    std::size_t purged = 0;
    registry.update_now(now, [&](SiteLedger& ledger) {
        purged = ledger.caches.purge([&](const Application& each) {
            return is_called(each, subject) &&
                   (member.empty() || registry.members().may_announce(member, each));
        });
        return true;
    });
    return purged;
}

void keep_caches(Registry& registry, Instant now, const std::set<std::uint64_t>& epochs) {
    registry.update_now(now, [&epochs](SiteLedger& ledger) {
        return ledger.caches.purge([&](const Application& each) {
            return !epochs.contains(ledger.caches.records().at(each).epoch);
        }) > 0;
    });
}

Result<std::size_t> fail_back(Registry& registry, Instant now, std::string_view subject,
                              const std::string& member) {
    const auto matches = [subject](const FailoverRecord& each) {
        return is_called(each.place, subject);
    };
    Result<std::size_t> found = fail("this node is not allowed to serve the site");
    registry.update_now(now, [&](SiteLedger& ledger) {
        for (const FailoverRecord& each : ledger.failovers.records()) {
            if (matches(each) && !member.empty() &&
                !registry.members().may_announce(member, each.place))
                return false;
        }
        found = ledger.failovers.fail_back(matches);
        return true;
    });
    return found;
}

void accept_lost_guards(Registry& registry, Instant now) {
    registry.update_now(now, [](SiteLedger& ledger) {
        ledger.lost_guards.reset();
        ledger.served_before_loss = {};
        ++ledger.policy_revision;
        return true;
    });
}

}  // namespace scrimp::service
