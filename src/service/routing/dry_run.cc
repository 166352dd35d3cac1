#include "service/routing/dry_run.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/sorted.h"
#include "service/routing/member_updates.h"
#include "service/routing/replanning.h"

namespace scrimp::service {
namespace {

RoutingFacts assuming_health(const RoutingFacts& facts) {
    return {facts.settings, facts.members, facts.ledger, {.is_assumed_healthy = true}};
}

}  // namespace

std::optional<DryRun> dry_run(const Registry& registry, const std::string& member,
                              std::vector<Application> applications,
                              std::span<const OptionChange> changes) {
    const AnnouncedBackend* const known = registry.members().find(member);
    if (known == nullptr || !known->complete) return std::nullopt;
    const Instant now = registry.latest();
    RoutingFacts facts = assuming_health(registry.facts());
    std::shared_ptr<const RoutingTable> previous = registry.plan().table;
    if (!registry.settled_revision()) previous = replan(facts, previous, now).table;

    ReadList list{.announcement = known->in_force(), .fault = {}};
    list.announcement.applications = sorted_unique(std::move(applications));
    remember_sites(facts, *previous, now, member, *known, list.announcement.applications);
    AnnouncedBackend& backend = facts.members.backends.at(member);
    backend.set_list(std::make_shared<const ReadList>(std::move(list)));
    backend.confirmed = true;
    std::ranges::copy(changes, std::back_inserter(facts.ledger.received[member].unaccepted));
    RoutingPlan plan = replan(facts, previous, now);
    return DryRun{std::move(facts), std::move(plan)};
}

RoutingPlan dry_run(const Registry& registry, const RoutingPolicy& policy) {
    RoutingFacts facts = assuming_health(registry.facts());
    facts.settings.policy = policy;
    return replan(facts, registry.plan().table, registry.latest());
}

}  // namespace scrimp::service
