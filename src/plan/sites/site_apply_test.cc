#include "plan/sites/site_apply.h"

#include <algorithm>
#include <map>

#include <gtest/gtest.h>

namespace scrimp::plan {
namespace {

using Step = ApplyStep;
using Kind = SiteVerdict::Kind;
using namespace std::chrono_literals;

/// Runs the machine on virtual time, with files that exist only as flags.
struct Rehearsal {
    ApplyPlan plan{.files = {{"twin.json"}, {"site.json"}}, .probes_site = true, .timeout = 5s};
    std::map<std::size_t, StepResult> at_position{};
    std::map<Step, StepResult> results{};
    std::deque<Kind> verdicts{Kind::Works};  ///< The last verdict repeats.

    std::vector<Step> steps{};
    std::vector<std::string_view> topics{};
    std::size_t changed_files = 0;
    Instant now{};

    Result<int> run() {
        SiteApply machine(plan);
        while (true) {
            const auto action = machine.poll_action();
            if (!action) {
                SCRIMP_ASSERT(machine.next_deadline() != never);
                machine.handle_deadline(now = machine.next_deadline());
            } else if (const auto* const line = std::get_if<ReportLine>(&*action)) {
                topics.push_back(line->topic);
            } else if (const auto* const step = std::get_if<RunStep>(&*action)) {
                respond(machine, *step);
            } else {
                return std::get<ExitCommand>(*action).status;
            }
        }
    }

    void respond(SiteApply& machine, const RunStep& action) {
        StepResult outcome =
            at_position.contains(steps.size()) ? at_position[steps.size()] : results[action.step];
        steps.push_back(action.step);
        if (action.step == Step::Probe) {
            const Kind kind = outcome.result ? verdicts.front() : Kind::Broken;
            if (verdicts.size() > 1) verdicts.pop_front();
            return machine.handle_verdict(now, {kind, {"broken"}, {{"site", ""}}, {{"next", ""}}});
        }
        if (action.step == Step::DiagnoseTimeout) outcome = {tl::unexpected(machine.error())};
        // The plan keeps all guards only in states where the changed files are the first ones.
        if (outcome.result && action.step == Step::Write) {
            EXPECT_EQ(action.file, changed_files++);
        } else if (outcome.result && action.step == Step::Restore) {
            EXPECT_EQ(action.file, --changed_files);
        }
        machine.handle_result(now, outcome);
    }

