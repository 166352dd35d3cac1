// `scrimplb serve`: writes one file of application-config-dir, and returns when visitors get the
// site.
#pragma once

#include "app/setup/command_options.h"
#include "app/setup/local_node.h"
#include "base/result.h"
#include "plan/sites/serve_request.h"

namespace scrimp::app {

/// Returns the exit status: 0, or exit_unconfirmed. For a failure, see apply_transaction().
[[nodiscard]] Result<int> serve(const plan::ServeRequest& request, const LocalNode& node,
                                const CommandOptions& command);

}  // namespace scrimp::app
