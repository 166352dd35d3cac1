#include "app/setup/site_driver.h"

#include <algorithm>
#include <thread>

#include "app/commands/guard_file.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/close_port.h"
#include "app/setup/exposure.h"
#include "app/setup/login_check.h"
#include "app/setup/site_files.h"
#include "app/setup/site_prediction.h"
#include "app/setup/site_probe.h"
#include "app/setup/site_switch.h"
#include "plan/sites/dropped_guards.h"
#include "plan/sites/lasting_problems.h"
#include "plan/sites/site_apply.h"
#include "problems/catalogue.h"
#include "runtime/loop/timer.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/table/places.h"

namespace scrimp::app {
namespace {

plan::ApplyPlan apply_plan_for(const SiteCommand& site, bool switches_target,
                               const CommandOptions& command) {
    plan::ApplyPlan plan{.verb = site.verb,
                         .probes_site = site.probes_site,
                         .switches_target = switches_target,
                         .skips_target_check = command.skips_target_check,
                         .allows_pending = command.allows_pending,
                         .timeout = command.timeout};
    if (command.dry_run) plan.mode = plan::ApplyMode::DryRun;
    if (command.print_only) plan.mode = plan::ApplyMode::Print;
    const service::SiteMemory& known = site.machine.facts.changes;
    plan.records_changes = site.machine.recorded.has_value();
    plan.needs_each_backend = !plan.records_changes || (site.reviewed.command.set.empty() &&
                                                        site.reviewed.command.imposed.empty());
    service::SiteMemory planned = known;
    planned.merge(site.reviewed.changes);
    for (const SiteChange& change : site.changes) {
        const auto before = service::effective_applications(change.before, known);
        const auto after = service::effective_applications(change.after, planned);
        // The same guard can revoke what another backend's file allows.
        const bool repeats_guard =
            before == after && std::ranges::any_of(site.reviewed.changes, service::has_guard,
                                                   &service::OptionChange::value);
        const bool revokes = repeats_guard || plan::revokes_access(before, after);
        plan.files.push_back({change.file.path(),
                              plan::adds_guards(before, after) || (revokes && !switches_target)});
        if (change.file.exists()) continue;
        const service::Application& added = change.after.front();
        if (is_served_before(site.changes, service::SiteKey::first_of(added))) continue;
        plan.files.back().new_site =
            service::site_text(added, site.domain, paths_of(added).front());
    }
    return plan;
}

/// Returns the applications that other sites may use for forward auth, unless every balancer has
/// already evaluated that.
std::set<std::string> possible_login_services(const SiteCommand& site,
                                              const CommandOptions& command) {
    if (site.reviewed.is_fully_checked || command.changes_nothing()) return {};
    std::set<std::string> names = site.removal.drained;
    for (const SiteChange& change : site.changes) {
        for (const auto* const list : {&change.before, &change.after}) {
            for (const service::Application& each : *list) names.insert(each.name.text());
        }
    }
    return names;
}

plan::StepResult delivery_result(const Result<std::string, ActionError>& served) {
    if (served) return {};
    return {fail(served.error().message),
            plan::is_delivery_delay(problems::kind_with_code(served.error().code))};
}

class SiteDriver {
  public:
    SiteDriver(const SiteCommand& site, const LocalNode& node, const CommandOptions& command)
        : site_(site),
          node_(node),
          command_(command),
          switch_(site.changes, node, command),
          login_services_(node.client, site.domain, possible_login_services(site, command)),
          machine_(apply_plan_for(site, switch_.changes_target(), command)) {}

    Result<int> run() {
        while (true) {
            const auto action = machine_.poll_action();
            if (!action) {
                std::this_thread::sleep_for(machine_.next_deadline() - runtime::now());
                machine_.handle_deadline(runtime::now());
            } else if (const auto* const line = std::get_if<plan::ReportLine>(&*action)) {
                command_.report(line->topic, line->text);
            } else if (const auto* const step = std::get_if<plan::RunStep>(&*action)) {
                run_step(*step);
            } else {
                if (has_loaded_ && !removes())
                    offer_to_close_ports(site_.domain, node_.client, command_);
                return std::get<plan::ExitCommand>(*action).status;
            }
        }
    }

