#include "app/setup/set_option.h"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/setup/await_site.h"
#include "app/setup/site_transaction.h"
#include "plan/sites/option_listing.h"
#include "plan/sites/path_inheritance.h"
#include "service/routing/places.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

Result<void> check_not_overruled(const plan::Selection& selection,
                                 const service::Application& application,
                                 const plan::OptionValues& options,
                                 const std::vector<admin::SiteReport>& reports) {
    for (const auto& [option, sentence] : find_overruled(reports, selection.domain)) {
        const bool is_there = selection.is_inner
                                  ? option.path == selection.path
                                  : service::is_at(application, application.listen_port,
                                                   application.domains.front(), option.path);
        if (is_there && options.contains(option.key))
            return fail(sentence + ". This machine keeps the change");
    }
    return {};
}

/// A path without options of its own belongs to its site again, unless another machine guarded it.
Result<void> check_not_closed(const plan::Selection& selection,
                              const service::Application& application,
                              const std::vector<admin::SiteReport>& reports) {
    const auto is_its_own = [&selection](const service::Options& each) {
        return each.paths.front() == selection.path;
    };
    if (!selection.is_inner || std::ranges::any_of(*application.path_options, is_its_own))
        return {};
    for (const admin::SiteReport& report : reports) {
        if (std::ranges::count(report.closed, selection.path) == 0) continue;
        return fail(fmt::format(
            "{0}{1} returns 503, because another machine set access rules for it. Unset those "
            "options on that machine, or run `scrimplb release {0}{1}` on {2}",
            selection.domain, selection.path, report.balancer));
    }
    return {};
}

void report_application(const service::Application& application, const plan::SetRequest& request,
                        const std::string& domain, const CommandOptions& command) {
    std::vector<std::string> sites;
    for (const service::SiteKey& each : service::SiteKey::all_of(application))
        sites.push_back(each.text());
    command.report("application", application.name.text() + ", at " + shortened_list(sites));
    if (!request.options.contains(plan::file_key::path_options)) return;
    for (const std::string& note : plan::replaced_on_paths(application, domain))
        command.report("note", note);
}

/// The names of `selected`, and of its twins that change with it.
std::vector<std::string> awaited_names(const service::Application& selected,
                                       const std::vector<SiteChange>& changes) {
    std::vector<std::string> names{selected.name.text()};
    for (const SiteChange& change : changes) {
        for (const service::Application& each : change.after) {
            if (std::ranges::count(change.before, each) == 0 && each.name != selected.name)
                names.push_back(each.name.text());
        }
    }
    return names;
}

}  // namespace

Result<int> set_options(const plan::SetRequest& request, const LocalNode& node,
                        const CommandOptions& command) {
    Result<MachineState> machine = read_machine(node, request.site, request.target, command);
    if (!machine) return tl::unexpected(machine.error());
    const Result<plan::SetPlan> plan = plan::plan_set(request, machine->facts);
    if (!plan) return tl::unexpected(plan.error());
    const auto changes = prepare_changes(*plan, *machine);
    if (!changes) return tl::unexpected(changes.error());
    const plan::Selection& selection = plan->selection;
    const std::string& domain = selection.domain;
    const service::Application& after = changes->front().after.at(selection.instances[0]->index);
    report_application(after, request, domain, command);
    const ReviewedPlan reviewed = review_changes(*plan, *changes, *machine, node, command);
    const auto await = [&]() -> Result<int> {
        if (request.affects_connection()) return await_site(after, domain, node.client, command);
        return await_served(node.client, command, awaited_names(after, *changes)).map([] {
            return 0;
        });
    };
    Result<int> status = apply_transaction(
        {plan::SiteVerb::Set, *changes, reviewed, *machine, domain, await}, node, command);
    if (!status || command.changes_nothing()) return status;
    const auto reports = ask_balancers(node.client, domain, after.listen_port);
    if (!reports) return tl::unexpected(reports.error());
    return check_not_closed(selection, after, *reports)
        .and_then([&] { return check_not_overruled(selection, after, request.options, *reports); })
        .map([&] {
            const std::vector<std::string> dropped = dropped_guards(*changes);
            if (!dropped.empty()) command.report("dropped", shortened_list(dropped));
            return *status;
        });
}

Result<int> print_options(const service::Site& site, const LocalNode& node,
                          CommandOptions command) {
    command.dry_run = true;  // Reading the files needs no permission to write them.
    return read_machine(node, site, std::nullopt, command)
        .and_then([&site](const MachineState& machine) {
            return plan::list_options(site, machine.facts, application_keys());
        })
        .map([](const std::string& text) {
            std::fputs(text.c_str(), stdout);
            return 0;
        });
}

}  // namespace scrimp::app
