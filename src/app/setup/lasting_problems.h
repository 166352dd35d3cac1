// Decides which problems end a command's wait for a site before its timeout.
#pragma once

#include "problems/problem.h"

namespace scrimp::app {

/// Returns true if the problem lasts until an operator acts, so that waiting does not help.
[[nodiscard]] bool is_lasting(const Problem& problem);

}  // namespace scrimp::app
