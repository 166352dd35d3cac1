// Applies the changes of `serve`, `set` and `unset` as one transaction: all files are written and
// served, or the earlier files are put back.
#pragma once

#include <functional>
#include <span>
#include <string>

#include "app/setup/local_node.h"
#include "app/setup/plan_review.h"
#include "app/setup/site_change.h"

namespace scrimp::app {

struct SiteTransaction {
    plan::SiteVerb verb;
    std::span<const SiteChange> changes;
    const ReviewedPlan& reviewed;
    MachineState& machine;
    std::string domain;
    /// Waits until visitors get the result, and returns the exit status.
    std::function<Result<int>()> await;
};

/// Checks the changes, writes them, and returns the result of `await`. With --print or --dry-run it
/// only shows them. If a target changes, it also checks the new target first and drains the old one
/// last (app/setup/site_switch.h). The machine's lock is released for that drain.
///
/// If the written files work but are not served, three kinds of change are kept: one that adds a
/// guard, a forced switch, and a new site, which then starts when the cause is gone.
[[nodiscard]] Result<int> apply_transaction(const SiteTransaction& transaction,
                                            const LocalNode& node, const CommandOptions& command);

}  // namespace scrimp::app
