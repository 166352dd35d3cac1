// Starts, stops and reloads systemd's units.
#pragma once

#include <string>

#include "base/result.h"

namespace scrimp::app {

/// Blocks until the job has ended.
[[nodiscard]] Result<void> systemctl(const char* verb, const std::string& unit);

}  // namespace scrimp::app
