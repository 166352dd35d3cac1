// Answers the machines that come to a balancer's gossip port with an invitation, and logs each.
#pragma once

#include <functional>
#include <vector>

#include "app/config/reload.h"
#include "base/endpoint.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/host/log.h"

namespace scrimp::app {

/// `balancers` returns where the living ones are reached, this one first. `live` and `budget` must
/// outlive the result.
[[nodiscard]] runtime::SideProtocol invitation_protocol(
    const LiveConfig& live, runtime::LineBudget& budget,
    std::function<std::vector<Endpoint>()> balancers);

}  // namespace scrimp::app
