#include "app/containers/move_plan.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "app/config/application_files.h"
#include "app/config/fields.h"
#include "app/containers/approval.h"
#include "app/containers/confirmation.h"
#include "app/containers/resolved_sites.h"
#include "base/quoting.h"
#include "base/sorted.h"
#include "base/strings.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// The proposal replaces all applications that containers have had on this machine.
plan::Proposal proposal_of(std::span<const ContainerEntry> before,
                           std::span<const ContainerEntry> after) {
    plan::Proposal proposal{.lists_all_rejections = true};
    for (const auto entries : {before, after}) {
        for (const ContainerEntry& entry : entries) {
            for (const Json& keys : entry.applications)
                proposal.names.push_back(lower(string_at(keys, "name")));
        }
    }
    sort_and_deduplicate(proposal.names);
    for (const ContainerEntry& entry : after) {
        // A balancer evaluates all applications as healthy, even a stopped authentication service.
        if (entry.condition.state == service::Availability::Unhealthy) continue;
        Json list = entry.applications;
        Mistakes unused;
        for (service::Application& each : read_application_list(list, "", "", unused).applications)
            proposal.applications.push_back(std::move(each));
    }
    return proposal;
}

/// The containers that container_entries() closes until the operator confirms them.
UnknownsById unconfirmed_containers(std::span<const plan::Container> containers,
                                    std::span<const ContainerEntry> before,
                                    const ContainerHost& host) {
    const std::vector<ResolvedSites> resolved = resolve_sites(containers, before, host);
    UnknownsById unknowns;
    for (std::size_t i = 0; i < containers.size(); ++i) {
        if (!resolved[i].unknowns.empty()) unknowns[containers[i].id] = resolved[i].unknowns;
        if (!resolved[i].is_unapproved) continue;
        unknowns[containers[i].id].insert(
            {plan::Unknown::Kind::Unapproved,
             "only another proxy's labels ask for these sites, and they may not be meant to be "
             "public"});
    }
    return unknowns;
}

Result<std::string> identity_named(const std::string& name,
                                   std::span<const plan::Container> containers) {
    std::set<std::string> services;
    for (const plan::Container& each : containers) {
        if (each.status == plan::removed_status || each.status == plan::given_status) continue;
        if (each.name == name || each.identity() == name) return each.identity();
        if (each.service == name) services.insert(each.identity());
    }
    if (services.size() == 1) return *services.begin();
    return fail(services.empty()
                    ? "there is no container " + in_quotes(name) + "; nothing was confirmed"
                    : in_quotes(name) + " is ambiguous; use one of " + shortened_list(services));
}

}  // namespace

MovePlan plan_move(std::span<const plan::Container> containers,
                   std::span<const ContainerEntry> before, const ContainerHost& host) {
    MovePlan move{containers, host, unconfirmed_containers(containers, before, host)};
    ContainerHost confirmed = host;
    for (const plan::Container& each : containers) confirmed.move.confirmed.insert(each.identity());
    move.entries = container_entries(containers, before, confirmed);
    move.proposal = proposal_of(before, move.entries);
    return move;
}

Result<MoveRecord> record_move(std::span<const plan::Container> containers,
                               std::span<const ContainerEntry> before, ContainerHost host,
                               const std::vector<std::string>& names) {
    MoveRecord record = host.move;
    for (const plan::Container& each : containers) host.move.unconfirmed.insert(each.identity());
    const UnknownsById unknowns = unconfirmed_containers(containers, before, host);
    for (const plan::Container& each : containers) {
        if (unknowns.contains(each.id)) record.unconfirmed.insert(each.identity());
    }
    if (names.empty()) return record;
    const MovePlan move = plan_move(containers, before, host);
    for (const std::string& name : names) {
        const Result<std::string> identity = identity_named(name, containers);
        if (!identity) return tl::unexpected(identity.error());
        // The operator cannot have reviewed the sites of a rejected container.
        for (const ContainerEntry& entry : move.entries) {
            if (entry.service == *identity && !entry.refusal.empty() &&
                unknowns.contains(entry.id)) {
                return fail(fmt::format("nothing was confirmed, because {} is rejected: {}",
                                        entry.name, entry.refusal));
            }
        }
        if (record.unconfirmed.erase(*identity) > 0) confirm_service(record, *identity, containers);
    }
    return record;
}

bool has_moved_unchecked(const ContainerFile& file, std::span<const plan::Container> containers) {
    if (file.moved_unchecked) return *file.moved_unchecked;
    return std::ranges::any_of(containers, [&](const plan::Container& each) {
        return is_served_in(file.containers, each) && plan::has_foreign_labels(each, containers);
    });
}

}  // namespace scrimp::app
