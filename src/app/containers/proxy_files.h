// Reads the files of an old proxy into its labels (service/containers/old_proxy.h). Only what is
// mounted into its container is read, and no link leads out of a mount.
#pragma once

#include <span>
#include <string>

#include "service/containers/container.h"

namespace scrimp::app {

/// Replaces each definition that the files have. `all` may name files of users.
void read_proxy_files(service::Container& proxy, std::span<const service::Container> all);

/// Stands for the operator's own file of Traefik, or folder of them: static, dynamic, and of users.
[[nodiscard]] service::Container read_given_files(const std::string& path,
                                                  std::span<const service::Container> all);

}  // namespace scrimp::app
