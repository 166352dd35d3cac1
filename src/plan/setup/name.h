// Chooses the name under which `scrimplb setup` joins a cluster, before the node starts. A machine
// must not take the name of an offline machine by accident: balancers would take it for that
// machine, and drop the sites that it does not announce.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

/// The question for the user if an offline machine has this machine's name, and may be this
/// machine before a reinstallation.
[[nodiscard]] std::optional<std::string> replace_question(const SetupOptions& options,
                                                          const SetupFacts& facts,
                                                          const SetupPlan& plan);

/// Sets `plan.name` if the machine needs another name than it has. Call after plan_address().
[[nodiscard]] Result<void> plan_name(const SetupOptions& options, const SetupFacts& facts,
                                     SetupPlan& plan);

}  // namespace scrimp::plan
