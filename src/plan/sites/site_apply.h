// Applies the plan of `serve`, `set`, `unset` or `unserve`, as a Machine. It decides the order of
// the steps, how long to wait, whether to restore the files, and the exit status. The driver,
// app/setup/site_driver.h, runs one step at a time and passes the result back.
//
// After a failure, the files are restored in reverse order. If they are valid but not served, four
// kinds of change are kept instead: a new guard, a forced switch, a new site and a removal.
//
// A dry run has the same steps as far as they change nothing, and fails for the same reasons.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/machine.h"
#include "plan/sites/review.h"
#include "plan/sites/site_verdict.h"
#include "plan/sites/waiting.h"

namespace scrimp::plan {

enum class ApplyMode : std::uint8_t { Apply, DryRun, Print };

struct ApplyPlan {
    struct File {
        std::string path;
        bool adds_guards = false;
        std::string new_site{};  ///< If the command creates the file, this is the site in it.
    };

    SiteVerb verb = SiteVerb::Set;
    ApplyMode mode = ApplyMode::Apply;
    std::vector<File> files{};
    bool probes_site = false;  ///< The site itself must work, and not only be configured.
    bool switches_target = false;
    bool skips_target_check = false;
    bool allows_pending = false;
    Duration timeout{};
    bool records_changes = false;  ///< The command may change options for the whole cluster.
    /// The change may apply only once each backend has it, so it stays if it is overruled.
    bool needs_each_backend = true;
};

enum class ApplyStep : std::uint8_t {
    CheckFiles,
    CheckLogins,  ///< Checks that no authentication service allows anonymous requests.
    Confirm,
    Show,
    CheckNode,
    CheckSwitch,     ///< Checks the new target of an existing site.
    PredictLoad,     ///< In a dry run, checks what would make the write or the rollout fail.
    PredictSite,     ///< In a dry run, checks the application directly instead of through a proxy.
    BeginRecording,  ///< Tells the node which values to record for the whole cluster.
    Write,
    Remove,
    Load,
    AwaitServed,
    Probe,            ///< The driver responds with handle_verdict().
    DiagnoseTimeout,  ///< Fails with error() and any advice on the firewall.
    RecheckServed,    ///< Asks once more, in case a new balancer has rejected the site.
    AdviseOnPort,
    CheckSideEffects,  ///< Checks that no other site has lost its authentication service.
    Drain,
    CheckOptions,  ///< Checks that the balancers apply the options as they were typed.
    LeaveSites,    ///< Clears the changes of sites that have ended, so that `serve` starts afresh.
    UndoRecording,
    Restore,
    LoadRestored,
};

struct RunStep {
    ApplyStep step;
    std::size_t file = 0;  ///< For Write and Restore, the position in ApplyPlan::files.
};

struct StepResult {
    Result<void> result{};
    bool is_delay = false;        ///< The step has failed only because a wait timed out.
    bool is_unconfirmed = false;  ///< The step has succeeded, but could not confirm everything.
};

/// The last action.
struct ExitCommand {
    Result<int> status;
};

class SiteApply {
  public:
    using Action = std::variant<RunStep, ReportLine, ExitCommand>;

    explicit SiteApply(ApplyPlan plan);

    /// Takes the result of the latest RunStep.
    void handle_result(Instant now, const StepResult& outcome);
    void handle_verdict(Instant now, SiteVerdict verdict);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<Action> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const { return probe_at_; }

    /// Returns the failure that the command will report. There must be one.
    [[nodiscard]] const Error& error() const { return status_.error(); }

  private:
    enum class Phase : std::uint8_t {
        Checking,  ///< Nothing was written, or the files stay as they are.
        Written,   ///< A failure restores the files.
        Unserved,  ///< The files are valid, but the wait has failed.
    };

    void run_next();
    void handle_success(Instant now);
    void handle_failure(const StepResult& outcome);
    void handle_unserved();
    void leave_pending();
    void restore();
    [[nodiscard]] bool may_stay_pending() const;
    [[nodiscard]] std::optional<std::string> reason_to_keep() const;

    ApplyPlan plan_;
    std::deque<RunStep> steps_;
    ApplyStep running_ = ApplyStep::Confirm;
    Phase phase_ = Phase::Checking;
    std::size_t written_ = 0;
    RetrySchedule retries_{Instant(), Duration()};
    Instant probe_at_ = never;
    std::vector<ReportLine> closing_lines_;
    Result<int> status_ = 0;
    ActionQueue<Action> actions_;
};
static_assert(Machine<SiteApply>);

}  // namespace scrimp::plan
