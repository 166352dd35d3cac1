// Writes container_guards_file in application-config-dir.
//
// The node decides what the file contains, but may not write to its own configuration. A command
// therefore saves the file before it exits, and scrimplb-containers saves the changes that arrive
// from other machines.
#pragma once

#include <string>
#include <thread>

#include "base/result.h"

namespace scrimp::app {

/// Saves the guards of the node at `socket`, or removes the file if there are none. Changes nothing
/// if the node is stopped, runs version 0.5.0, or could not read the file.
[[nodiscard]] Result<void> save_container_guards(const std::string& socket,
                                                 const std::string& directory);

/// Calls save_container_guards() every few seconds for the node with this main file, and logs
/// failures. It uses a thread, so that a node that hangs does not delay the caller.
[[nodiscard]] std::jthread keep_container_guards_saved(std::string main_file);

}  // namespace scrimp::app
