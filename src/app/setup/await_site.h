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
#include "service/application/application.h"
#include "service/queries/deliveries.h"

namespace scrimp::app {

/// Makes the node read its files again. Call this after a change, before waiting for the result.
void reload_node(const NodeClient& node);

/// Succeeds when every balancer serves this machine's announcement, whatever the health of its
/// applications. A refusal of an application in `scope` is a failure.
[[nodiscard]] Result<void> await_served(const NodeClient& node, const CommandOptions& command,
                                        const service::DeliveryScope& scope = std::nullopt);

/// The time that `command` allows, as `timeout` in a request to the node.
[[nodiscard]] std::string timeout_text(const CommandOptions& command);

/// Waits until a balancer sends requests to the application on this machine, and sends one through
/// each. Reports the URL. Returns 0, or exit_unconfirmed.
[[nodiscard]] Result<int> await_site(const service::Application& application,
                                     const std::string& domain, const NodeClient& node,
                                     const CommandOptions& command);

/// What each balancer routes for the domain on this port: `balancers` of GET /v1/site. They connect
/// to the port `probe` of this machine, if it is not 0. With `retries` they order a missing
/// certificate now.
[[nodiscard]] Result<std::vector<admin::SiteReport>> ask_balancers(const NodeClient& node,
                                                                   const std::string& domain,
                                                                   std::uint16_t port,
                                                                   std::uint16_t probe = 0,
                                                                   bool retries = false);

/// An option of this machine that visitors do not get.
struct Overruled {
    service::OverruledOption option;
    std::string sentence;  ///< With the cause and the fix.
};

/// Each option is listed once, even if several balancers report it.
[[nodiscard]] std::vector<Overruled> find_overruled(const std::vector<admin::SiteReport>& reports,
                                                    const std::string& domain);

}  // namespace scrimp::app
