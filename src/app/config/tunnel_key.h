// The file with a machine's private key of WireGuard, which only root may read.
#pragma once

#include <string>

#include "base/result.h"

namespace scrimp::app {

/// The public key of the private one at `path`. The error has the remedy.
[[nodiscard]] Result<std::string> read_tunnel_public_key(const std::string& path);

}  // namespace scrimp::app
