// Corrects the key, the value and the order of the arguments of `set` and `unset`.
#pragma once

#include <optional>
#include <string>

#include "plan/hints/command_line.h"
#include "plan/hints/grammar.h"

namespace scrimp::plan {

/// `verb` is "set" or "unset", and `arguments` is the rest of the command line. Returns a hint only
/// if the command would fail, or would store a word such as "off" as the value of an option.
[[nodiscard]] std::optional<Hint> hint_for_set(const std::string& verb, CommandLine arguments,
                                               const Grammar& grammar);

}  // namespace scrimp::plan
