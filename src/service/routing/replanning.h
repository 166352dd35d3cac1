// Runs one round of a balancer: updates its record, plans the routes, and applies the plan's edits.
#pragma once

#include <memory>

#include "service/routing/plan.h"

namespace scrimp::service {

/// The returned plan has no edits left.
[[nodiscard]] RoutingPlan replan(RoutingFacts& facts,
                                 const std::shared_ptr<const RoutingTable>& previous, Instant now);

}  // namespace scrimp::service
