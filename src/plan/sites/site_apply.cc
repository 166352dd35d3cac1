#include "plan/sites/site_apply.h"

#include <initializer_list>
#include <utility>

#include <fmt/format.h>

namespace scrimp::plan {
namespace {

std::deque<RunStep> planned_steps(const ApplyPlan& plan) {
    using enum ApplyStep;
    std::deque<RunStep> steps;
    const auto add = [&steps](std::initializer_list<ApplyStep> more) {
        for (const ApplyStep step : more) steps.push_back({step});
    };
    const bool is_dry_run = plan.mode == ApplyMode::DryRun;
    if (plan.mode == ApplyMode::Print) {
        add({Confirm, Show});
    } else if (plan.verb == SiteVerb::Unserve && is_dry_run) {
        add({Confirm, Show, CheckNode, AwaitServed});
    } else if (plan.verb == SiteVerb::Unserve) {
        // This waits even if nothing is removed, because an earlier command may have failed here.
        add({Confirm});
        if (plan.records_changes) add({BeginRecording});
        add({Remove, CheckNode, Load, AwaitServed, CheckSideEffects});
    } else if (is_dry_run) {
        add({CheckFiles, CheckLogins, Confirm, Show, CheckNode, CheckSwitch, PredictLoad,
             AwaitServed});
        if (plan.probes_site) add({PredictSite});
        add({CheckOptions});
    } else {
        add({CheckFiles, CheckLogins, Confirm, CheckNode, CheckSwitch});
        if (plan.records_changes) add({BeginRecording});
        for (std::size_t file = 0; file < plan.files.size(); ++file) steps.push_back({Write, file});
        add({Load, AwaitServed});
        if (plan.probes_site) add({Probe});
        // The authentication service may not have been running before the change.
        add({CheckLogins, CheckSideEffects, Drain, CheckOptions});
    }
    if (plan.mode == ApplyMode::Apply && plan.records_changes) add({LeaveSites});
    return steps;
}

}  // namespace

SiteApply::SiteApply(ApplyPlan plan) : plan_(std::move(plan)), steps_(planned_steps(plan_)) {
    run_next();
}

void SiteApply::handle_result(Instant now, const StepResult& outcome) {
    if (outcome.is_unconfirmed && status_) status_ = exit_degraded;
    outcome.result ? handle_success(now) : handle_failure(outcome);
    run_next();
}

void SiteApply::handle_verdict(Instant now, SiteVerdict verdict) {
    using enum SiteVerdict::Kind;
    SCRIMP_ASSERT(running_ == ApplyStep::Probe);
    if (verdict.kind == Broken) return handle_result(now, {tl::unexpected(verdict.error)});
    if (verdict.kind != NotYet) {
        for (ReportLine& line : verdict.findings) actions_.add(std::move(line));
        closing_lines_ = std::move(verdict.next_steps);
        steps_.push_front({ApplyStep::AdviseOnPort});
        return handle_result(now, {.is_unconfirmed = verdict.kind == Unconfirmed});
    }
    if (const auto retry = retries_.after_failure(now, verdict.error.message)) {
        if (retry->reports_reason) actions_.add(ReportLine{"waiting", verdict.error.message});
        probe_at_ = now + retry->pause;
        return;
    }
    status_ = tl::unexpected(verdict.error);
    steps_.push_front({ApplyStep::DiagnoseTimeout});
    run_next();
}

void SiteApply::handle_deadline(Instant now) {
    if (now < probe_at_) return;
    probe_at_ = never;
    actions_.add(RunStep{ApplyStep::Probe});
}

void SiteApply::run_next() {
    if (steps_.empty()) return actions_.add(ExitCommand{status_});
    running_ = steps_.front().step;
    actions_.add(steps_.front());
    steps_.pop_front();
}

void SiteApply::handle_success(Instant now) {
    switch (running_) {
        case ApplyStep::Write:
            phase_ = Phase::Written;
            ++written_;
            return;
        case ApplyStep::AwaitServed:
            retries_ = RetrySchedule(now, plan_.timeout);
            return;
        case ApplyStep::RecheckServed:
            return leave_pending();
        case ApplyStep::AdviseOnPort:
            for (ReportLine& line : closing_lines_) actions_.add(std::move(line));
            return;
        case ApplyStep::CheckSideEffects:
            if (std::exchange(phase_, Phase::Checking) != Phase::Unserved) return;
            if (const auto reason = reason_to_keep())
                return actions_.add(ReportLine{"kept", *reason});
            return restore();
        default:
            return;
    }
}

void SiteApply::handle_failure(const StepResult& outcome) {
    using enum ApplyStep;
    if (running_ == LoadRestored) {
        return actions_.add(ReportLine{
            "note", "the restored files are not served yet: " + outcome.result.error().message});
    }
    if (running_ == Restore || running_ == UndoRecording) {
        // Only the planned order keeps every site guarded, so the earlier files must stay too.
        steps_ = {{LoadRestored}};
        status_ = fail(join_sentences(
            as_sentence(error().message),
            "The previous files could not be restored: " + outcome.result.error().message));
        return;
    }
    if (running_ == RecheckServed && outcome.is_delay) return leave_pending();
    status_ = tl::unexpected(outcome.result.error());
    if (running_ == DiagnoseTimeout && may_stay_pending())
        return steps_.push_front({RecheckServed});
    if (outcome.is_delay && may_stay_pending()) return leave_pending();
    const bool was_waiting = running_ == AwaitServed || running_ == Probe ||
                             running_ == DiagnoseTimeout || running_ == RecheckServed;
    if (plan_.mode == ApplyMode::Apply && running_ == CheckOptions) {
        // The previous target has already been drained.
        if (!plan_.needs_each_backend && !plan_.switches_target) return handle_unserved();
        status_ = fail(error().message + ". This machine keeps the change");
    }
    if (was_waiting && plan_.mode == ApplyMode::Apply) return handle_unserved();
    steps_.clear();
    if (phase_ != Phase::Checking) restore();
}

/// A change is kept only if it does not harm other sites, so that is checked first.
void SiteApply::handle_unserved() {
    phase_ = Phase::Unserved;
    steps_ = {{ApplyStep::CheckSideEffects}};
}

void SiteApply::leave_pending() {
    const bool is_saved = plan_.mode == ApplyMode::Apply;
    actions_.add(ReportLine{"pending", is_saved ? pending_text(error()) : error().message});
    status_ = exit_degraded;
    std::erase_if(steps_, [](const RunStep& each) {
        return each.step == ApplyStep::Probe || each.step == ApplyStep::PredictSite;
    });
}

void SiteApply::restore() {
    if (written_ == 0) return;
    if (plan_.records_changes) steps_.push_back({ApplyStep::UndoRecording});
    while (written_ > 0) steps_.push_back({ApplyStep::Restore, --written_});
    steps_.push_back({ApplyStep::LoadRestored});
}

/// A site keeps its previous target unless the new target is known to work.
bool SiteApply::may_stay_pending() const {
    return plan_.allows_pending && plan_.probes_site && !plan_.switches_target;
}

std::optional<std::string> SiteApply::reason_to_keep() const {
    if (plan_.verb == SiteVerb::Unserve)
        return "the removal, which takes effect once the error below is resolved";
    if (plan_.switches_target && plan_.skips_target_check)
        return "the new target, because you specified --force";
    for (const ApplyPlan::File& file : plan_.files) {
        if (!file.new_site.empty()) {
            return fmt::format(
                "{}, so the site starts once that is corrected; `scrimplb unserve {}` removes it",
                file.path, file.new_site);
        }
        if (file.adds_guards)
            return file.path + ", because restoring the previous version would allow more clients";
    }
    return std::nullopt;
}

}  // namespace scrimp::plan
