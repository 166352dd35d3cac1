// Answers the machines that come to a balancer's gossip port or tunnel port with an invitation,
// and logs each.
#pragma once

#include <functional>
#include <string>

#include "app/config/reload.h"
#include "base/endpoint.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/host/log.h"

namespace scrimp::app {

/// `grant` makes the text for a machine that is accepted (grant.h). `live` and `budget` must
/// outlive the result.
[[nodiscard]] runtime::SideProtocol invitation_protocol(
    const LiveConfig& live, runtime::LineBudget& budget,
    std::function<std::string(const Endpoint& from)> grant);

}  // namespace scrimp::app
