// Installs packages of the distribution with apt or dnf.
#pragma once

#include <string>
#include <vector>

#include "app/setup/command_options.h"
#include "base/result.h"

namespace scrimp::app {

/// `purpose` completes the line of the report: "installing nftables, for the tunnel".
[[nodiscard]] Result<void> install_packages(const std::vector<std::string>& packages,
                                            const std::string& purpose,
                                            const CommandOptions& command);

}  // namespace scrimp::app
