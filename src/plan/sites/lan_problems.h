// Reports the sites whose `allow` is meant for the local network, but rejects clients in it.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "admin/views/requests.h"
#include "problems/problem.h"
#include "service/table/routing_table.h"

namespace scrimp::plan {

/// `local` is the result of service::local_networks().
[[nodiscard]] std::vector<Problem> lan_problems(const service::RoutingTable& table,
                                                std::span<const Network> local);

/// Reports the sites whose `allow lan` has rejected requests from the router's address in the last
/// day. `rejected` has the access log's requests from `routers` with status 403. If the log cannot
/// be read, every site with `lan` is reported.
[[nodiscard]] std::vector<Problem> router_problems(const service::RoutingTable& table,
                                                   std::span<const Network> routers,
                                                   const admin::RequestList& rejected,
                                                   std::int64_t unix_now);

}  // namespace scrimp::plan