    [[nodiscard]] bool reported(std::string_view topic) const {
        return std::ranges::count(topics, topic) == 1;
    }
};

StepResult failure(bool is_delay = false) {
    return {fail("broken"), is_delay};
}

TEST(SiteApply, fails_at_each_step_and_keeps_or_restores_all_files) {
    enum class Files : std::uint8_t { Old, KeptIfWanted, New };
    const std::vector<std::pair<Step, Files>> table = {{Step::CheckFiles, Files::Old},
                                                       {Step::CheckLogins, Files::Old},
                                                       {Step::Confirm, Files::Old},
                                                       {Step::CheckNode, Files::Old},
                                                       {Step::CheckSwitch, Files::Old},
                                                       {Step::Write, Files::Old},
                                                       {Step::Write, Files::Old},
                                                       {Step::Load, Files::Old},
                                                       {Step::AwaitServed, Files::KeptIfWanted},
                                                       {Step::Probe, Files::KeptIfWanted},
                                                       {Step::AdviseOnPort, Files::Old},
                                                       {Step::CheckLogins, Files::Old},
                                                       {Step::CheckSideEffects, Files::Old},
                                                       {Step::Drain, Files::New},
                                                       {Step::CheckOptions, Files::New}};
    Rehearsal healthy;
    EXPECT_EQ(healthy.run().value(), 0);
    EXPECT_EQ(healthy.topics, (std::vector<std::string_view>{"site", "next"}));
    ASSERT_EQ(healthy.steps.size(), table.size());
    for (const std::string_view change :
         {"option", "switch", "guard", "new site", "forced switch"}) {
        for (std::size_t position = 0; position < table.size(); ++position) {
            SCOPED_TRACE(std::string(change) + " fails at " + std::to_string(position));
            Rehearsal command{.at_position = {{position, failure()}}};
            command.plan.files[1] = {"site.json", change == "guard",
                                     change == "new site" ? "a.x" : ""};
            command.plan.switches_target = change.ends_with("switch");
            command.plan.skips_target_check = change == "forced switch";
            const Result<int> status = command.run();
            ASSERT_FALSE(status);
            const auto [step, files] = table[position];
            EXPECT_EQ(status.error().message, step == Step::CheckOptions
                                                  ? "broken. This machine keeps the change"
                                                  : "broken");
            const bool is_kept =
                files == Files::KeptIfWanted && change != "option" && change != "switch";
            EXPECT_EQ(command.steps[position], step);
            EXPECT_EQ(command.changed_files, is_kept || files == Files::New ? 2U : 0U);
            EXPECT_EQ(command.reported("kept"), is_kept);
            EXPECT_EQ(command.steps.back() == Step::LoadRestored,
                      std::ranges::count(command.steps, Step::Restore) > 0);
        }
    }
}

TEST(SiteApply, a_preview_or_a_removal_fails_at_each_step_and_writes_no_file) {
    for (const auto& [verb, mode] : {std::pair(SiteVerb::Set, ApplyMode::DryRun),
                                     {SiteVerb::Set, ApplyMode::Print},
                                     {SiteVerb::Unserve, ApplyMode::DryRun},
                                     {SiteVerb::Unserve, ApplyMode::Apply}}) {
        Rehearsal healthy;
        healthy.plan.verb = verb;
        healthy.plan.mode = mode;
        EXPECT_EQ(healthy.run().value(), 0);
        EXPECT_EQ(healthy.changed_files, 0U);
        for (const Step step : {Step::Remove, Step::Load})
            EXPECT_EQ(std::ranges::count(healthy.steps, step), mode == ApplyMode::Apply ? 1 : 0);
        for (const Step step : healthy.steps) {
            Rehearsal command{.plan = healthy.plan, .results = {{step, failure()}}};
            EXPECT_FALSE(command.run());
            EXPECT_EQ(command.reported("kept"),
                      mode == ApplyMode::Apply && step == Step::AwaitServed);
        }
    }
}

TEST(SiteApply, stops_restoring_at_a_file_that_cannot_be_restored) {
    Rehearsal command{.results = {{Step::Load, failure()}, {Step::Restore, {fail("disk full")}}}};
    EXPECT_EQ(command.run().error().message,
              "broken. The previous files could not be restored: disk full");
    EXPECT_EQ(std::ranges::count(command.steps, Step::Restore), 1);
}

TEST(SiteApply, does_not_keep_a_change_that_closes_another_site) {
    Rehearsal command{
        .results = {{Step::AwaitServed, failure()}, {Step::CheckSideEffects, failure()}}};
    command.plan.files[0].adds_guards = true;
    EXPECT_FALSE(command.run());
    EXPECT_EQ(command.changed_files, 0U);
}

TEST(SiteApply, restores_an_overruled_change_unless_it_adds_a_guard) {
    for (const bool adds_guards : {false, true}) {
        Rehearsal command{.results = {{Step::CheckOptions, failure()}}};
        command.plan.needs_each_backend = false;
        command.plan.files[0].adds_guards = adds_guards;
        EXPECT_FALSE(command.run());
        EXPECT_EQ(command.changed_files, adds_guards ? 2U : 0U);
    }
}

TEST(SiteApply, probes_until_the_site_works_or_the_timeout_passes) {
    Rehearsal starting{.verdicts = {Kind::NotYet, Kind::NotYet, Kind::Unconfirmed}};
    EXPECT_EQ(starting.run().value(), exit_degraded);
    EXPECT_FALSE(starting.reported("waiting"));
    Rehearsal down{.verdicts = {Kind::NotYet}};
    EXPECT_FALSE(down.run());
    EXPECT_EQ(down.now, Instant() + 5s);
    EXPECT_TRUE(down.reported("waiting"));
    EXPECT_EQ(down.changed_files, 0U);
}

TEST(SiteApply, only_a_delay_without_a_switch_may_stay_pending) {
    for (const Step step : {Step::AwaitServed, Step::RecheckServed}) {
        for (const auto& [is_delay, switches] :
             {std::pair(true, false), {true, true}, {false, false}}) {
            Rehearsal command{.results = {{step, failure(is_delay)}}, .verdicts = {Kind::NotYet}};
            command.plan.allows_pending = true;
            command.plan.switches_target = switches;
            const bool is_pending = is_delay && !switches;
            EXPECT_EQ(command.run().value_or(1), is_pending ? exit_degraded : 1);
            EXPECT_EQ(command.reported("pending"), is_pending);
            EXPECT_EQ(command.changed_files, is_pending ? 2U : 0U);
        }
    }
}

TEST(SiteApply, restores_no_file_that_the_node_would_record_as_a_new_change) {
    for (const bool can_undo : {true, false}) {
        Rehearsal command{
            .results = {{Step::AwaitServed, failure()}, {Step::LoadRestored, failure()}}};
        if (!can_undo) command.results[Step::UndoRecording] = failure();
        command.plan.records_changes = true;
        EXPECT_FALSE(command.run());
        EXPECT_EQ(command.changed_files, can_undo ? 0U : 2U);
        EXPECT_LT(std::ranges::find(command.steps, Step::BeginRecording),
                  std::ranges::find(command.steps, Step::Write));
        EXPECT_TRUE(command.reported("note")) << "the error of the last reload";
    }
}

}  // namespace
}  // namespace scrimp::plan
