// Advice on the ports that this machine's firewall must allow.
#pragma once

#include "app/commands/node_client.h"
#include "app/engines/common/firewall.h"
#include "app/setup/command_options.h"
#include "service/application/application.h"

namespace scrimp::app {

/// Adds to `error` the commands that open the port for the other balancers, if this machine's
/// firewall seems to block them.
[[nodiscard]] Error with_firewall_advice(Error error, FirewallPort port, const NodeClient& node);

/// Reminds the user of the balancers' firewalls if the application listens on a port that `setup`
/// has not mentioned.
void report_port_to_open(const service::Application& application, const NodeClient& node,
                         const CommandOptions& command);

}  // namespace scrimp::app
