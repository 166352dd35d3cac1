// Decides which of the options that were typed for `serve` go into the file and to the cluster.
#pragma once

#include <span>
#include <vector>

#include "plan/sites/facts.h"
#include "plan/sites/site_plan.h"
#include "service/routing/overruled.h"
#include "service/sites/change_recorder.h"

namespace scrimp::plan {

/// `serve` cannot undo what `set` has done to a guard. This gives the planned file the guards that
/// apply instead, so the file is safe even without the node's state. Returns those guards.
[[nodiscard]] std::vector<service::OverruledOption> keep_revocations(FileEdit& edit,
                                                                     const MachineFacts& facts,
                                                                     bool may_drop_guards);

/// Returns what the node records for `served`. `kept` is the result of keep_revocations(). Only a
/// script can replay an old line, so with `is_typed` each given value replaces the one in force.
[[nodiscard]] service::OptionCommand serve_command(const service::Application& served,
                                                   const service::SiteMemory& changes,
                                                   std::span<const service::OverruledOption> kept,
                                                   bool is_for_all_backends, bool is_typed);

}  // namespace scrimp::plan
