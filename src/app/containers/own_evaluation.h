// Checks the sites of a move on a future balancer whose node cannot be asked yet. No I/O.
#pragma once

#include <span>

#include "app/config/config.h"
#include "plan/sites/evaluation.h"
#include "proxy/engines.h"

namespace scrimp::app {

/// Whether evaluate_as_only_balancer() replaces the evaluations that the node has returned. It does
/// not in a cluster with other balancers, because their rules are unknown here.
[[nodiscard]] bool needs_own_evaluation(bool is_balancer,
                                        std::span<const plan::Evaluation> evaluations);

/// Evaluates the proposal together with the configured applications. If `config` is not a
/// balancer's yet, the defaults of the package for the `installed` proxy apply.
[[nodiscard]] plan::Evaluation evaluate_as_only_balancer(plan::Proposal proposal, Config config,
                                                         const proxy::Generator& installed);

}  // namespace scrimp::app
