// A check command runs in another process, often as root, and can only return text. It reports a
// port that is in use as one record on a line of its own:
//
//   port-in-use: PORT/tcp|udp [HOLDER]
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "proxy/rollout/view.h"

namespace scrimp::proxy {

/// Returns the record without a line break.
[[nodiscard]] std::string port_in_use_record(const PortInUse& port);

/// Returns the first record in the output of a check.
[[nodiscard]] std::optional<PortInUse> find_port_in_use_record(std::string_view output);

/// Returns "UDP port 51820 is already in use on vps (by WireGuard)". `machine` may be empty.
[[nodiscard]] std::string port_in_use_text(const PortInUse& port, const std::string& machine = "");

}  // namespace scrimp::proxy
