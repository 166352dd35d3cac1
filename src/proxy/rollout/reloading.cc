// Reloads the proxy, and asks for its generation until it serves the target. A failure has two
// cases:
//   - The proxy answers with another generation, or cannot be asked. It refused the text for a
//     reason that the check does not see, such as a port in use by another program. So new
//     applications are left out, those on new ports first. Without such applications the last good
//     text is restored.
//   - The proxy does not answer. It is probably down, and should find the checked target when it
//     starts. So the target stays. However, a proxy that rejects its first configuration does not
//     respond either, so applications on new ports are left out once after a start.
#include <algorithm>
#include <set>

#include "proxy/rollout/phase.h"

namespace scrimp::proxy::rollout {
namespace {

/// The pause between two questions is a tenth of the time since the reload, within these limits. So
/// the next rollout is hardly delayed, however long the proxy takes.
constexpr Duration confirm_pause_least = std::chrono::milliseconds{10};
constexpr Duration confirm_pause_longest = std::chrono::milliseconds{500};

/// A lost reload is repeated once. The wait is a second or, for a large configuration, twice the
/// time since the rollout began, which includes the check's reading of the same text.
constexpr Duration repeat_pause = std::chrono::seconds{1};

/// A reload parses the same text as the check, and then starts workers. On a slow machine it may
/// take this many times as long as the check before applications are blamed for it.
constexpr int reload_to_check_ratio = 4;

/// Appends the check's first warning, if there is one.
std::string with_warning(const std::string& text, const std::string& warning) {
    return warning.empty() ? text : text + "; the configuration check warned: " + warning;
}

Ended no_response(const Outcome& answer, const std::string& warning) {
    const std::string reason =
        "the proxy does not respond after its reload: " + answer.error().message;
    return {Verdict::ReloadFailed,
            with_warning(reason, warning),
            "",
            {.kind = FailureCause::Kind::Silent, .check_output = warning}};
}

NotLoaded failed_command(const std::string& output) {
    return {output, {FailureCause::Kind::ReloadCommand}};
}

/// The applications that may have kept the proxy from loading the attempt. An application that was
/// served before with other options is not among them: the last good text has it.
std::vector<Blame> suspects(const Context& context, const NotLoaded& failure) {
    const Source& served = context.served.source;
    const RenderOptions& options = context.config.options;
    std::set<std::uint16_t> ports = {options.http_port, options.https_port};
    std::set<std::string_view> names;
    for (const service::Route* route : served.routes) {
        ports.insert(route->application.listen_port);
        names.insert(route->application.name.text());
    }
    std::vector<Blame> on_new_ports;
    std::vector<Blame> others;
    for (const service::Route* route : context.attempt->source.added_since(served)) {
        if (!ports.contains(route->application.listen_port)) {
            on_new_ports.push_back({route, failure.reason, failure.cause});
        } else if (!names.contains(route->application.name.text())) {
            others.push_back({route, failure.reason, failure.cause});
        }
    }
    // After a start every application is new: only a new port points to a fault.
    return on_new_ports.empty() && served.table ? others : on_new_ports;
}

class Reloading final : public PhaseMachine {
  public:
    Reloading(Context& context, bool may_be_loaded)
        : PhaseMachine(context), may_be_loaded_(may_be_loaded) {}

    Next start(Instant now) override {
        if (may_be_loaded_ && context_.can_ask()) return perform(context_.ask());
        if (!context_.config.reload_command.empty()) return reload(now);
        context_.served.generation = attempt().generation;
        return Ended{Verdict::Activated};
    }
    Next handle_done(Instant now, const Outcome& outcome) override {
        return std::visit([&](auto& step) { return this->handle(step, now, outcome); }, step_);
    }
    Next handle_deadline(Instant /*now*/) override {
        std::get<Confirm>(step_).ask_at = never;
        return perform(context_.ask());
    }
    [[nodiscard]] Instant next_deadline() const override {
        const auto* const confirm = std::get_if<Confirm>(&step_);
        return confirm != nullptr ? confirm->ask_at : never;
    }
    [[nodiscard]] Phase phase() const override {
        return std::visit([](const auto& step) { return step.phase; }, step_);
    }

