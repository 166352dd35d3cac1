// Finds the published container ports through which visitors can bypass the guards of a site.
//
// The machine's firewall is not considered, because Docker forwards published ports before ufw
// sees them. app/setup/exposure.h does the corresponding check for `serve` and `set`.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "app/config/container_file.h"
#include "base/endpoint.h"
#include "problems/problem.h"
#include "service/application/application.h"

namespace scrimp::app {

/// How the machine that runs the containers can be reached.
struct MachineReach {
    /// A balancer is public even without a public address of its own, which may be behind NAT.
    bool is_balancer = false;
    bool is_behind_tunnel = false;
    std::optional<Endpoint> advertised{};  ///< Where balancers connect to; unset if not known yet.
    std::vector<Endpoint> addresses{};     ///< The addresses of its network interfaces.
};

/// Returns one problem for each container and host port that exposes a guarded site.
[[nodiscard]] std::vector<Problem> published_port_problems(
    std::span<const ContainerStatus> containers, std::span<const service::Application> applications,
    const MachineReach& machine);

}  // namespace scrimp::app
