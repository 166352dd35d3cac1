// Implements --allow-pending of `setup`, for machines that boot in any order. The node
// keeps trying after a command has timed out, so a script can continue with its next command.
#pragma once

#include "app/commands/node_client.h"
#include "app/setup/command_options.h"
#include "base/result.h"

namespace scrimp::app {

/// Handles a wait that has timed out with `reason`. With --allow-pending and a running node, it
/// reports the reason and returns exit_unconfirmed. Otherwise it returns `reason` as the error.
[[nodiscard]] Result<int> leave_pending(const Error& reason, const NodeClient& node,
                                        const CommandOptions& command);

}  // namespace scrimp::app
