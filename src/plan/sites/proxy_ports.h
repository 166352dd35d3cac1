// Keeps a balancer from sending a site's requests to its own proxy.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "plan/input/target.h"
#include "plan/sites/facts.h"

namespace scrimp::plan {

/// Fails if one of several targets is a port of this balancer's proxy. `proxy_ports` are its HTTP
/// and HTTPS ports, and the site's port. A single such target fails the test of the site, but among
/// several, that test may reach only the others.
[[nodiscard]] Result<void> check_not_proxy(const std::optional<Target>& first,
                                           std::span<const Target> more,
                                           const NetworkFacts& network,
                                           const std::vector<std::uint16_t>& proxy_ports);

}  // namespace scrimp::plan
