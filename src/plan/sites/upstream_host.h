// Chooses the `application-host` for a port, from the typed host and from where the application
// listens.
#pragma once

#include <string>
#include <vector>

#include "plan/input/target.h"
#include "plan/sites/facts.h"

namespace scrimp::plan {

/// Returns the target with the host that the file needs. The host is empty if the balancers reach
/// the application at the address that this node announces. If a typed address cannot be used, a
/// sentence about that is added to `notes`.
[[nodiscard]] PortTarget with_upstream_host(PortTarget target, bool is_udp,
                                            const NetworkFacts& network,
                                            std::vector<std::string>& notes);

}  // namespace scrimp::plan
