// Finds out whether logrotate is responsible for a log file.
#pragma once

#include <string>

namespace scrimp::app {

/// Returns the text of all rules, or an empty string if logrotate is not installed.
[[nodiscard]] std::string read_logrotate_rules();

/// Returns true if a path or pattern in `rules` matches `log`.
[[nodiscard]] bool logrotate_covers(const std::string& rules, const std::string& log);

}  // namespace scrimp::app
