// Decides whether the machine is in the tunnel, and with which endpoint, network and key.
//
// A backend joins the tunnel if its balancer cannot reach it in a private network. A balancer joins
// if the cluster has a tunnel. On a backend, --address means that no tunnel is needed.
#pragma once

#include "base/result.h"
#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

/// True if the other balancers of this machine's cluster must be asked for their tunnel.
[[nodiscard]] bool needs_tunnel_offer(const SetupOptions& options, const SetupFacts& facts);

/// The DNS name that this balancer's endpoint is to have, or an empty string.
[[nodiscard]] std::string tunnel_hostname(const SetupOptions& options, const MainFile& file);

[[nodiscard]] Result<void> plan_tunnel(const SetupOptions& options, const SetupFacts& facts,
                                       SetupPlan& plan);

}  // namespace scrimp::plan
