#include "app/setup/unserve.h"

#include <algorithm>

#include "admin/views/answers.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/site_driver.h"
#include "app/setup/site_files.h"
#include "base/strings.h"
#include "plan/sites/unserve.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

bool is_of_container(const plan::LocalApplication* local) {
    return local->source == plan::LocalApplication::Source::Container;
}

/// The changes of the containers' files, for the evaluation only.
Result<void> add_container_changes(const plan::UnservePlan& plan, const MachineState& machine,
                                   std::vector<SiteChange>& changes) {
    for (const plan::LocalApplication& each : machine.facts.applications) {
        const auto is_in_same_file = [&each](const plan::LocalApplication* removed) {
            return is_of_container(removed) && removed->path == each.path;
        };
        if (std::ranges::none_of(plan.removed, is_in_same_file)) continue;
        if (changes.empty() || changes.back().file.path() != each.path) {
            const Result<ManagedFile> file = ManagedFile::read(each.path);
            if (!file) return tl::unexpected(file.error());
            changes.push_back({plan::FileEdit::Action::Update, *file});
        }
        changes.back().before.push_back(each.application);
        if (std::ranges::count(plan.removed, &each) == 0)
            changes.back().after.push_back(each.application);
    }
    return {};
}

/// A removed container keeps its sites for a time. This ends one of them.
Result<void> forget_container_site(const plan::LocalApplication& local,
                                   const CommandOptions& command) {
    const std::string& name = local.application.name.text();
    ContainerFile file = read_container_file(local.path);
    for (ContainerEntry& entry : file.containers) {
        if (entry.removed_at == 0) continue;
        std::erase_if(entry.applications.get_ref<Json::array_t&>(),
                      [&name](const Json& each) { return string_at(each, "name") == name; });
    }
    std::erase_if(file.containers, [](const ContainerEntry& entry) {
        return entry.removed_at != 0 && entry.applications.empty();
    });
    return write_container_file(local.path, file).map([&] {
        command.report("forgot", name + " of a removed container");
    });
}

void drain_applications(const std::set<std::string>& names, const NodeClient& node,
                        const CommandOptions& command) {
    for (const std::string& name : names) {
        const auto drained = node.act("/v1/drain", {{"application", name},
                                                    {"wait", true},
                                                    {"force", true},
                                                    {"timeout", timeout_text(command)}});
        command.report(drained ? "drained" : "not drained",
                       drained ? name : drained.error().message);
    }
}

/// Everything that needs disk space comes before the drain, so a full disk leaves the site as it
/// is.
Result<void> remove_sites(const plan::UnservePlan& plan, const MachineState& machine,
                          const LocalNode& node, const CommandOptions& command) {
    for (const plan::FileEdit& edit : plan.edits) {
        if (edit.action != plan::FileEdit::Action::Remove) continue;
        if (Result<void> kept = machine.files.at(edit.path).keep_edited(command); !kept)
            return kept;
    }
    for (const plan::LocalApplication* const each : plan.removed) {
        if (!is_of_container(each)) continue;
        if (Result<void> forgotten = forget_container_site(*each, command); !forgotten)
            return forgotten;
    }
    if (node.is_running()) drain_applications(plan.drained, node.client, command);
    for (const plan::FileEdit& edit : plan.edits) {
        if (edit.action != plan::FileEdit::Action::Remove) continue;
        Result<void> removed = machine.files.at(edit.path).remove(command);
        if (removed) continue;
        return fail(removed.error().message +
                    ". The site stays drained until then; `scrimplb undrain` serves it again");
    }
    return {};
}

Result<void> write_updates(std::span<const SiteChange> updates, const LocalNode& node,
                           const CommandOptions& command) {
    for (const SiteChange& each : updates) {
        Result<void> written =
            node.group().and_then([&](gid_t group) { return write_change(each, group, command); });
        if (!written) return written;
    }
    return {};
}

