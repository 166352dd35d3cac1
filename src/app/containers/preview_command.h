// `scrimplb containers`: gathers the facts for the preview, asks the balancers, and records which
// containers the operator has confirmed.
#pragma once

#include "app/containers/watcher_settings.h"

namespace scrimp::app {

/// Returns the exit status: 0 if the machine is ready for the move.
[[nodiscard]] int run_preview_command(const WatcherSettings& settings);

/// Only records which containers stay closed. Returns the exit status: 0 if the record is complete,
/// even if it lists such containers, and otherwise 1.
[[nodiscard]] int run_record_command(const WatcherSettings& settings);

}  // namespace scrimp::app
