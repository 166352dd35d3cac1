// Keeps a balancer from sending a site's requests to its own proxy.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "plan/input/target.h"
#include "plan/sites/facts.h"

namespace scrimp::plan {

/// Fails if a target is one of `proxy_ports`, the HTTP and HTTPS ports of this balancer's proxy.
/// Among several targets, `site_port` is rejected too. As the only target it fails the test of the
/// site, which explains the conflict.
[[nodiscard]] Result<void> check_not_proxy(const std::optional<Target>& first,
                                           std::span<const Target> more,
                                           const NetworkFacts& network,
                                           std::vector<std::uint16_t> proxy_ports,
                                           std::uint16_t site_port);

}  // namespace scrimp::plan
