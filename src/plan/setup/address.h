// Chooses the address at which the other machines reach this node.
//
// Without --address, a balancer uses its only private address, then its tunnel address, and finally
// 127.0.0.1. It never uses a public address unless asked to. A backend needs no address in its
// file, because it finds its address from the route to its balancer.
#pragma once

#include <string>

#include "base/result.h"
#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

/// Lists the private addresses if the user must choose among them. Otherwise empty.
[[nodiscard]] std::string address_ambiguity(const SetupOptions& options, const SetupFacts& facts,
                                            const SetupPlan& plan);

/// `plan` must already contain the seeds and the tunnel.
[[nodiscard]] Result<void> plan_address(const SetupOptions& options, const SetupFacts& facts,
                                        SetupPlan& plan);

}  // namespace scrimp::plan
