// Finds out whether another program holds a port that the proxy needs. A proxy's own check accepts
// such a configuration, but the reload fails.
#pragma once

#include <string>
#include <vector>

#include "app/engines/common/listening_ports.h"
#include "base/result.h"

namespace scrimp::app {

/// Fails if a program other than `proxy`, or the kernel, holds one of `ports`. `path` is the
/// proxy's executable, which may have another name. The error ends with the record that
/// proxy/rollout/port_in_use.h describes.
///
/// A socket without a known process is a conflict only if it cannot be the proxy's. That requires
/// the right to inspect the proxy's processes, which the activation helper has.
[[nodiscard]] Result<void> check_ports(const std::vector<ListenPort>& ports,
                                       const std::string& proxy, const std::string& path);

}  // namespace scrimp::app
