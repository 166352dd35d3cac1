// `scrimplb close-port`: closes an application's port to the Internet, now and at each boot.
// admin/reach/closed_ports.h describes the rules.
#pragma once

#include <span>
#include <string>

#include "admin/reach/closed_ports.h"
#include "app/commands/node_client.h"
#include "app/setup/command_options.h"
#include "base/result.h"

namespace scrimp::app {

/// Fails without a change unless one of this machine's applications uses the port publicly, or the
/// port is closed already. In that case, the balancers' addresses are updated. `typed` is one
/// port number, with TCP, UDP or both.
[[nodiscard]] Result<void> close_port(std::span<const admin::TransportPort> typed,
                                      const NodeClient& node, const CommandOptions& command);
[[nodiscard]] Result<void> reopen_port(std::span<const admin::TransportPort> typed,
                                       const NodeClient& node, const CommandOptions& command);

/// Prints each port through which visitors can bypass the domain's guards. At a terminal, it offers
/// to close the port.
void offer_to_close_ports(const std::string& domain, const NodeClient& node,
                          const CommandOptions& command);

}  // namespace scrimp::app
