// Passes the peers and ports from a helper that stops to the next one, in a file in /run that only
// root can read or write.
//
// A restart discards WireGuard's sessions. Without the backends' addresses, a balancer could only
// wait until each backend notices that, which takes 15 s. With them it starts the handshakes
// itself.
#pragma once

#include <optional>
#include <string>

#include "service/tunnel/helper_protocol.h"

namespace scrimp::app {

/// A failure is logged, and only makes the next start slower.
void write_handover_file(service::TunnelHandover handover);

/// Reads and removes the file. It is ignored if it is for another key, or older than a minute.
[[nodiscard]] std::optional<service::TunnelHandover> take_handover_file(
    const std::string& public_key);

}  // namespace scrimp::app
