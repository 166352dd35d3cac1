// Applies the change of `scrimplb setup`, and waits until the node works.
#pragma once

#include "app/setup/command_options.h"
#include "app/setup/setup_change.h"
#include "base/result.h"

namespace scrimp::app {

/// Returns the exit status: 0 or exit_unconfirmed. `change` is planned again if a balancer rejects
/// its tunnel key.
[[nodiscard]] Result<int> apply_setup(SetupChange& change, const CommandOptions& command);

/// Writes the keyring if the plan has new keys, and keeps a copy of the previous keys.
[[nodiscard]] Result<void> write_keys(const SetupChange& change, const CommandOptions& command);

}  // namespace scrimp::app
