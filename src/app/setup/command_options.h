// What the verbs of this module have in common: the flags --print, --dry-run, --force and
// --timeout, the lines that they print, and questions at a terminal.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"

namespace scrimp::app {

struct CommandOptions {
    bool print_only = false;  ///< Nothing is changed, and standard output has only the file.
    bool force = false;       ///< What a person has edited is replaced, too.
    Duration timeout = std::chrono::seconds{30};
    bool drop_guards = false;  ///< The command may drop guards that it does not name.
    bool dry_run = false;      ///< Nothing is changed, and the report shows what would be.
    /// A site switches to a new target without a check, and keeps it even if it does not work.
    bool skips_target_check = false;
    /// A change that is stored but does not work within the timeout is kept (app/setup/pending.h).
    bool allows_pending = false;
    /// `serve` records its options for the whole cluster, as `set` does.
    bool shares_options = false;

    [[nodiscard]] bool changes_nothing() const { return print_only || dry_run; }

    /// A line of the report: "address      10.0.0.5 (eth1)".
    void report(std::string_view topic, const std::string& text) const;
    /// Such a line on standard error, which a script that discards the report still shows.
    static void warn(const std::string& text);

    /// Calls `attempt` until it succeeds or the timeout has passed, and returns its last result.
    /// Each new reason is reported if it lasts.
    [[nodiscard]] Result<void> retry(const std::function<Result<void>()>& attempt) const;
};

/// `Pasted` is hidden too, and includes the further lines of a paste.
enum class Answer : std::uint8_t { Shown, Hidden, Pasted };

/// Nothing without a terminal.
[[nodiscard]] std::optional<std::string> ask_person(const std::string& question,
                                                    Answer kind = Answer::Shown);

/// Shows the statement and asks whether to go on. Returns false without a terminal.
[[nodiscard]] bool is_confirmed(const std::string& statement);

/// The exit status of a verb that has done its work but has reported a doubt.
inline constexpr int exit_unconfirmed = exit_degraded;

}  // namespace scrimp::app
