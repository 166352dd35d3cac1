// Finds the ports at which this machine's applications accept connections from the Internet, and
// describes those through which visitors can bypass a guard. exposure_driver.h gathers the facts.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "admin/doctor/checks.h"
#include "admin/reach/closed_ports.h"
#include "admin/reach/findings.h"
#include "app/config/container_file.h"
#include "base/endpoint.h"
#include "problems/problem.h"
#include "service/application/application.h"

namespace scrimp::app {

/// How the machine that runs the applications can be reached.
struct MachineReach {
    std::string name{};
    /// A balancer is public even without a public address of its own, which may be behind NAT.
    bool is_balancer = false;
    bool is_behind_tunnel = false;
    bool can_close_ports = true;           ///< False if the node runs in a container.
    std::optional<Endpoint> advertised{};  ///< Where balancers connect to; unset if not known yet.
    std::vector<Endpoint> addresses{};     ///< The addresses of its network interfaces.
    std::vector<admin::Listener> listeners{};
    std::vector<std::uint16_t> firewalled_ports{};  ///< The node's setting.
};

struct ExposedPort {
    admin::TransportPort port{};
    std::set<Endpoint> addresses{};  ///< Unspecified for a balancer behind NAT.
    /// The container that publishes the port. Docker forwards such a port before ufw sees it.
    std::string container{};
    std::set<std::string> domains{};
    std::set<std::string> keys{};           ///< See application_keys().
    std::set<std::string> guarded_sites{};  ///< Empty if no application has a guard.
};

[[nodiscard]] bool is_public_ip(const Endpoint& address);

/// Returns the keys for admin::GuardedApplications, one for each domain.
[[nodiscard]] std::vector<std::string> application_keys(const service::Application& application);

/// `applications` must have their paths apart, as effective_applications() returns them.
[[nodiscard]] std::vector<ExposedPort> exposed_ports(
    std::span<const service::Application> applications, std::span<const ContainerStatus> containers,
    const MachineReach& machine);

/// Whether visitors can reach a guarded application at this port. `firewall` has the verdicts of
/// the machine's rules, which do not apply to a port that a container publishes.
[[nodiscard]] bool allows_bypass(const ExposedPort& exposed, const MachineReach& machine,
                                 std::span<const admin::PublicPort> firewall);

[[nodiscard]] Problem bypass_problem(const ExposedPort& exposed, const MachineReach& machine);

}  // namespace scrimp::app
