// Gathers the facts for the planner of `scrimplb setup`. This may prompt the user and redeem an
// invitation, but it changes nothing.
#pragma once

#include <string>

#include "app/config/config.h"
#include "app/setup/managed_file.h"
#include "app/setup/setup.h"
#include "base/result.h"
#include "plan/setup/checks.h"
#include "plan/setup/facts.h"

namespace scrimp::app {

struct GatheredSetupFacts {
    plan::SetupFacts facts{};
    std::string dns_token{};  ///< The new content of dns_token_path. Empty if that file is kept.
};

[[nodiscard]] Result<plan::SetupOptions> setup_options(const SetupArguments& arguments);

[[nodiscard]] Result<GatheredSetupFacts> gather_setup_facts(const SetupArguments& arguments,
                                                            const plan::SetupOptions& options,
                                                            const ManagedFile& file);

/// `config` is the parsed file of `plan`.
[[nodiscard]] plan::SetupCheckFacts gather_check_facts(const plan::SetupPlan& plan,
                                                       const Config& config);

}  // namespace scrimp::app