  private:
    /// The target was as rendered already. A kill may have come between its swap and its reload.
    struct AskBefore {
        static constexpr Phase phase = Phase::Checking;
    };
    struct Reload {
        static constexpr Phase phase = Phase::Reloading;
    };
    struct Confirm {
        static constexpr Phase phase = Phase::Confirming;
        Instant since;
        Instant repeat_at;
        Instant ask_at;  ///< Never while a question is in flight.
    };
    struct AskAfterFailure {
        static constexpr Phase phase = Phase::Restoring;
        std::string reason;  ///< Why the reload command failed.
    };

    Next reload(Instant now) {
        step_ = Reload{};
        return perform(context_.begin_reload(now));
    }
    bool is_loaded(const Outcome& answer) {
        return context_.drift.serves(answer, attempt().generation);
    }
    Next confirm(Instant now, Verdict verdict) {
        context_.handle_confirmed(now);
        return Confirmed{verdict};
    }

    Next handle(AskBefore /*step*/, Instant now, const Outcome& answer) {
        if (is_loaded(answer)) return confirm(now, Verdict::Unchanged);
        if (answer || context_.files.reloaded != attempt().fingerprint) return reload(now);
        // The reload command succeeded for this text. Another one would not make the proxy answer.
        return no_response(answer, "");
    }
    Next handle(Reload /*step*/, Instant now, const Outcome& outcome) {
        if (!outcome) {
            if (!context_.can_ask()) return failed_command(outcome.error().message);
            step_ = AskAfterFailure{outcome.error().message};
            return perform(context_.ask());
        }
        ++context_.served.reloads;
        context_.files.reloaded = context_.files.target;
        if (!context_.can_ask()) return confirm(now, Verdict::Activated);
        step_ = Confirm{.since = now,
                        .repeat_at = now + std::max(repeat_pause, 2 * (now - attempt().begun_at)),
                        .ask_at = never};
        return perform(context_.ask());
    }
    Next handle(Confirm& step, Instant now, const Outcome& answer) {
        SCRIMP_ASSERT(step.ask_at == never && "an outcome of an action that is not in flight");
        if (is_loaded(answer)) return confirm(now, Verdict::Activated);
        const bool may_be_lost = context_.generator.loses_reloads && answer.has_value();
        if (may_be_lost && now >= step.repeat_at && !std::exchange(has_repeated_, true)) {
            return reload(now);
        }
        const Instant until =
            step.since + std::max(context_.config.confirm_timeout,
                                  reload_to_check_ratio * attempt().check_duration);
        if (now >= until) return handle_timeout(answer);
        const Duration pause =
            std::clamp((now - step.since) / 10, confirm_pause_least, confirm_pause_longest);
        step.ask_at = std::min(now + pause, until);
        return Pending{};
    }
    Next handle(const AskAfterFailure& step, Instant now, const Outcome& answer) {
        if (!answer)
            return Ended{Verdict::ReloadFailed, step.reason, "", {FailureCause::Kind::Stopped}};
        return is_loaded(answer) ? confirm(now, Verdict::Activated) : failed_command(step.reason);
    }
    Next handle_timeout(const Outcome& answer) {
        const std::string& hint = context_.warnings.reload_hint;
        const bool may_be_rejected = answer || (!context_.served.source.table &&
                                                !std::exchange(context_.has_timed_out, true));
        if (!may_be_rejected) return no_response(answer, hint);
        NotLoaded failure{with_warning("the proxy did not load the new configuration", hint),
                          {.kind = FailureCause::Kind::NotLoaded, .check_output = hint}};
        context_.culprits.set_suspects(suspects(context_, failure));
        if (!context_.culprits.spare_some_of(attempt().source.routes.size())) {
            if (!answer) return no_response(answer, hint);
            return failure;
        }
        leave_out_culprits(context_);
        return Narrowed{};
    }

    bool may_be_loaded_;
    bool has_repeated_ = false;
    std::variant<AskBefore, Reload, Confirm, AskAfterFailure> step_;
};

}  // namespace

PhasePointer reloading(Context& context, bool may_be_loaded) {
    return std::make_unique<Reloading>(context, may_be_loaded);
}

}  // namespace scrimp::proxy::rollout
