#include "app/setup/plan_review.h"

#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "app/setup/listener.h"
#include "base/sorted.h"
#include "plan/sites/dropped_guards.h"
#include "runtime/loop/timer.h"
#include "service/sites/changed_applications.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Pages are large, and do not decide who can reach a site.
void remove_pages(service::Application& application) {
    service::Options options = *application.options;
    options.error_page.clear();
    options.maintenance_page.clear();
    application.options = service::SharedOptions(std::move(options));
}

plan::Proposal proposal_for(std::span<const SiteChange> changes,
                            const std::vector<plan::LocalApplication>& all) {
    std::set<std::string> names;
    std::vector<service::Application> proposed;
    for (const SiteChange& change : changes) {
        const auto add_missing = [&names](const auto& applications, const auto& others) {
            for (const service::Application& each : applications) {
                if (std::ranges::count(others, each) == 0) names.insert(each.name.folded());
            }
        };
        add_missing(change.before, change.after);
        add_missing(change.after, change.before);
        // An earlier command may have written this file, and failed before it was served.
        if (change.after.size() == 1) names.insert(change.after.front().name.folded());
        std::ranges::copy(change.after, std::back_inserter(proposed));
    }
    for (const plan::LocalApplication& each : all) {
        const auto replaces_it = [&each](const SiteChange& change) {
            return change.file.path() == each.path;
        };
        if (names.contains(each.application.name.folded()) &&
            std::ranges::none_of(changes, replaces_it))
            proposed.push_back(each.application);
    }
    std::erase_if(proposed,
                  [&names](const auto& each) { return !names.contains(each.name.folded()); });
    return {.names = {names.begin(), names.end()},
            .applications = service::with_paths_apart(std::move(proposed))};
}

/// A long history could exceed the size of a request, and the balancers already have it.
plan::Proposal without_known_history(plan::Proposal proposal, const service::SiteMemory& known) {
    for (service::OptionChange& change : proposal.changes) {
        const service::OptionInForce* const current = known.find(change.option());
        if (current == nullptr) continue;
        for (const auto list :
             {&service::OptionHistory::replaced, &service::OptionHistory::revoked}) {
            std::erase_if(change.history.*list, [&](const service::PastDigest& each) {
                return std::ranges::count(current->change.history.*list, each) > 0;
            });
        }
    }
    return proposal;
}

/// Why no balancer has evaluated the proposal, or their evaluations.
Result<plan::Evaluations> ask_for_evaluations(const plan::Proposal& proposal,
                                              const LocalNode& node) {
    if (!node.is_running()) return fail("this machine's node is not running");
    auto evaluations =
        node.client.post<plan::Evaluations>("/v1/evaluate", json_text(struct_json(proposal)));
    if (evaluations && evaluations->balancers.empty()) return fail("no balancer is connected");
    return evaluations;
}

/// Only a balancer knows whether another machine's wildcard or shorter path takes over a site.
void add_unchecked_removals(std::span<const SiteChange> changes, const MachineState& machine,
                            ReviewedPlan& reviewed) {
    const auto has_checked = [](const plan::Evaluation& each) {
        return !each.balancer.empty() && each.unchecked.empty();
    };
    if (std::ranges::any_of(reviewed.evaluations.balancers, has_checked)) return;
    std::vector<service::Application> before;
    std::vector<service::Application> after;
    for (const SiteChange& change : changes) {
        std::ranges::copy(change.before, std::back_inserter(before));
        std::ranges::copy(change.after, std::back_inserter(after));
    }
    for (const plan::LocalApplication& each : machine.facts.applications) {
        if (std::ranges::count(before, each.application) == 0) after.push_back(each.application);
    }
    const std::vector<std::string> removed = plan::removed_guarded_sites(
        service::effective_applications(std::move(before), machine.facts.changes), after);
    if (removed.empty()) return;
    reviewed.review.openings.push_back(
        "no balancer could check whether a site with fewer guards would receive the requests for " +
        shortened_list(removed));
}

}  // namespace

