// The kinds of problems that concern this node's own configuration, files and address.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind name_conflict{"name-conflict", ProblemSeverity::Warning,
                                           "Two machines have the same node name",
                                           "Each node needs a unique name. Set another `node-name` "
                                           "on one of the machines and restart Scrimp LB there."};

inline constexpr std::array node_kinds{&name_conflict};

}  // namespace scrimp::problems
