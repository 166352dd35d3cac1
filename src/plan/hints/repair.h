// Corrects the flags and arguments of one of our commands.
//
// A flag without a known equivalent is never left out silently, since it may be meant as a guard.
// The hint then names the flag, and suggests no command.
#pragma once

#include "plan/hints/command_line.h"
#include "plan/hints/grammar.h"

namespace scrimp::plan {

struct Repair {
    Hint hint{};
    bool is_changed = false;  ///< False if the hint only repeats what was typed.
};

/// `arguments` is the command line without the words of `command`.
[[nodiscard]] Repair repair_command(const CommandSyntax& command, const CommandLine& arguments,
                                    const Grammar& grammar);

}  // namespace scrimp::plan
