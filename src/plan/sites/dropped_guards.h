// Compares the guards in this machine's files before and after a change.
#pragma once

#include <string>
#include <vector>

#include "service/application/application.h"

namespace scrimp::plan {

/// "basic-auth of vault.example" for each guard that a site has in `before` and lacks in `after`.
[[nodiscard]] std::vector<std::string> dropped_guards(
    const std::vector<service::Application>& before,
    const std::vector<service::Application>& after);

/// "the ban on 192.0.2.1/32 at vault.example" for each network that `after` no longer denies at a
/// site that still has other bans.
[[nodiscard]] std::vector<std::string> lifted_bans(const std::vector<service::Application>& before,
                                                   const std::vector<service::Application>& after);

/// Returns the guarded HTTP sites of `before` whose requests no application in `after` receives.
[[nodiscard]] std::vector<std::string> removed_guarded_sites(
    const std::vector<service::Application>& before,
    const std::vector<service::Application>& after);

/// Whether `before` admits clients that `after` shuts out. A failed command keeps such a change.
/// Undoing it would also end the rule of that key that the balancers keep for another backend.
[[nodiscard]] bool adds_guards(const std::vector<service::Application>& before,
                               const std::vector<service::Application>& after);

/// Returns true if `after` rejects any client that `before` allows, even if it also allows others.
/// An example is a new password.
[[nodiscard]] bool revokes_access(const std::vector<service::Application>& before,
                                  const std::vector<service::Application>& after);

}  // namespace scrimp::plan
