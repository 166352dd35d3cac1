// The phases of a rollout, and what they share. Each phase is a small machine in a file of its own,
// and lives only while it is the current one. It ends with a Next, and rollout.cc starts what
// follows. A phase that has not ended has one action in flight, or a deadline.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "proxy/generator/hold.h"
#include "proxy/rollout/culprits.h"
#include "proxy/rollout/drift.h"
#include "proxy/rollout/rollout.h"
#include "proxy/rollout/source.h"

namespace scrimp::proxy::rollout {

/// Limits on a command's output in a log line: alone, and beside another text.
inline constexpr std::size_t detail_bytes_max = 2000;
inline constexpr std::size_t reason_bytes_max = 400;

/// What the driver returns for an action: a command's output, an answer or a copy's fingerprint.
using Outcome = Result<std::string>;

/// One text on its way to the proxy.
struct Attempt {
    Instant begun_at;
    Source source{};
    std::string generation{};  ///< Empty until the text is rendered, like the next.
    std::string fingerprint{};
    Duration check_duration{};  ///< Zero if this attempt ran no check.

    [[nodiscard]] bool is_pin() const { return source.table == nullptr; }
};

/// Our files, each by the fingerprint of its text.
struct Files {
    std::string candidate_path;
    std::string last_good_path;
    std::optional<std::string> target{};     ///< Nothing: no file, or unknown.
    std::optional<std::string> last_good{};  ///< Nothing: not to be restored.
    std::optional<std::string> reloaded{};   ///< The target at the last successful reload command.
};

/// What the proxy runs, and how often that has changed.
struct Served {
    std::string generation;  ///< Empty: unknown.
    Source source;           ///< The last table that was rolled out successfully.
    bool is_pin = false;     ///< A pinned text was rolled out after `source`.
    std::uint64_t reloads = 0;
    std::uint64_t patches = 0;
};

/// The last warnings, so that none is logged twice in a row.
struct Warnings {
    std::string check;        ///< Without digits: line numbers differ from table to table.
    std::string reload_hint;  ///< The check's first line, which may explain a failed reload.
    std::string patch;
};

/// The latest table waits for old workers to exit.
struct WorkerWait {
    Instant since;
    Instant count_at;
};

/// What outlives a phase, and the actions that several phases take.
struct Context {
    const Generator& generator;
    RolloutConfig config;
    Files files;
    Debounce debounce;
    Served served{};
    Drift drift{};
    Culprits culprits{};
    Warnings warnings{};
    OldWorkers old_workers{};  ///< As last counted.
    std::optional<WorkerWait> worker_wait{};
    std::optional<Attempt> attempt{};  ///< Set during every phase but the drift check.
    bool has_timed_out = false;        ///< The proxy did not respond after its first reload.
    const TrafficCounts* traffic = nullptr;
    /// The generations of the last AnnounceReload, oldest first. Unknown at the start, because a
    /// former process may have left files.
    std::optional<std::vector<std::string>> announced{};
    ActionQueue<RolloutAction> actions{};

    [[nodiscard]] bool can_ask() const {
        return generator.serves_generation && config.options.http_port != 0 &&
               !config.reload_command.empty();
    }
    [[nodiscard]] AskGeneration ask() const { return {config.options.http_port}; }
    [[nodiscard]] SwapFile swap() const { return {files.candidate_path, config.target_path}; }
    [[nodiscard]] RunCommand check() const {
        return command(config.check_command, config.check_timeout);
    }
    /// Also stops the drift checks, and counts against the rate limit of reloads.
    [[nodiscard]] RunCommand begin_reload(Instant now) {
        drift.stop();
        debounce.handle_reload(now);
        const bool has_few = generator.counts_old_workers && config.old_generations_max != 0U &&
                             old_workers.generations < 2;
        debounce.set_cost(has_few ? RolloutCost::Low : RolloutCost::High);
        return command(config.reload_command, config.reload_timeout);
    }
    [[nodiscard]] RunCommand command(const Command& pattern, Duration timeout) const {
        return {fill_placeholders(pattern, files.candidate_path, config.target_path), timeout};
    }
    [[nodiscard]] std::vector<std::string> announced_except(const std::string& generation) const {
        std::vector<std::string> others = announced.value_or(std::vector<std::string>());
        std::erase(others, generation);
        return others;
    }
    void announce_reload(std::vector<std::string> generations) {
        if (config.options.hold_socket.empty() || announced == generations) return;
        announced = generations;
        actions.add(
            AnnounceReload{closing_folder_of(config.options.hold_socket), std::move(generations)});
    }
    /// Records the outcome of swap(). After a failure the file may be renamed or not.
    void handle_swapped(const Outcome& outcome, const std::optional<std::string>& fingerprint) {
        files.target = outcome ? fingerprint : std::nullopt;
        if (outcome) served.generation.clear();
    }
    /// Records that the proxy serves the attempt's text.
    void handle_confirmed(Instant now) {
        served.generation = attempt->generation;
        drift.handle_loaded(now, can_ask());
    }
};

/// The phase goes on.
struct Pending {};
/// The phase is over without a verdict. The next rollout begins when it is due.
struct Idle {};
/// The last good text is known now.
struct Adopted {};
/// The check's output has changed the RenderOptions.
struct RenderAgain {};
/// The check, or the generator, has refused the text.
struct Refused {
    std::string output;
    std::string reason;  ///< For the log: the output, and the line that it names.
    FailureCause cause{};
};
/// Some applications are left out now. The rest of the table is to be rolled out.
struct Narrowed {};
/// The target has the new text, and the proxy does not yet.
struct Installed {
    std::unique_ptr<Patch> patch;  ///< Null: the proxy needs a reload.
};
/// The proxy serves the target.
struct Confirmed {
    Verdict verdict;
};
/// The proxy runs, and has not loaded the target.
struct NotLoaded {
    std::string reason;
    FailureCause cause;
};
/// The proxy has lost the text that it had confirmed.
struct Drifted {};
/// The rollout is over. The fields are those of RolloutEnded.
struct Ended {
    Verdict verdict;
    std::string detail{};
    std::string refusal{};
    FailureCause cause{};  ///< Not needed with Verdict::WriteFailed.
};
using Next = std::variant<Pending, Idle, Adopted, RenderAgain, Refused, Narrowed, Installed,
                          Confirmed, NotLoaded, Drifted, Ended>;

class PhaseMachine {
  public:
    explicit PhaseMachine(Context& context) : context_(context) {}
    virtual ~PhaseMachine() = default;

