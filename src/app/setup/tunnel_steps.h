// The tunnel's part of carry_out(): its programs, its files and its start.
#pragma once

#include <string>
#include <vector>

#include "app/commands/node_client.h"
#include "app/setup/setup.h"

namespace scrimp::app {

/// The packages with the programs that the tunnel needs and this machine lacks.
[[nodiscard]] std::vector<std::string> missing_tunnel_packages();

/// Writes the key and the peers, and starts scrimplb-tunnel. If the plan has peers, the node must
/// not run.
[[nodiscard]] Result<void> start_tunnel(const SetupPlan& plan, const CommandOptions& command);

/// Waits until the node has the tunnel, and a handshake with a balancer if it knows any.
[[nodiscard]] Result<void> await_tunnel(const NodeClient& node, const CommandOptions& command);

/// On a balancer: waits for a handshake with each backend of the tunnel, and with each living
/// balancer that has only the tunnel. Reports those that have none, and returns false then.
[[nodiscard]] bool await_handshakes(const NodeClient& node, const CommandOptions& command);

}  // namespace scrimp::app
