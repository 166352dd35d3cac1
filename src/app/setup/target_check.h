// Checks the new target of a site before `set` or `serve` switches to it.
#pragma once

#include <cstdint>
#include <string>

#include "app/setup/command_options.h"
#include "app/setup/local_node.h"
#include "base/result.h"
#include "plan/sites/site_verdict.h"
#include "plan/sites/target_switch.h"

namespace scrimp::app {

/// Repeats the checks until they pass or the command's timeout has ended, and reports a success.
/// With --dry-run they run once, and a check's command is not run. The error has the cause and the
/// fix.
[[nodiscard]] Result<void> check_new_target(const plan::TargetSwitch& change, const LocalNode& node,
                                            const CommandOptions& command);

/// Runs plan::checks_for_prediction() once for `change.after`. The balancers find this machine's
/// address through `change.before`, which can be any application that they route to it.
[[nodiscard]] Result<void> check_planned_target(const plan::TargetSwitch& change,
                                                const LocalNode& node,
                                                const CommandOptions& command);

/// Sends plan::target_request(). Fails if the target responds badly, or has stopped responding. A
/// target that this command cannot connect to stays untested.
[[nodiscard]] Result<plan::TargetState> test_target(const service::Application& application,
                                                    const LocalNode& node);

/// Rejects a target such as `web:80` if the image runs in the host's network, where the names of
/// containers never resolve.
[[nodiscard]] Result<void> check_not_container_name(const std::string& host, std::uint16_t port,
                                                    const std::string& domain);

}  // namespace scrimp::app
