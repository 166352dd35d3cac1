#include "app/setup/set_option.h"

#include <algorithm>
#include <cstdio>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/config/keys.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/site_driver.h"
#include "plan/sites/option_listing.h"
#include "plan/sites/overruled.h"
#include "plan/sites/path_inheritance.h"
#include "plan/sites/proxy_ports.h"
#include "service/application/options_json.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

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

/// Lists the options for which a balancer applies its own value, or that of another backend's file.
std::string overruled_lines(const service::Site& site, const MachineState& machine,
                            const LocalNode& node) {
    if (!machine.recorded) {
        return "\nChanges from other machines are not shown: " + machine.recorded.error().message +
               "\n";
    }
    const plan::Selection selection = plan::select_site(site, machine.facts.applications).value();
    const auto reports = ask_balancers(node.client, selection.domain,
                                       selection.instances.front()->application.listen_port);
    if (!reports)
        return "\nThe balancers' own rules are not shown: " + reports.error().message + "\n";
    std::set<std::string> lines;
    for (const admin::SiteReport& report : *reports) {
        for (const service::OverruledOption& each : report.overruled) {
            if (each.changed.empty())
                lines.insert(plan::overruled_text(each, selection.domain, report.balancer));
        }
    }
    return lines.empty()
               ? ""
               : fmt::format("\nNot in force as shown:\n  {}\n", fmt::join(lines, "\n  "));
}

}  // namespace

Result<int> set_options(const plan::SetRequest& request, const LocalNode& node,
                        const CommandOptions& command) {
    Result<MachineState> machine = read_machine(node, request.site, request.target, command);
    if (!machine) return tl::unexpected(machine.error());
    const Result<plan::SetPlan> plan = plan::plan_set(request, machine->facts);
    if (!plan) return tl::unexpected(plan.error());
    const proxy::RenderOptions& web = node.config.load_balancer_config.render;
    if (const auto apart = plan::check_not_proxy(
            request.target, request.more_targets, machine->facts.network,
            {web.http_port, web.https_port}, plan->selection.instances[0]->application.listen_port);
        !apart)
        return tl::unexpected(apart.error());
    const auto changes = prepare_changes(*plan, *machine);
    if (!changes) return tl::unexpected(changes.error());
    const plan::Selection& selection = plan->selection;
    const std::string& domain = selection.domain;
    const service::Application& after = changes->front().after.at(selection.instances[0]->index);
    if (request.edit) {
        const auto reports = ask_balancers(node.client, domain, after.listen_port);
        const auto known =
            plan::check_list_known(selection, request.options.begin()->first,
                                   reports.value_or(std::vector<admin::SiteReport>()));
        if (!known) return tl::unexpected(known.error());
    }
    report_application(after, request, domain, command);
    const bool sets_page = std::ranges::any_of(service::file_keys(), [&](std::string_view key) {
        return request.options.contains(std::string(key));
    });
    if (!plan->labelled.empty() && !machine->recorded) {
        return fail("a container's site can only be changed through this machine's node: " +
                    machine->recorded.error().message);
    }
    const auto options = plan::set_command(*plan, machine->facts);
    if (!options) return tl::unexpected(options.error());
    const ReviewedPlan reviewed =
        review_changes(*plan, *changes, *machine, node, command,
                       {domain, after.listen_port, sets_page && command.dry_run, *options});
    const auto check_options = [&](const std::vector<admin::SiteReport>& reports) -> Result<void> {
        Result<void> applied = plan::check_set_options(selection, after, request.options, reports,
                                                       printable(machine->facts.node_name));
        if (command.dry_run || !applied) return applied;
        const std::vector<std::string> dropped =
            dropped_guards(*changes, machine->facts.changes, reviewed.changes);
        if (!dropped.empty()) command.report("dropped", shortened_list(dropped));
        return {};
    };
    return apply_site_command({.verb = plan::SiteVerb::Set,
                               .reviewed = reviewed,
                               .machine = *machine,
                               .domain = domain,
                               .scope = awaited_names(after, *changes),
                               .changes = *changes,
                               .application = &after,
                               .probes_site = request.affects_connection(),
                               .check_options = check_options},
                              node, command);
}

Result<int> print_options(const service::Site& site, const LocalNode& node,
                          CommandOptions command) {
    command.dry_run = true;  // Reading the files needs no permission to write them.
    return read_machine(node, site, std::nullopt, command)
        .and_then([&](const MachineState& machine) {
            return plan::list_options(site, machine.facts, application_keys())
                .map([&](const std::string& text) {
                    return text + overruled_lines(site, machine, node);
                });
        })
        .map([](const std::string& text) {
            std::fputs(text.c_str(), stdout);
            return 0;
        });
}

}  // namespace scrimp::app
