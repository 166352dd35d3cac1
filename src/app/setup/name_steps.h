// The steps of `scrimplb setup` that give the node a unique name. plan/setup/name.h chooses it.
#pragma once

#include <string>

#include "app/commands/node_client.h"
#include "app/setup/command_options.h"
#include "app/setup/setup_change.h"
#include "base/result.h"

namespace scrimp::app {

/// Stores the planned name, if there is one, for the node's next start.
[[nodiscard]] Result<void> write_name(const SetupChange& change);

/// True if the node has heard of another node with its name.
[[nodiscard]] bool is_name_contested(const NodeClient& node);

/// Waits until the node has found a balancer and no other node claims its name, and returns the
/// name, which the node then keeps. The plan cannot rule out a conflict if the machine joins
/// without an invitation, or if two machines join at once. The node then renames itself.
[[nodiscard]] Result<std::string> await_unique_name(const Config& config, const NodeClient& node,
                                                    const CommandOptions& command);

}  // namespace scrimp::app
