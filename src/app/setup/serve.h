// `scrimplb serve` and `scrimplb unserve`: add and remove one file of application-config-dir, and
// return when visitors get the result.
#pragma once

#include <optional>

#include "admin/views/site_report.h"
#include "app/commands/node_client.h"
#include "app/config/config.h"
#include "app/setup/command_options.h"
#include "base/result.h"
#include "runtime/host/files.h"
#include "service/application/application.h"
#include "service/queries/deliveries.h"
#include "text/json.h"

namespace scrimp::app {

/// This machine's node. `config` is of its main file alone.
struct LocalNode {
    Config config;
    NodeClient client;

    /// Waits for other commands that read, change and write the node's files, and reports that it
    /// waits. Returns no lock with --print, or if there is no folder for applications.
    [[nodiscard]] std::optional<runtime::EditLock> lock_files(const CommandOptions& command) const;
};

/// The application that `keys` describe. The error names the flag.
[[nodiscard]] Result<service::Application> application_of(const Json& keys);

/// `keys`: an application's object. Returns the exit status: 0, or exit_unconfirmed. For a
/// failure see apply_changes().
[[nodiscard]] Result<int> serve(Json keys, const LocalNode& node, const CommandOptions& command);

/// `site`: as site_keys() returns it. Without a port or a path, it stands for all of them.
[[nodiscard]] Result<void> unserve(const Json& site, const LocalNode& node,
                                   const CommandOptions& command);

/// Reloads the node, and succeeds when every balancer serves this machine's announcement, whatever
/// the health of its applications. A refusal of an application in `scope` is a failure.
[[nodiscard]] Result<void> await_served(const NodeClient& node, const CommandOptions& command,
                                        const service::DeliveryScope& scope = std::nullopt);

/// The time that `command` allows, as `timeout` in a request to the node.
[[nodiscard]] std::string timeout_text(const CommandOptions& command);

/// Waits until a balancer sends requests to the application on this machine, and sends one through
/// each. Reports the URL. Returns the exit status, as serve() does.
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

}  // namespace scrimp::app
