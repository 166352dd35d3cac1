// Tests without privileges whether a firewall rule is loaded. See admin/reach/closed_ports.h.
#pragma once

#include "base/endpoint.h"

namespace scrimp::app {

/// Returns true if this machine's firewall drops a datagram to the IPv4 loopback address `marker`.
[[nodiscard]] bool is_marker_dropped(const Endpoint& marker);

}  // namespace scrimp::app
