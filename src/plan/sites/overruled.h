// Decides whether the balancers apply the options of a command as they were typed, and explains
// why not. The reports describe the served change or, in a dry run, the evaluated one.
#pragma once

#include <string>
#include <vector>

#include "admin/views/site_report.h"
#include "plan/sites/selection.h"
#include "service/routing/overruled.h"

namespace scrimp::plan {

/// A sentence with the cause and the fix.
[[nodiscard]] std::string overruled_text(const service::OverruledOption& option,
                                         const std::string& domain, const std::string& balancer);

/// Fails if `set` or `unset` has no effect on visitors. `application` includes the change, and
/// `machine` is the name of this machine.
[[nodiscard]] Result<void> check_set_options(const Selection& selection,
                                             const service::Application& application,
                                             const OptionValues& options,
                                             const std::vector<admin::SiteReport>& reports,
                                             const std::string& machine);

struct ServedOptions {
    std::vector<std::string> notes{};  ///< A sentence for each option that is overruled.
    bool is_guarded = false;           ///< The site has a guard from any machine.
    std::vector<std::string>
        warnings{};          ///< Superseded guards are listed here instead of in `notes`.
    bool is_weaker = false;  ///< The site is less protected than typed, or lacks a new password.
};

/// For `serve`, an overruled option is an error only if it is a guard and `drops_guards` is set.
[[nodiscard]] Result<ServedOptions> check_served_options(
    const service::Application& served, const std::string& domain, bool drops_guards,
    const std::vector<admin::SiteReport>& reports);

/// --add and --remove start from the list that this machine knows. Fails if a balancer applies
/// another one, because the files of the backends differ or the balancer has its own rule.
[[nodiscard]] Result<void> check_list_known(const Selection& selection, const std::string& key,
                                            const std::vector<admin::SiteReport>& reports);

}  // namespace scrimp::plan