void show_removals(const plan::UnservePlan& plan, const CommandOptions& command) {
    for (const plan::LocalApplication* const each : plan.removed) {
        if (is_of_container(each)) {
            command.report("would forget",
                           each->application.name.text() + " of a removed container");
        } else {
            command.report("would remove", each->path);
        }
    }
}

/// On a balancer, a user who removes a site expects visitors to lose it. On a backend the command
/// is about that machine, and can be repeated while other machines serve the site.
Result<void> report_other_servers(const service::Site& site, bool removes_any,
                                  const ReviewedPlan& reviewed, const LocalNode& node,
                                  const CommandOptions& command) {
    const std::string others = plan::remaining_servers(site, reviewed.evaluations);
    if (removes_any) {
        if (!others.empty()) command.report("note", "the requests go on to " + others);
        return {};
    }
    if (others.empty()) {
        const auto known = node.client.view<admin::MembersAnswer>("/v1/members");
        for (const admin::MemberRow& each : known.value_or(admin::MembersAnswer()).members) {
            // A machine may be named after the domain that it has served.
            if (lower(each.name) != site.text() || each.name.find('.') != std::string::npos)
                continue;
            return fail(each.name +
                        " is a machine, not a site. To remove it, run `scrimplb leave` there, or "
                        "`scrimplb force-leave " +
                        each.name + "` if it is offline");
        }
        command.report("unchanged",
                       "this machine does not serve " + site.text() +
                           ", so nothing was removed; `scrimplb apps` lists its sites");
        return {};
    }
    const std::string elsewhere =
        site.text() + " is served by " + others + ", not by this machine. Run this command there";
    if (!node.config.load_balancer || command.print_only) {
        CommandOptions::warn(elsewhere);
        return {};
    }
    return fail(elsewhere + ". To close the site from here, run `scrimplb maintenance on " +
                site.domains.front() + " --node MACHINE --all-balancers`");
}

}  // namespace

Result<void> unserve(const service::Site& site, const LocalNode& node,
                     const CommandOptions& command) {
    Result<MachineState> machine = read_machine(node, site, std::nullopt, command);
    if (!machine) return tl::unexpected(machine.error());
    const Result<plan::UnservePlan> plan = plan::plan_unserve(site, machine->facts);
    if (!plan) return tl::unexpected(plan.error());
    Result<std::vector<SiteChange>> changes = prepare_changes(*plan, *machine);
    if (!changes) return tl::unexpected(changes.error());
    std::vector<SiteChange> updates = *changes;  // These applications keep their other paths.
    std::erase_if(updates, [](const SiteChange& each) { return each.after.empty(); });
    if (Result<void> done = add_container_changes(*plan, *machine, *changes); !done) return done;
    const std::string& domain = site.domains.front();
    const ReviewedPlan reviewed =
        review_changes(*plan, *changes, *machine, node, command, {domain});
    const bool removes_any = !plan->removed.empty() || !updates.empty();
    const RemovalSteps removal{
        .site = site.text(),
        .removes_any = removes_any,
        .drained = plan->drained,
        .check = [&] { return report_other_servers(site, removes_any, reviewed, node, command); },
        .show =
            [&] {
                show_changes(updates, command);
                show_removals(*plan, command);
            },
        .remove =
            [&] {
                return write_updates(updates, node, command).and_then([&] {
                    return remove_sites(*plan, *machine, node, command);
                });
            }};
    const Result<int> status = apply_site_command({.verb = plan::SiteVerb::Unserve,
                                                   .reviewed = reviewed,
                                                   .machine = *machine,
                                                   .domain = domain,
                                                   .scope = service::scope_of_removal,
                                                   .removal = removal},
                                                  node, command);
    if (!status) return tl::unexpected(status.error());
    if (removes_any && !command.changes_nothing())
        command.report("done", "this machine no longer serves " + site.text());
    return {};
}

}  // namespace scrimp::app
