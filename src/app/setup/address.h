// Classifies IP addresses from the point of view of this machine.
#pragma once

#include "base/endpoint.h"

namespace scrimp::app {

/// Whether it is in one of private_networks().
[[nodiscard]] bool is_private(const Endpoint& address);

/// Whether an interface of this machine has it.
[[nodiscard]] bool is_own_address(const Endpoint& address);

}  // namespace scrimp::app
