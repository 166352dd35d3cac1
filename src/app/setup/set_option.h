// `scrimplb set` and `scrimplb unset`: change some options of a site in the cluster, and keep the
// rest. A path within a site gets an entry in `path-options`.
#pragma once

#include "app/setup/command_options.h"
#include "app/setup/local_node.h"
#include "base/result.h"
#include "plan/sites/set.h"

namespace scrimp::app {

/// Returns the exit status. If a balancer applies another value, the command fails, but keeps the
/// change.
[[nodiscard]] Result<int> set_options(const plan::SetRequest& request, const LocalNode& node,
                                      const CommandOptions& command);

/// `scrimplb set SITE`: prints the site's options, and changes nothing.
[[nodiscard]] Result<int> print_options(const service::Site& site, const LocalNode& node,
                                        CommandOptions command);

}  // namespace scrimp::app
