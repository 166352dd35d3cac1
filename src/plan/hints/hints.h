// Finds the command that a user meant, from a command line that is wrong.
//
// Hints come from two tables (foreign_commands.h, foreign_options.h), from the order of the
// arguments, and from typing errors. A hint is only text: the caller prints it and exits with 2.
// Suggested commands contain the user's own arguments, quoted for a shell, but no passwords.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "plan/hints/command_line.h"
#include "plan/hints/grammar.h"

namespace scrimp::plan {

/// For a command line that was rejected. `typed` does not include the program's name. Returns
/// nothing if there is nothing to add to the error.
[[nodiscard]] std::optional<Hint> hint_for_rejected(std::span<const std::string> typed,
                                                    const Grammar& grammar);

/// For a command line that the parser accepts. Returns a hint if the command must not run, because
/// it would fail or do something else than the user meant, as `set SITE redirect-to off` would.
[[nodiscard]] std::optional<Hint> hint_for_accepted(std::span<const std::string> typed,
                                                    const Grammar& grammar);

}  // namespace scrimp::plan
