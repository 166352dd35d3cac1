// Plans `scrimplb unserve`: finds the files and the removed containers that define a site.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "plan/sites/facts.h"
#include "plan/sites/site_plan.h"
#include "service/input/site.h"

namespace scrimp::plan {

struct UnservePlan : SitePlan {
    /// The applications that this machine stops serving. They point into the facts.
    std::vector<const LocalApplication*> removed{};
    /// The names to drain first. A drain affects every application of a name, so a name that this
    /// machine still needs is left out. So is a folder, which has no program to wait for.
    std::set<std::string> drained{};
};

/// A site without a port stands for all ports, and a site without a path for all paths. If an
/// application has further paths than the site's, the plan updates its file instead of removing it.
[[nodiscard]] Result<UnservePlan> plan_unserve(const service::Site& site,
                                               const MachineFacts& facts);

}  // namespace scrimp::plan
