// Reads the configuration files of an old proxy into plan::OldProxy. Only files that are mounted
// into its container are read, and links that lead out of a mount are not followed.
#pragma once

#include <span>
#include <string>

#include "plan/containers/container.h"

namespace scrimp::app {

/// Replaces each definition that the files have. `all` may name files of users.
void read_proxy_files(plan::Container& proxy, std::span<const plan::Container> all);

/// Stands for the operator's own file of Traefik, or folder of them: static, dynamic, and of users.
[[nodiscard]] plan::Container read_given_files(const std::string& path,
                                               std::span<const plan::Container> all);

}  // namespace scrimp::app