    [[nodiscard]] virtual Next start(Instant now) = 0;
    [[nodiscard]] virtual Next handle_done(Instant now, const Outcome& outcome) = 0;
    [[nodiscard]] virtual Next handle_counted(Instant /*now*/, const OldWorkers& /*workers*/) {
        assertion_failed("a count of old workers that is not in flight", __FILE__, __LINE__);
    }
    /// Called only when next_deadline() has come.
    [[nodiscard]] virtual Next handle_deadline(Instant /*now*/) { return Pending{}; }
    [[nodiscard]] virtual Instant next_deadline() const { return never; }
    [[nodiscard]] virtual Phase phase() const = 0;
    /// Whether the attempt may be dropped when the action in flight is done.
    [[nodiscard]] virtual bool can_be_dropped() const { return false; }

  protected:
    [[nodiscard]] const Attempt& attempt() const { return *context_.attempt; }
    [[nodiscard]] Next perform(RolloutAction action) {
        context_.actions.add(std::move(action));
        return Pending{};
    }

    Context& context_;
};
using PhasePointer = std::unique_ptr<PhaseMachine>;

/// The file at last_good_path at the start, if it differs from the target.
struct FoundLastGood {
    std::optional<std::string> fingerprint{};  ///< Nothing: there was no such file.
    std::string generation{};                  ///< Empty: the proxy cannot be asked for it.
};

/// last_good.cc: before the first rollout, decides which text is the last good one.
[[nodiscard]] PhasePointer adopting(Context& context, FoundLastGood found);
/// checking.cc: writes, checks and swaps in `text`. `is_urgent`: old workers do not delay it.
[[nodiscard]] PhasePointer checking(Context& context, std::string text,
                                    std::unique_ptr<Patch> patch, bool is_urgent);
/// bisecting.cc: finds the applications that the check refuses.
[[nodiscard]] PhasePointer bisecting(Context& context, Refused refused);
/// patching.cc: changes the running proxy without a reload.
[[nodiscard]] PhasePointer patching(Context& context, std::unique_ptr<Patch> patch);
/// reloading.cc: reloads and confirms. `may_be_loaded`: the proxy is asked first.
[[nodiscard]] PhasePointer reloading(Context& context, bool may_be_loaded);
/// last_good.cc: copies the target to the last good text, then ends with `verdict`.
[[nodiscard]] PhasePointer saving(Context& context, Verdict verdict);
/// last_good.cc: puts the last good text back, then ends with `failure`.
[[nodiscard]] PhasePointer restoring(Context& context, NotLoaded failure);
/// drift_check.cc: between rollouts, checks that the proxy still serves our text.
[[nodiscard]] PhasePointer checking_drift(Context& context);

/// bisecting.cc: leaves out the applications that Culprits has blamed, and reports each.
void leave_out_culprits(Context& context);
/// quoted_line.cc: the check's `output`, and the line that it names in the candidate `text`.
/// The file will have changed before an operator reads the log.
[[nodiscard]] std::string with_quoted_line(const Context& context, const std::string& output,
                                           std::string_view text);
/// checking.cc: classifies the `output` of a check that rejected the candidate `text`.
[[nodiscard]] Refused refusal_of(const Context& context, const std::string& output,
                                 std::string_view text);

}  // namespace scrimp::proxy::rollout
