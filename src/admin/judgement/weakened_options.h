// Reports the options that a balancer serves without their full effect.
#pragma once

#include <string_view>
#include <vector>

#include "problems/problem.h"
#include "proxy/generator/generator.h"

namespace scrimp::admin {

/// Returns one problem for each such limitation, which names its applications. `cache_proxies`
/// names the proxies that have a cache.
[[nodiscard]] std::vector<Problem> weakened_options(const proxy::Generator& generator,
                                                    const service::RoutingTable& table,
                                                    std::string_view cache_proxies);

}  // namespace scrimp::admin
