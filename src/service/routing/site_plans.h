// The last step of a plan: describes each site and upstream of the finished table.
#pragma once

#include "service/routing/planning.h"

namespace scrimp::service {

/// Sets the plan's `upstreams`, `sites` and `superseded`. It must have its table and its refusals.
void describe_sites(Planning& planning);

}  // namespace scrimp::service
