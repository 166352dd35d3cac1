// Local applications: those that only the proxy on their own machine can reach.
#pragma once

#include <vector>

#include "service/application/application.h"
#include "service/application/conditions.h"

namespace scrimp::service {

/// Whether its application-host is 127.0.0.1 or ::1.
[[nodiscard]] bool is_local(const Application& application);

/// Changes the local applications into what other members are told: they keep their sites and
/// guards, but have discard_port and are not healthy. So no other balancer sends requests there,
/// whatever its version and its `on-all-unhealthy`.
void conceal_local(std::vector<Application>& applications, Conditions& conditions);

}  // namespace scrimp::service
