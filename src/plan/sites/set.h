// Plans `scrimplb set` and `scrimplb unset` for a site: some options change, and the rest is kept.
#pragma once

#include <map>
#include <optional>

#include "base/result.h"
#include "plan/input/target.h"
#include "plan/sites/facts.h"
#include "plan/sites/list_edit.h"
#include "plan/sites/selection.h"
#include "plan/sites/site_plan.h"
#include "service/input/site.h"
#include "service/sites/change_recorder.h"

namespace scrimp::plan {

struct SetRequest {
    service::Site site;
    std::optional<Target> target{};  ///< Set by the keys `port`, `folder` and `application-socket`.
    OptionValues options{};          ///< A null value removes the option.
    std::vector<Target> more_targets{};  ///< With `target`, they replace all of the site's targets.
    /// For --add and --remove. `options` then has only the list's key, and its value is ignored.
    std::optional<ListEdit> edit{};

    /// Whether the change can keep requests from reaching the application.
    [[nodiscard]] bool affects_connection() const;
};

struct SetPlan : SitePlan {
    /// An option that the command sets or removes. `path` is empty for the whole site.
    struct Assignment {
        const LocalApplication* instance;
        std::string path;
        std::string key;
    };
    std::vector<Assignment> assignments{};
    /// The changed entries of containers. Their file is kept, and only the changes are recorded.
    std::map<const LocalApplication*, ApplicationEntry> labelled{};
    Selection selection{};  ///< Its first instance is in the file of the first edit.
};

/// If the site was typed without a scheme or port, a new guard also applies to its twins
/// (selection.h). The plan points into `facts`.
[[nodiscard]] Result<SetPlan> plan_set(const SetRequest& request, const MachineFacts& facts);

/// Returns what the node records for the cluster when it carries out the plan.
[[nodiscard]] Result<service::OptionCommand> set_command(const SetPlan& plan,
                                                         const MachineFacts& facts);

}  // namespace scrimp::plan
