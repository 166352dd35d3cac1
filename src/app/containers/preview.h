// Tells what would happen to each container, before the old proxy is switched off.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/containers/entries.h"

namespace scrimp::app {

struct MovePreview {
    std::string text{};
    bool is_ready = true;  ///< Nothing that runs would be refused, unreachable, or left behind.
};

/// `containers`: as with_definitions() returns them.
[[nodiscard]] MovePreview preview_move(std::span<const service::Container> containers,
                                       const std::vector<ContainerEntry>& before,
                                       const ContainerHost& host);

}  // namespace scrimp::app
