#include "app/containers/approval.h"

#include <algorithm>
#include <set>

#include "app/containers/confirmation.h"
#include "plan/containers/definitions.h"
#include "plan/containers/sites.h"
#include "plan/containers/unknowns.h"

namespace scrimp::app {
namespace {

/// False for the records that stand for definitions.
bool is_of_engine(const plan::Container& container) {
    return container.status != plan::removed_status && container.status != plan::given_status;
}

/// A container that is not part of a Compose project is a project of its own.
std::string project_key(const plan::Container& container) {
    return container.project.empty() ? container.id : container.project + "/";
}

/// Sites that are rejected count too.
bool has_sites(const plan::Container& container, std::span<const plan::Container> all) {
    const plan::ContainerSites sites = plan::sites_of(container, all);
    return !sites || !sites->empty();
}

void approve_served(FirstRun& first, std::span<const plan::Container> all,
                    std::span<const ContainerEntry> entries) {
    for (const ContainerEntry& entry : entries) {
        const auto has_own_sites = [&](const plan::Container& each) {
            return is_of_engine(each) && each.identity() == entry.service &&
                   !plan::has_only_foreign_sites(each, all);
        };
        // The labels of a removed container are not known, so it is approved in any case.
        if (std::ranges::any_of(all, has_own_sites)) continue;
        if (is_served_in({&entry, 1}, {.name = entry.service})) {
            first.upgraded.insert(entry.service);
        } else if (entry.is_unconfirmed) {
            first.migrated.insert(entry.service);
        }
    }
}

}  // namespace

bool awaits_approval(const plan::Container& container, std::span<const plan::Container> all,
                     const MoveRecord& record) {
    return container.is_set_aside ||
           (!record.is_approved(container.identity()) && !plan::is_disabled(container) &&
            plan::has_only_foreign_sites(container, all));
}

FirstRun first_run_of(std::span<const plan::Container> all, const ContainerFile& file,
                      const MoveRecord& record) {
    const bool is_late = record.first_run.has_value();
    if (is_late && !record.first_run->is_pending) return *record.first_run;
    const bool is_upgrade =
        !is_late && (file.moved_unchecked.has_value() || !file.containers.empty());
    FirstRun first{.is_pending = !is_upgrade && std::ranges::none_of(all, [all](const auto& each) {
                       return has_sites(each, all);
                   })};
    if (is_upgrade) approve_served(first, all, file.containers);
    bool is_migration = false;
    for (const plan::Container& each : all) {
        const auto has_served_it = [&](const plan::Container* proxy) {
            // A project may bring a proxy that cannot start, because the balancer has its ports.
            return is_late ? proxy->has_stopped() && project_key(*proxy) != project_key(each)
                           : proxy->status != "created" || proxy->project.empty();
        };
        if (is_upgrade || !is_of_engine(each) ||
            std::ranges::none_of(plan::old_proxies_of(each, all), has_served_it))
            continue;
        is_migration = true;
        if (plan::has_only_foreign_sites(each, all)) first.migrated.insert(each.identity());
    }
    // Any of the containers may have guarded a site that is served.
    for (const plan::Container& each : all) {
        if ((is_upgrade || is_migration) && is_of_engine(each)) first.known.insert(each.identity());
    }
    return first;
}

void confirm_service(MoveRecord& record, const std::string& identity,
                     std::span<const plan::Container> all) {
    record.confirmed.insert(identity);
    for (const plan::Container& confirmed : all) {
        if (confirmed.identity() != identity) continue;
        for (const plan::Container& each : all) {
            if (is_of_engine(each) && (plan::has_lasting_definitions(each, {&confirmed, 1}) ||
                                       plan::share_foreign_host(each, confirmed, all)))
                record.known.insert(each.identity());
        }
    }
}

bool set_aside_unapproved(std::vector<plan::Container>& containers,
                          std::span<const plan::Container> all, const MoveRecord& record) {
    std::set<std::string> unapproved_projects;
    std::set<std::string> served_projects;
    std::set<std::string> awaiting;  // By ID.
    for (const plan::Container& each : all) {
        if (!record.is_approved(each.identity()) && plan::has_only_foreign_sites(each, all)) {
            unapproved_projects.insert(project_key(each));
            if (!plan::is_disabled(each)) awaiting.insert(each.id);
        } else if (has_sites(each, all)) {
            served_projects.insert(project_key(each));
        }
    }
    bool has_changed = false;
    for (plan::Container& each : containers) {
        const std::string project = project_key(each);
        if (!unapproved_projects.contains(project) || served_projects.contains(project) ||
            record.is_known(each.identity()))
            continue;
        each.labels.clear();
        each.snippets.clear();
        each.proxy = {};
        each.fixed_ports.clear();
        each.fault.clear();
        each.is_set_aside = awaiting.contains(each.id);
        has_changed = true;
    }
    return has_changed;
}

}  // namespace scrimp::app
