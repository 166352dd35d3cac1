// Plans `scrimplb setup` from its flags and from facts, without I/O.
//
// Some facts cost a prompt or a request to another machine. The caller gathers each of them only if
// its function says so, in this order:
//
//   check_role() -> invitation_need() -> needs_grant() -> needs_tunnel_offer() ->
//   address_question()
//
// It then calls plan_setup(), parses the new file, and passes the result to check_setup().
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

/// Fails if the run would change the machine's role without --force.
[[nodiscard]] Result<void> check_role(const SetupOptions& options, const SetupFacts& facts);

/// The question for the user if the plan needs one of several private addresses.
[[nodiscard]] std::optional<std::string> address_question(const SetupOptions& options,
                                                          const SetupFacts& facts);

/// A repeated run changes only what its flags name.
[[nodiscard]] Result<SetupPlan> plan_setup(const SetupOptions& options, const SetupFacts& facts);

/// Returns replace_question() of name.h. Ask it after address_question().
[[nodiscard]] std::optional<std::string> name_question(const SetupOptions& options,
                                                       const SetupFacts& facts);

}  // namespace scrimp::plan
