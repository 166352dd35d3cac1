#include "service/routing/facts.h"

#include <algorithm>
#include <utility>

#include "service/application/access_control.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// Whether `outer` has the name of `inner` and, in the domain, a shorter path around each of its
/// paths.
bool encloses(const Application& outer, const Application& inner, const Domain& domain) {
    const auto is_inner = [&](const std::string& path) {
        return serves_around(outer, with_paths(inner, {path}));
    };
    return outer.name == inner.name && outer.listen_port == inner.listen_port &&
           std::ranges::binary_search(outer.domains, domain) &&
           std::ranges::all_of(paths_of(inner), is_inner);
}

}  // namespace

std::vector<Application> overridden_parts(const RoutingFacts& facts, const std::string& member,
                                          const Application& application,
                                          std::set<std::string>* used) {
    const SiteMemory& sites = facts.ledger.sites;
    const auto former_names = [&sites](const Application& each, const Domain& domain) {
        return sites.former_names(each, domain);
    };
    const auto is_inner_path = [&](const Application& inner, const Domain& domain) {
        const auto is_outer = [&](const Application& each) {
            return encloses(each, inner, domain);
        };
        if (facts.members.knows(member))
            return std::ranges::any_of(facts.members.applications_of(member), is_outer);
        // The application is only remembered, so any member may serve the site around it.
        const auto announces_outer = [&](const auto& each) {
            return std::ranges::any_of(each.second.in_force().applications, is_outer);
        };
        return std::ranges::any_of(facts.members.backends, announces_outer) ||
               std::ranges::any_of(sites.sites(), [&](const auto& each) {
                   return each.second.is_vacant() && is_outer(each.second.vacancy->application);
               });
    };
    return overridden(facts.settings.policy, member, application, former_names, used,
                      is_inner_path);
}

std::vector<Application> routed_parts(const RoutingFacts& facts, const std::string& member,
                                      const Application& application) {
    std::vector<Application> parts = overridden_parts(facts, member, application);
    if (parts.empty()) parts.push_back(application);
    return parts;
}

std::vector<SiteMemory::Announced> admitted_applications(const Members& members,
                                                         std::set<SiteKey>* rejected) {
    std::vector<SiteMemory::Announced> admitted;
    for (const auto& [name, backend] : members.backends) {
        const AdmissionDecision decision = members.admission_of(name, backend);
        const bool is_rejected = decision.closed() || members.addresses->refusal(name);
        const Announcement& announcement = backend.in_force();
        for (const auto* const list : {&announcement.applications, &announcement.misread}) {
            const bool is_misread = list == &announcement.misread;
            for (const Application& each : *list) {
                if (!is_rejected && !decision.refusal(each)) {
                    admitted.push_back({&name, &each, backend.confirmed && backend.complete,
                                        is_misread && refuses_everybody(*each.options),
                                        is_misread ? nullptr : parent_path(each, *list)});
                } else if (rejected != nullptr) {
                    for (SiteKey& site : SiteKey::all_of(each)) rejected->insert(std::move(site));
                }
            }
        }
    }
    return admitted;
}

bool awaits_changes_of(const RoutingFacts& facts, const std::string& member) {
    const AnnouncedBackend* const backend = facts.members.find(member);
    if (backend == nullptr || !backend->confirmed) return false;
    const std::string& digest = backend->told->changes;
    if (!facts.settings.fetches_changes || digest.empty() || member == facts.members.own_name)
        return false;
    const auto known = facts.ledger.received.find(member);
    return known == facts.ledger.received.end() || known->second.fetched_digest != digest;
}

bool may_be_restarting(const RoutingFacts& facts, const std::string& member) {
    const AnnouncedBackend* const backend = facts.members.find(member);
    return std::ranges::any_of(facts.members.applications_of(member), [&](const Application& each) {
        return is_node_stopping(condition_of(backend->in_force().conditions, each)) &&
               facts.ledger.failovers.covers(each);
    });
}

std::vector<std::string> replaced_guards(const RoutingFacts& facts, const std::string& member) {
    std::vector<std::string> names;
    for (const Application& announced : facts.members.applications_of(member)) {
        const auto differs = [&](const Application& part) {
            return !has_same_guard(*part.options, *announced.options);
        };
        if (has_guard(*announced.options) &&
            std::ranges::any_of(overridden_parts(facts, member, announced), differs))
            names.push_back(announced.name.text());
    }
    return names;
}

}  // namespace scrimp::service
