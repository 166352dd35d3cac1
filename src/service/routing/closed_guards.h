// Finds the guards that the closed places of a plan would have if they were served.
#pragma once

#include <vector>

#include "service/routing/plan.h"

namespace scrimp::service {

/// Call once the plan's edits are applied to `facts`. Returns one application for each site.
[[nodiscard]] std::vector<Application> guards_of_closed_places(const RoutingFacts& facts,
                                                               const RoutingPlan& plan);

}  // namespace scrimp::service
