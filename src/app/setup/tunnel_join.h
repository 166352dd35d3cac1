// Registers this machine with a balancer of the tunnel. This is the only step of `scrimplb setup`
// that changes another machine.
#pragma once

#include "app/setup/setup_change.h"
#include "base/result.h"

namespace scrimp::app {

/// Sets `change.tunnel_peers`. If the balancer rejects the key, the change is planned again with a
/// new key. Does nothing without a tunnel.
[[nodiscard]] Result<void> join_tunnel(SetupChange& change, const CommandOptions& command);

}  // namespace scrimp::app
