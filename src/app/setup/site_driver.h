// Runs the steps that plan::SiteApply chooses for `serve`, `set`, `unset` and `unserve`.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "admin/views/site_report.h"
#include "app/setup/plan_review.h"
#include "service/queries/deliveries.h"

namespace scrimp::app {

/// The steps in which `unserve` differs from the commands that write files.
struct RemovalSteps {
    std::string site{};
    bool removes_any = false;
    std::set<std::string> drained{};  ///< The names of the applications that go away.
    std::function<Result<void>()> check{};
    std::function<void()> show{};
    std::function<Result<void>()> remove{};
};

struct SiteCommand {
    plan::SiteVerb verb;
    const ReviewedPlan& reviewed;
    MachineState& machine;  ///< Its lock is released before an old target is drained.
    std::string domain;
    service::DeliveryScope scope;  ///< The applications whose rejection fails the command.
    std::span<const SiteChange> changes{};
    /// The application that the command names, within `changes`. It is null for `unserve`.
    const service::Application* application = nullptr;
    bool probes_site = false;
    /// Checks the balancers' reports after the change. A dry run passes their predictions.
    std::function<Result<void>(const std::vector<admin::SiteReport>&)> check_options{};
    RemovalSteps removal{};
    std::vector<std::string> dropped{};  ///< The guards that `serve` removes.
};

/// Returns the exit status.
[[nodiscard]] Result<int> apply_site_command(const SiteCommand& site, const LocalNode& node,
                                             const CommandOptions& command);

}  // namespace scrimp::app
