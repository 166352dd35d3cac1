// The third step of a plan: builds a route for each group that can be served, and closes the places
// of everything else, so that no wildcard or enclosing path receives their requests.
#pragma once

#include "service/routing/allotment.h"

namespace scrimp::service {

/// The result is sorted. Its `offline` is the input of SiteCaches::update().
[[nodiscard]] RoutingTable draft_table(Planning& planning, const Claims& claims,
                                       const Allotment& allotment);

}  // namespace scrimp::service
