// Decides which problems end a command's wait for a site before its timeout.
#pragma once

#include "problems/problem.h"

namespace scrimp::plan {

/// Returns true if the problem lasts until an operator acts, so that waiting does not help.
[[nodiscard]] bool is_lasting(const Problem& problem);

/// Returns true if a change that is not served for this reason only waits for a balancer to respond
/// or to finish loading it. A rejection returns false.
[[nodiscard]] bool is_delivery_delay(const ProblemKind& kind);

}  // namespace scrimp::plan
