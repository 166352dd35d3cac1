#include "app/setup/serve.h"

#include <utility>

#include "app/setup/await_site.h"
#include "app/setup/site_switch.h"
#include "app/setup/site_transaction.h"
#include "plan/sites/path_inheritance.h"
#include "plan/sites/serve.h"
#include "service/application/access_control.h"
#include "service/routing/places.h"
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

bool define_same_applications(const plan::ApplicationFile& a, const plan::ApplicationFile& b) {
    const Result<ApplicationList> first = read_planned_file(a);
    const Result<ApplicationList> second = read_planned_file(b);
    return first && second && first->applications == second->applications &&
           first->checks == second->checks;
}

/// Reports the options that the balancers do not apply as typed, and the guards that were dropped.
Result<void> report_differences(const std::vector<std::string>& dropped,
                                const service::Application& served, const std::string& domain,
                                const NodeClient& node, const CommandOptions& command) {
    bool keeps_guard = service::has_guard(*served.options);
    const auto reports = ask_balancers(node, domain, served.listen_port);
    if (!reports) return tl::unexpected(reports.error());
    for (const auto& [option, sentence] : find_overruled(*reports, domain)) {
        const bool is_guard = service::is_access_key(option.key);
        const bool is_own =
            service::is_at(served, served.listen_port, served.domains.front(), option.path);
        if (is_guard && is_own && command.drop_guards) return fail(sentence);
        keeps_guard |= is_guard && is_own;
        command.report("note", sentence);
    }
    if (dropped.empty()) return {};
    const std::string effect = keeps_guard ? "" : ", so the site is now open to everybody";
    if (command.drop_guards) {
        command.report("dropped", shortened_list(dropped) + effect);
    } else {
        CommandOptions::warn("this machine has dropped " + shortened_list(dropped) + effect +
                             "; `scrimplb set` changes one option and keeps the rest");
    }
    return {};
}

}  // namespace

Result<int> serve(const plan::ServeRequest& request, const LocalNode& node,
                  const CommandOptions& command) {
    Result<MachineState> machine = read_machine(node, request.site, request.target, command);
    if (!machine) return tl::unexpected(machine.error());
    auto domains = ask_about_domains(request, node, command);
    if (!domains) return tl::unexpected(domains.error());
    Result<plan::ServePlan> plan = plan::plan_serve(
        request, {.machine = machine->facts,
                  .domains = *std::move(domains),
                  .rewrites = command.force || command.print_only || command.drop_guards,
                  .default_name = name_for_domain,
                  .are_equivalent = define_same_applications});
    if (!plan) return tl::unexpected(plan.error());
    const auto changes = prepare_changes(*plan, *machine);
    if (!changes) return tl::unexpected(changes.error());
    const service::Application& served = changes->back().after.front();
    const std::string& domain = request.site.domains.front();
    command.report("application", plan->name);
    for (const std::string& note : plan::replaced_on_paths(served, domain))
        command.report("note", note);
    const ReviewedPlan reviewed = review_changes(*plan, *changes, *machine, node, command);
    // A site keeps its previous target unless the new target is known to work.
    CommandOptions waiting = command;
    waiting.allows_pending =
        command.allows_pending && !SiteSwitch(*changes, node, command).changes_target();
    Result<int> status =
        apply_transaction({plan::SiteVerb::Serve, *changes, reviewed, *machine, domain,
                           [&] { return await_site(served, domain, node.client, waiting); }},
                          node, command);
    if (!status || command.changes_nothing()) return status;
    return report_differences(dropped_guards(*changes), served, domain, node.client, command)
        .map([&status] { return *status; });
}

}  // namespace scrimp::app