ReviewedPlan evaluate_proposal(plan::Proposal proposal, std::span<const service::Application> after,
                               const MachineState& machine, const LocalNode& node,
                               const ReviewedSite& site) {
    std::vector<service::Application> own;
    std::ranges::transform(machine.facts.applications, std::back_inserter(own),
                           &plan::LocalApplication::application);
    proposal.real_folders = real_folders(own);
    proposal.real_folders.merge(real_folders(after));
    if (machine.recorded) {
        service::ChangeRecorder recorder(printable(machine.facts.node_name), "planned",
                                         *machine.recorded);
        const std::set<std::string> names(proposal.names.begin(), proposal.names.end());
        std::vector<service::Application> files(after.begin(), after.end());
        std::ranges::copy_if(own, std::back_inserter(files), [&](const service::Application& each) {
            return !names.contains(each.name.folded()) && std::ranges::count(after, each) == 0;
        });
        recorder.begin_command(site.command);
        proposal.changes = recorder.record(runtime::unix_seconds(), files, machine.facts.changes);
    }
    proposal.outdated =
        plan::outdated_caches(service::with_paths_apart(own), proposal.applications);
    if (!site.compares_pages) {
        std::ranges::for_each(proposal.applications, remove_pages);
        std::ranges::for_each(proposal.changes, remove_pages, &service::OptionChange::application);
    }
    const Result<plan::Evaluations> asked =
        ask_for_evaluations(without_known_history(proposal, machine.facts.changes), node);
    plan::Evaluations evaluations = asked.value_or(plan::Evaluations());
    const bool is_fully_checked = plan::is_fully_checked(evaluations);
    if (!is_fully_checked) {
        evaluations.balancers.push_back(
            plan::evaluate_locally(std::move(own), proposal, machine.facts.changes));
    }
    if (!asked) {
        evaluations.balancers.back().unchecked =
            "only this machine's files were compared, not other machines or the balancers' "
            "rules: " +
            asked.error().message;
    }
    service::OptionCommand command = site.command;
    for (const plan::Evaluation& each : evaluations.balancers)
        std::ranges::copy(each.replaced, std::back_inserter(command.replaced));
    sort_and_deduplicate(command.replaced);
    for (service::OptionChange& each : proposal.changes)
        service::add_replaced_values(each, command.replaced);
    return {std::move(evaluations),
            {},
            is_fully_checked,
            std::move(proposal.changes),
            std::move(command)};
}

ReviewedPlan review_changes(const plan::SitePlan& plan, std::span<const SiteChange> changes,
                            const MachineState& machine, const LocalNode& node,
                            const CommandOptions& command, const ReviewedSite& site) {
    plan::Proposal proposal = proposal_for(changes, machine.facts.applications);
    if (command.dry_run || site.listen_port == 0) proposal.domain = site.domain;
    if (command.dry_run) proposal.listen_port = site.listen_port;
    // The real command meets a rejection that already exists while it waits for the balancers.
    proposal.lists_all_rejections = proposal.listen_port != 0;
    std::vector<service::Application> after;
    for (const SiteChange& change : changes)
        std::ranges::copy(change.after, std::back_inserter(after));
    for (const plan::LocalApplication& each : machine.facts.applications) {
        const auto has_path = [&each](const SiteChange& change) {
            return change.file.path() == each.path;
        };
        if (std::ranges::binary_search(proposal.names, each.application.name.folded()) &&
            std::ranges::none_of(changes, has_path))
            after.push_back(each.application);
    }
    ReviewedPlan reviewed = evaluate_proposal(std::move(proposal), after, machine, node, site);
    const plan::Review& review = reviewed.review =
        plan::review_plan(plan.named, reviewed.evaluations);
    add_unchecked_removals(changes, machine, reviewed);
    for (const std::string& note : plan.notes) command.report("note", note);
    for (const std::string& line : review.access) command.report("access", line);
    if (review.access.empty() && command.dry_run) command.report("access", "does not change");
    if (!review.caches.empty()) command.report("cache", review.caches);
    for (const std::string& line : review.unchecked) command.report("unchecked", line);
    if (site.command.set.empty() && site.command.imposed.empty()) return reviewed;
    if (!machine.recorded && node.is_running()) {
        CommandOptions::warn(
            "this command changes only this machine's file, because the node cannot share the "
            "change (" +
            machine.recorded.error().message + "). If you have upgraded it, restart it");
    }
    return reviewed;
}

Result<void> confirm_changes(plan::SiteVerb verb, const plan::Review& review,
                             const std::vector<std::string>& dropped,
                             const CommandOptions& command) {
    const auto question = plan::decide(verb, review, dropped,
                                       {.force = command.force,
                                        .drop_guards = command.drop_guards,
                                        .has_terminal = isatty(STDIN_FILENO) == 1});
    if (!question && !command.print_only) return tl::unexpected(question.error());
    for (const auto* const lines : {&review.rejections, &review.bypasses})
        std::ranges::for_each(*lines, CommandOptions::warn);
    for (const std::string& line : review.lost_logins) {
        CommandOptions::warn(line +
                             ", and returns 503 until its forward-auth refers to an authentication "
                             "service that is served");
    }
    if (command.print_only && !command.drop_guards)
        std::ranges::for_each(review.openings, CommandOptions::warn);
    if (command.print_only || !*question) return {};
    const auto& [text, refusal] = **question;
    if (!command.dry_run) return is_confirmed(text) ? Result<void>() : fail(refusal);
    command.report("would ask", text);
    return {};
}

}  // namespace scrimp::app