  private:
    void run_step(const plan::RunStep& action) {
        using enum plan::ApplyStep;
        const NodeClient& client = node_.client;
        switch (action.step) {
            case CheckFiles:
                return finish({check_files(site_.changes, node_, command_)});
            case CheckLogins:
                return finish(
                    {check_logins(site_.changes, site_.domain, planned_options(), client)});
            case Confirm:
                return finish({confirm()});
            case Show:
                removes() ? site_.removal.show() : show_changes(site_.changes, command_);
                return finish({});
            case CheckNode:
                return finish({check_node()});
            case CheckSwitch:
                return finish({switch_.prepare(site_.reviewed.evaluations)});
            case PredictLoad:
                return finish(
                    {predict_load(site_.changes, site_.reviewed.review, node_, command_)});
            case PredictSite:
                // The real command would wait for the site until its timeout.
                return finish({.result = predict(), .is_delay = true});
            case BeginRecording:
                return finish({post_options(
                    client, {plan::OptionsRequest::Action::Begin, site_.reviewed.command})});
            case LeaveSites:
                return finish(leave_sites());
            case UndoRecording:
                return finish({post_options(client, {plan::OptionsRequest::Action::Undo})});
            case Write:
                return finish({write_change(site_.changes[action.file], group_, command_)});
            case Remove:
                return finish({site_.removal.remove()});
            case Load:
                has_loaded_ = true;
                return finish({load()});
            case AwaitServed:
                return finish(command_.dry_run ? check_balancers() : await_balancers());
            case Probe:
                return probe();
            case DiagnoseTimeout:
                return finish({tl::unexpected(with_advice(machine_.error()))});
            case RecheckServed:
                return finish(delivery_result(
                    ask_if_served(client, {.timeout = std::chrono::seconds{1}}, site_.scope)));
            case AdviseOnPort:
                report_port_to_open(*site_.application, client, command_);
                return finish({});
            case CheckSideEffects:
                return finish({check_side_effects()});
            case Drain:
                return finish({.is_unconfirmed = switch_.drain(site_.machine) != 0});
            case CheckOptions:
                return finish({reports().and_then(site_.check_options)});
            case Restore:
                return finish({restore(site_.changes[action.file])});
            case LoadRestored:
                return finish(load_restored());
        }
    }

    void finish(const plan::StepResult& result) { machine_.handle_result(runtime::now(), result); }
    [[nodiscard]] bool removes() const { return site_.verb == plan::SiteVerb::Unserve; }
    [[nodiscard]] bool changes_anything() const {
        return !site_.reviewed.changes.empty() ||
               std::ranges::any_of(site_.changes, &SiteChange::changes_file);
    }

    [[nodiscard]] service::SiteMemory planned_options() const {
        service::SiteMemory planned = site_.machine.facts.changes;
        planned.merge(site_.reviewed.changes);
        return planned;
    }

    [[nodiscard]] Result<void> confirm() const {
        const auto confirmed =
            confirm_changes(site_.verb, site_.reviewed.review, site_.dropped, command_);
        return confirmed && removes() ? site_.removal.check() : confirmed;
    }

    Result<void> check_node() {
        if (!removes()) return node_.group().map([this](gid_t group) { group_ = group; });
        if (node_.is_running()) return {};
        return fail("the node does not run, so balancers may still route " + site_.removal.site +
                    " here: systemctl start scrimplb");
    }

    [[nodiscard]] plan::StepResult await_balancers() const {
        const auto served = ask_if_served(node_.client, command_, site_.scope);
        const bool has_no_effect = removes() && !site_.removal.removes_any;
        // The probe reports a success, but not a note that follows it after a semicolon.
        const bool is_told = site_.probes_site && served && served->find("; ") == std::string::npos;
        if (served && !is_told && !has_no_effect) command_.report("balancers", *served);
        return delivery_result(served);
    }

