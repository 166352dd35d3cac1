#include "app/setup/serve.h"

#include <unistd.h>

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "app/setup/balancer_queries.h"
#include "app/setup/login_check.h"
#include "app/setup/site_driver.h"
#include "app/setup/target_check.h"
#include "plan/sites/overruled.h"
#include "plan/sites/path_inheritance.h"
#include "plan/sites/proxy_ports.h"
#include "plan/sites/serve.h"
#include "plan/sites/served_values.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

plan::DomainFacts domain_facts(const std::string& domain, const admin::SiteReport& report) {
    plan::DomainFacts facts{domain, report.balancer, report.tls, report.foreign_file};
    for (const admin::SiteApplication& each : report.applications) {
        facts.applications.push_back(
            {each.name, service::parse_protocol(each.protocol).value_or(service::Protocol::Http),
             each.paths, each.machines, each.is_routed});
    }
    return facts;
}

Result<std::vector<plan::DomainFacts>> ask_about_domains(const plan::ServeRequest& request,
                                                         const LocalNode& node,
                                                         const CommandOptions& command) {
    std::vector<plan::DomainFacts> domains;
    if (command.changes_nothing() && !node.is_running()) return domains;
    for (const std::string& domain : request.site.domains) {
        const auto reports = ask_balancers(node.client, domain, request.listen_port);
        if (!reports) return tl::unexpected(reports.error());
        if (reports->empty()) break;
        for (const admin::SiteReport& report : *reports)
            domains.push_back(domain_facts(domain, report));
    }
    return domains;
}

/// Reports the options that the balancers do not apply as typed, and the guards that were dropped.
void report_differences(const plan::ServedOptions& served, const std::vector<std::string>& dropped,
                        const CommandOptions& command) {
    for (const std::string& note : served.notes) command.report("note", note);
    std::ranges::for_each(served.warnings, CommandOptions::warn);
    if (dropped.empty()) return;
    const std::string effect = served.is_guarded ? "" : ", so the site is now open to everybody";
    command.report("dropped", shortened_list(dropped) + effect);
}

/// --all-backends names the guards that only other backends have, so they need no confirmation.
std::vector<std::string> unconfirmed_guards(std::vector<std::string> dropped,
                                            std::span<const SiteChange> changes,
                                            const CommandOptions& command) {
    if (!command.shares_options) return dropped;
    const std::vector<std::string> own = dropped_guards(changes);
    std::erase_if(dropped, [&own](const auto& each) { return std::ranges::count(own, each) == 0; });
    return dropped;
}

void ask_about_revoked(std::span<const service::OverruledOption> revoked, const std::string& domain,
                       plan::Review& review) {
    for (const service::OverruledOption& each : revoked) {
        review.openings.push_back(
            fmt::format("{} of {}{} would allow visitors whom `scrimplb set` has locked out",
                        each.key, domain, each.path));
    }
}

}  // namespace

Result<int> serve(const plan::ServeRequest& request, const LocalNode& node,
                  const CommandOptions& command) {
    Result<MachineState> machine = read_machine(node, request.site, request.target, command);
    if (!machine) return tl::unexpected(machine.error());
    const proxy::RenderOptions& web = node.config.load_balancer_config.render;
    if (const auto apart =
            plan::check_not_proxy(request.target, request.more_targets, machine->facts.network,
                                  {web.http_port, web.https_port}, request.listen_port);
        !apart)
        return tl::unexpected(apart.error());
    const auto* const target =
        request.target ? std::get_if<plan::PortTarget>(&*request.target) : nullptr;
    if (target != nullptr && !command.force) {
        const auto is_usable =
            check_not_container_name(target->host, target->port, request.site.domains.front());
        if (!is_usable) return tl::unexpected(is_usable.error());
    }
    auto domains = ask_about_domains(request, node, command);
    if (!domains) return tl::unexpected(domains.error());
    // A person at a terminal is asked before a guard is dropped.
    const bool is_typed = isatty(STDIN_FILENO) == 1;
    const bool may_drop_guards = command.drop_guards || is_typed;
    const auto kept_guards = is_typed ? plan::KeptGuards::Links : plan::KeptGuards::All;
    Result<plan::ServePlan> plan = plan::plan_serve(
        request, {.machine = machine->facts,
                  .domains = *std::move(domains),
                  .rewrites = command.force || command.print_only || command.drop_guards,
                  .kept_guards = command.drop_guards ? plan::KeptGuards::None : kept_guards,
                  .is_for_all_backends = command.shares_options});
    if (!plan) return tl::unexpected(plan.error());
    if (!plan->new_sites.empty()) read_shared_options(node.client, *machine, plan->new_sites);
    if (command.shares_options && !machine->recorded && !command.print_only) {
        return fail("--all-backends needs this machine's node: " +
                    machine->recorded.error().message);
    }
    plan::FileEdit without_revoked = plan->edits.back();
    const std::vector<service::OverruledOption> revoked =
        plan::keep_revocations(without_revoked, machine->facts, may_drop_guards);
    const auto kept = is_typed ? std::vector<service::OverruledOption>() : revoked;
    if (!is_typed) plan->edits.back() = std::move(without_revoked);
    if (command.force) {
        accept_open_logins(plan->edits.back().contents, request.site.domains.front(), node.client,
                           command);
    }
    const auto changes = prepare_changes(*plan, *machine);
    if (!changes) return tl::unexpected(changes.error());
    const service::Application& served = changes->back().after.front();
    const std::string& domain = request.site.domains.front();
    command.report("application", plan->name);
    for (const std::string& note : plan::replaced_on_paths(served, domain))
        command.report("note", note);
    service::OptionCommand options =
        plan::serve_command(served, machine->facts.changes, kept, command.shares_options, is_typed);
    options.drops_guards = may_drop_guards;
    ReviewedPlan reviewed = review_changes(*plan, *changes, *machine, node, command,
                                           {domain, served.listen_port, false, options});
    if (is_typed) ask_about_revoked(revoked, domain, reviewed.review);
    const auto dropped = dropped_guards(*changes, machine->facts.changes, reviewed.changes);
    bool is_weaker = false;
    const auto check_options = [&](std::vector<admin::SiteReport> reports) {
        reports.insert(reports.begin(), {.overruled = kept});
        return plan::check_served_options(served, domain, command.drop_guards, reports)
            .map([&](const plan::ServedOptions& found) {
                is_weaker = found.is_weaker;
                if (command.dry_run)
                    return report_differences({.warnings = found.warnings}, {}, command);
                report_differences(found, dropped, command);
            });
    };
    return apply_site_command({.verb = plan::SiteVerb::Serve,
                               .reviewed = reviewed,
                               .machine = *machine,
                               .domain = domain,
                               .scope = service::scope_of(served.name.text()),
                               .changes = *changes,
                               .application = &served,
                               .probes_site = true,
                               .check_options = check_options,
                               .dropped = unconfirmed_guards(dropped, *changes, command)},
                              node, command)
        .map([&is_weaker](int status) { return is_weaker ? exit_degraded : status; });
}

}  // namespace scrimp::app
