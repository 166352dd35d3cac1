// The steps of `serve`, `set` and `unset` that check, show and write application files.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/setup/local_node.h"
#include "app/setup/site_change.h"

namespace scrimp::app {

/// Returns the applications that the change adds or alters.
[[nodiscard]] std::vector<service::Application> changed_applications(const SiteChange& change);

/// Runs the checks that do not need a running node.
[[nodiscard]] Result<void> check_files(std::span<const SiteChange> changes, const LocalNode& node,
                                       const CommandOptions& command);

/// Calls check_login() for unchanged applications too, so that a repeated command fails again.
/// `planned` contains the option changes that are in force after the command.
[[nodiscard]] Result<void> check_logins(std::span<const SiteChange> changes,
                                        const std::string& domain,
                                        const service::SiteMemory& planned, const NodeClient& node);

void show_changes(std::span<const SiteChange> changes, const CommandOptions& command);

[[nodiscard]] Result<void> write_change(const SiteChange& change, gid_t group,
                                        const CommandOptions& command);

/// Reloads the node, and fails if it keeps an earlier version of a changed application. The node
/// has other permissions than this process, so it may be unable to read a file that an option
/// names.
[[nodiscard]] Result<void> check_loaded(std::span<const SiteChange> changes,
                                        const NodeClient& node);

}  // namespace scrimp::app