    /// A balancer that cannot confirm the current files would not confirm the changed ones either.
    /// A rejection of the current files does not count, because the change may correct it.
    [[nodiscard]] plan::StepResult check_balancers() const {
        command_.report("unchecked",
                        "whether the nodes and their proxies can load the changed files");
        const bool changes = !site_.reviewed.changes.empty() || site_.removal.removes_any ||
                             changes_announcement(site_.changes, node_.client);
        // A node without option changes is older than dry runs, and rejects that member.
        return delivery_result(ask_if_served(
            node_.client,
            {.timeout = command_.timeout, .dry_run = changes && site_.machine.recorded},
            changes ? service::scope_of_removal : site_.scope));
    }

    [[nodiscard]] Result<void> predict() const {
        const service::Application& application = *site_.application;
        for (const admin::SiteReport& report : predicted_reports(site_.reviewed.evaluations)) {
            if (is_local(application) && report.balancer != node_.config.node_name) continue;
            if (auto open = plan::check_index_open(application, site_.domain, report); !open)
                return open;
        }
        return predict_site(application, site_.changes, site_.machine.facts, node_, command_);
    }

    void probe() {
        const plan::SiteProbe found =
            probe_site(*site_.application, site_.domain, node_, earlier_probes_);
        machine_.handle_verdict(runtime::now(),
                                plan::judge_site(*site_.application, site_.domain, found));
    }

    [[nodiscard]] Error with_advice(const Error& error) const {
        const service::Application& application = *site_.application;
        if (!uses_port(*application.options) || !application.options->application_host.empty())
            return error;
        const bool is_udp = application.protocol == service::Protocol::Udp;
        return with_firewall_advice(error, {application.application_port, is_udp, !is_udp},
                                    node_.client);
    }

    [[nodiscard]] Result<void> check_side_effects() const {
        return confirm_changes(site_.verb, {.lost_logins = login_services_.lost_logins()}, {},
                               command_);
    }

    [[nodiscard]] Result<std::vector<admin::SiteReport>> reports() const {
        if (!command_.dry_run)
            return ask_balancers(node_.client, site_.domain, site_.application->listen_port);
        return predicted_reports(site_.reviewed.evaluations);
    }

    /// The node forgets a removed site's values even if the command fails later. Otherwise, serving
    /// the site again would count as an edit of its options.
    [[nodiscard]] Result<void> load() const {
        Result<void> loaded = check_loaded(site_.changes, node_.client);
        if (!removes() || !site_.machine.recorded) return loaded;
        Result<void> left = post_options(node_.client, {plan::OptionsRequest::Action::Leave});
        return loaded ? left : loaded;
    }

    [[nodiscard]] plan::StepResult leave_sites() const {
        const auto ended = plan::ended_sites(site_.reviewed.evaluations);
        if (!ended || ended->empty()) return {};
        const Result<void> left = post_options(
            node_.client, {.action = plan::OptionsRequest::Action::Leave, .ended = *ended});
        if (!left) return {left};
        return {delivery_result(ask_if_served(node_.client, command_, service::scope_of_removal))
                    .result};
    }

    [[nodiscard]] Result<void> restore(const SiteChange& change) const {
        return change.changes_file() ? change.file.restore(change.text, group_, command_)
                                     : Result<void>();
    }

    [[nodiscard]] plan::StepResult load_restored() const {
        if (!changes_anything()) return {};
        // A reload that waits would report that the change is kept.
        const auto loaded = node_.client.act("/v1/reload", {{"wait", false}});
        return delivery_result(loaded ? ask_if_served(node_.client, command_, std::nullopt)
                                      : loaded);
    }

    const SiteCommand& site_;
    const LocalNode& node_;
    const CommandOptions& command_;
    SiteSwitch switch_;
    LoginServiceWatch login_services_;
    plan::SiteApply machine_;
    gid_t group_ = 0;  ///< The group that may read the node's files.
    EarlierProbes earlier_probes_;
    bool has_loaded_ = false;
};

}  // namespace

Result<int> apply_site_command(const SiteCommand& site, const LocalNode& node,
                               const CommandOptions& command) {
    Result<int> status = SiteDriver(site, node, command).run();
    if (command.changes_nothing()) return status;
    // A command that fails may still leave its guard in force.
    const Result<void> saved =
        save_container_guards(node.client.socket(), node.config.application_directory);
    if (status && !saved) return tl::unexpected(saved.error());
    return status;
}

}  // namespace scrimp::app
