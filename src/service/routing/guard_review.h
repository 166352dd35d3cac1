// The fourth step of a plan: finds what only the whole table shows about the guards of its routes,
// and lets decide_guards() decide again for those routes.
#pragma once

#include "service/routing/claims.h"

namespace scrimp::service {

void review_guards(Planning& planning, const Claims& claims, RoutingTable& table);

}  // namespace scrimp::service
