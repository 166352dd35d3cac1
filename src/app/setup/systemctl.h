// Starts, stops and reloads systemd's units, and runs other programs that may take long.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace scrimp::app {

/// Blocks, and returns the program's output. The error is a sentence with that.
[[nodiscard]] Result<std::string> run_to_end(const std::vector<std::string>& argv,
                                             Duration longest);

/// Blocks until the job has ended.
[[nodiscard]] Result<void> systemctl(const char* verb, const std::string& unit);

}  // namespace scrimp::app
