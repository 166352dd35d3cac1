// Decides which cluster the machine belongs to: its gossip keys, its seeds and the shared settings.
#pragma once

#include <cstdint>

#include "base/result.h"
#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

/// What to do if neither the command line nor the environment contains an invitation.
enum class SetupInvitationNeed : std::uint8_t {
    None,
    Optional,  ///< The machine has joined before, and a script may pipe in an invitation again.
    Required,  ///< Read standard input, or prompt.
};

[[nodiscard]] SetupInvitationNeed invitation_need(const SetupOptions& options,
                                                  const SetupFacts& facts);

/// True if the invitation must be redeemed at a balancer.
[[nodiscard]] bool needs_grant(const SetupOptions& options, const SetupFacts& facts);

[[nodiscard]] Result<void> plan_cluster(const SetupOptions& options, const SetupFacts& facts,
                                        SetupPlan& plan);

}  // namespace scrimp::plan
