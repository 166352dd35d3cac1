// Has the balancers evaluate a plan before anything is written, shows the result, and asks for
// confirmation where that is needed.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/setup/local_node.h"
#include "app/setup/machine_facts.h"
#include "app/setup/site_change.h"
#include "plan/sites/review.h"

namespace scrimp::app {

struct ReviewedPlan {
    plan::Evaluations evaluations;
    plan::Review review;
    bool is_fully_checked;                         ///< By every balancer.
    std::vector<service::OptionChange> changes{};  ///< The node is expected to record these.
    service::OptionCommand command{};              ///< The node needs this to record them.
};

/// The site that the evaluations should describe in more detail. See plan::Proposal.
struct ReviewedSite {
    std::string domain{};
    std::uint16_t listen_port = 0;  ///< Only a dry run uses the port.
    bool compares_pages = false;    ///< The command sets or unsets an error or maintenance page.
    service::OptionCommand command{};
};

/// Adds the option changes that the node would record for the applications `after`, which must
/// include all with the proposal's names, and asks the balancers. If they cannot evaluate
/// everything, this machine's files are compared too.
[[nodiscard]] ReviewedPlan evaluate_proposal(plan::Proposal proposal,
                                             std::span<const service::Application> after,
                                             const MachineState& machine, const LocalNode& node,
                                             const ReviewedSite& site = {});

/// Prints the plan's notes, who can reach what before and after, and what could not be checked.
[[nodiscard]] ReviewedPlan review_changes(const plan::SitePlan& plan,
                                          std::span<const SiteChange> changes,
                                          const MachineState& machine, const LocalNode& node,
                                          const CommandOptions& command, const ReviewedSite& site);

/// Fails if the command must not go on, or if the user declines. Otherwise it prints the review's
/// warnings. `dropped` lists the guards that `serve` removes from the site's file. --print never
/// fails here, because its output may be meant for another machine. A dry run reports the question
/// instead of asking it.
[[nodiscard]] Result<void> confirm_changes(plan::SiteVerb verb, const plan::Review& review,
                                           const std::vector<std::string>& dropped,
                                           const CommandOptions& command);

}  // namespace scrimp::app
