// Reports the options that a balancer serves without their full effect.
#pragma once

#include <vector>

#include "problems/problem.h"
#include "proxy/generator/generator.h"

namespace scrimp::admin {

/// Returns one problem for each such limitation, which names its applications.
[[nodiscard]] std::vector<Problem> weakened_options(const proxy::Generator& generator,
                                                    const service::RoutingTable& table);

}  // namespace scrimp::admin
