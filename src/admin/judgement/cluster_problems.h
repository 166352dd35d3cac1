// Describes what is wrong between machines: one is offline, or this node is cut off.
#pragma once

#include <string>

#include "admin/judgement/situation.h"
#include "problems/problem.h"

namespace scrimp::admin {

[[nodiscard]] Problem machine_offline_problem(const std::string& machine);
/// Returns the first sentence of that problem's fix.
[[nodiscard]] std::string check_machine_fix(const std::string& machine);
/// The machine's node is gone, but the ports of its applications still accept connections.
[[nodiscard]] Problem node_stopped_problem(const std::string& machine);

/// Returns the root cause if a backend reaches no balancer, or if a balancer is alone and has
/// nothing to serve. Otherwise it returns no problem.
[[nodiscard]] Problem isolation_problem(const Situation& situation);

}  // namespace scrimp::admin
