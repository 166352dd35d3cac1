// Plans the routes for facts that are not true yet, without changing the registry. Every
// application of a living member counts as healthy, so the plan shows who could reach which
// backend.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "service/routing/registry.h"

namespace scrimp::service {

struct DryRun {
    RoutingFacts facts;
    RoutingPlan plan;
};

/// Assumes that the member announces `applications` and has sent `changes`. Returns nothing if the
/// member or its complete list is not known.
[[nodiscard]] std::optional<DryRun> dry_run(const Registry& registry, const std::string& member,
                                            std::vector<Application> applications,
                                            std::span<const OptionChange> changes = {});
[[nodiscard]] RoutingPlan dry_run(const Registry& registry, const RoutingPolicy& policy);

}  // namespace scrimp::service
