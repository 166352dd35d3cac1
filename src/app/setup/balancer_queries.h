// Waits until the balancers serve a change of this machine, and asks them about a site.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/views/site_report.h"
#include "app/commands/node_client.h"
#include "app/setup/command_options.h"
#include "base/result.h"
#include "service/queries/deliveries.h"

namespace scrimp::app {

/// Makes the node read its files again. Call this after a change, before waiting for the result.
void reload_node(const NodeClient& node);

/// Succeeds when every balancer serves this machine's announcement, whatever the health of its
/// applications. A refusal of an application in `scope` is a failure. In a dry run, so is a
/// balancer that could not confirm another change.
[[nodiscard]] Result<std::string, ActionError> ask_if_served(const NodeClient& node,
                                                             const CommandOptions& command,
                                                             const service::DeliveryScope& scope);

/// Calls ask_if_served(), and reports a success.
[[nodiscard]] Result<void> await_served(const NodeClient& node, const CommandOptions& command,
                                        const service::DeliveryScope& scope = std::nullopt);

/// The time that `command` allows, as `timeout` in a request to the node.
[[nodiscard]] std::string timeout_text(const CommandOptions& command);

/// What each balancer routes for the domain on this port: `balancers` of GET /v1/site. They connect
/// to the port `probe` of this machine, if it is not 0. With `retries` they order a missing
/// certificate now.
[[nodiscard]] Result<std::vector<admin::SiteReport>> ask_balancers(const NodeClient& node,
                                                                   const std::string& domain,
                                                                   std::uint16_t port,
                                                                   std::uint16_t probe = 0,
                                                                   bool retries = false);

}  // namespace scrimp::app
