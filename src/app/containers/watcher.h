// scrimplb-containers: keeps a file of application-config-dir in step with the containers of one
// engine (docs/containers.md). The engine's socket is as good as root, so the daemon never opens
// it.
//
// It waits for the engine's events, and inspects the containers that they name. An engine that
// hangs sends none, so it gets a ping once a minute.
#pragma once

#include <string>
#include <vector>

namespace scrimp::app {

/// Returns the exit status after SIGTERM or SIGINT, or 2 for wrong arguments.
[[nodiscard]] int run_container_watcher(const std::vector<std::string>& arguments);

}  // namespace scrimp::app
