// Judges the sites of a backend from its own health checks and from what the balancers report.
#pragma once

#include <vector>

#include "admin/judgement/site.h"
#include "admin/judgement/site_problems.h"
#include "admin/judgement/situation.h"

namespace scrimp::admin {

/// Returns a site for each of `situation.own`. `isolation` is the result of isolation_problem().
[[nodiscard]] std::vector<Site> judge_own_sites(const Situation& situation,
                                                const Problem& isolation);

/// Restates what a balancer reports about `target` with the address that the user typed. If the
/// tunnel on this machine explains it, that is the cause.
[[nodiscard]] Problem reported_problem(const FaultRow& fault, AppTarget target,
                                       const TunnelStatus* tunnel = nullptr);

}  // namespace scrimp::admin
