// Makes the entries of the container file from the engine's containers and the entries before.
//
// A container that does not run keeps its sites and their guards, at a port where nothing listens:
// its own may be another container's by now. So does one that is removed, for three days. They end
// earlier when a later container replaces it. Nothing here asks the engine or the clock.
#pragma once

#include <span>
#include <vector>

#include "app/config/container_file.h"
#include "app/containers/container_host.h"
#include "plan/containers/container.h"

namespace scrimp::app {

/// Sorted by name. Containers without labels have no entry.
[[nodiscard]] std::vector<ContainerEntry> container_entries(
    std::span<const plan::Container> containers, std::span<const ContainerEntry> before,
    const ContainerHost& host);

}  // namespace scrimp::app
