// Tells each backend of a route why its own guard does not apply as announced.
#pragma once

#include <span>

#include "service/routing/allotment.h"

namespace scrimp::service {

void explain_guards(Planning& planning, const RouteGroup& group,
                    std::span<const StandingGuard* const> standing, const GuardDecision& decision);

}  // namespace scrimp::service
