// `scrimplb unserve`: drains a site on this machine, removes its files, and returns when the
// balancers no longer send its requests here.
#pragma once

#include "app/setup/command_options.h"
#include "app/setup/local_node.h"
#include "base/result.h"
#include "service/input/site.h"

namespace scrimp::app {

[[nodiscard]] Result<void> unserve(const service::Site& site, const LocalNode& node,
                                   const CommandOptions& command);

}  // namespace scrimp::app
