// Reports the sites whose `allow` is meant for the local network, but rejects clients in it.
#pragma once

#include <span>
#include <vector>

#include "problems/problem.h"
#include "service/table/routing_table.h"

namespace scrimp::plan {

/// `local` is the result of service::local_networks().
[[nodiscard]] std::vector<Problem> lan_problems(const service::RoutingTable& table,
                                                std::span<const Network> local);

}  // namespace scrimp::plan
