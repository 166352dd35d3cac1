// Classifies IP addresses from the point of view of this machine.
#pragma once

#include <vector>

#include "base/endpoint.h"

namespace scrimp::app {

/// Whether it is in one of private_networks().
[[nodiscard]] bool is_private(const Endpoint& address);

/// The addresses of this machine's interfaces. Their ports are zero.
[[nodiscard]] std::vector<Endpoint> own_addresses();

/// Whether an interface of this machine has it.
[[nodiscard]] bool is_own_address(const Endpoint& address);

}  // namespace scrimp::app
