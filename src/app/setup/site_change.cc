#include "app/setup/site_change.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "app/config/fields.h"
#include "plan/sites/dropped_guards.h"
#include "service/sites/changed_applications.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// The text has no file name, so that messages begin with the key.
Result<ApplicationList> read_planned_text(const std::string& text) {
    Mistakes mistakes;
    ApplicationList list = read_application_file({"", text}, mistakes);
    if (mistakes.count() > 0) return fail(mistakes.lines().front());
    return list;
}

Result<void> check_instances(const SiteChange& change,
                             const std::vector<plan::LocalApplication>& all) {
    for (const plan::LocalApplication& other : all) {
        const service::Application& application = other.application;
        if (other.path == change.file.path() ||
            std::ranges::count(change.after, application_key(application), application_key) == 0)
            continue;
        return fail(
            fmt::format("{} already has an application '{}' on port {}. Give this one another name",
                        other.path, application.name.text(), application.application_port));
    }
    return {};
}

Result<SiteChange> prepare_change(const plan::FileEdit& edit, const MachineState& machine) {
    using Action = plan::FileEdit::Action;
    const auto known = machine.files.find(edit.path);
    const Result<ManagedFile> file =
        known != machine.files.end() ? known->second : ManagedFile::read(edit.path);
    if (!file) return tl::unexpected(file.error());
    SiteChange change{edit.action, *file};
    for (const plan::LocalApplication& each : machine.facts.applications) {
        if (each.path == edit.path) change.before.push_back(each.application);
    }
    if (edit.action == Action::Remove) return change;
    if (edit.action == Action::Keep) {
        change.text = file->text();
        change.after = change.before;
        return change;
    }
    const auto checked = check_application_file({"", json_text(edit.contents.to_json())});
    if (!checked) return tl::unexpected(checked.error());
    change.text = checked->canonical;
    const Result<ApplicationList> read = read_planned_text(change.text);
    if (!read) return tl::unexpected(read.error());
    change.after = read->applications;
    return check_instances(change, machine.facts.applications).map([&change] { return change; });
}

}  // namespace

Result<ApplicationList> read_planned_file(const plan::ApplicationFile& file) {
    return read_planned_text(json_text(file.to_json()));
}

Result<std::vector<SiteChange>> prepare_changes(const plan::SitePlan& plan,
                                                const MachineState& machine) {
    std::vector<SiteChange> changes;
    for (const plan::FileEdit& edit : plan.edits) {
        Result<SiteChange> change = prepare_change(edit, machine);
        if (!change) return tl::unexpected(change.error());
        changes.push_back(*std::move(change));
    }
    return changes;
}

bool is_served_before(std::span<const SiteChange> changes, const service::SiteKey& site) {
    const auto has_site = [&site](const service::Application& each) {
        return std::ranges::count(service::SiteKey::all_of(each), site) > 0;
    };
    return std::ranges::any_of(changes, [&has_site](const SiteChange& change) {
        return std::ranges::any_of(change.before, has_site);
    });
}

std::vector<std::string> dropped_guards(std::span<const SiteChange> changes,
                                        const service::SiteMemory& known,
                                        std::span<const service::OptionChange> recorded) {
    service::SiteMemory planned = known;
    planned.merge(recorded);
    // A site may move from one file to another.
    std::vector<service::Application> before;
    std::vector<service::Application> after;
    for (const SiteChange& change : changes) {
        std::ranges::copy(effective_applications(change.before, known), std::back_inserter(before));
        std::ranges::copy(effective_applications(change.after, planned), std::back_inserter(after));
    }
    std::vector<std::string> dropped = plan::dropped_guards(before, after);
    std::ranges::move(plan::lifted_bans(before, after), std::back_inserter(dropped));
    return dropped;
}

}  // namespace scrimp::app
