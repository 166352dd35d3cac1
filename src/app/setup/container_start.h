// Starts the units that serve containers, as the last step of `scrimplb setup --containers`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace scrimp::app {

struct ContainerStart {
    std::vector<std::string> units{};  ///< In the order in which they start.
    std::string role{};                ///< "balancer" or "backend".
    std::string main_file{};
    /// As run_to_end(). The first argument is the name of one of our programs.
    std::function<Result<std::string>(const std::vector<std::string>& argv, Duration timeout)>
        run{};
    std::function<Result<void>(const std::string& unit)> start_unit{};
};

/// Before the watcher starts, the containers that must stay closed are recorded. If that fails, the
/// watcher is not started, because it could serve them without the old proxy's guards.
[[nodiscard]] Result<void> start_container_units(const ContainerStart& start);

}  // namespace scrimp::app
