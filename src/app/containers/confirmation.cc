#include "app/containers/confirmation.h"

#include <algorithm>

#include "app/containers/site_keys.h"
#include "text/json_fields.h"

namespace scrimp::app {

bool is_served_in(std::span<const ContainerEntry> entries, const plan::Container& container) {
    // The entry of a removed container forgets its refusal, but keeps the paths that it closed.
    const auto is_site = [](const Json& keys) { return value_at(keys, "deny") != all_clients(); };
    return std::ranges::any_of(entries, [&, identity = container.identity()](const auto& entry) {
        return entry.service == identity && entry.refusal.empty() && !entry.is_unconfirmed &&
               std::ranges::any_of(entry.applications, is_site);
    });
}

bool may_need_confirmation(const plan::Container& container, std::span<const ContainerEntry> before,
                           const ContainerHost& host) {
    return !host.moved_unchecked && !host.move.is_confirmed(container.identity()) &&
           !is_served_in(before, container);
}

std::set<plan::Unknown> closing_unknowns(std::set<plan::Unknown> unknowns,
                                         const plan::Container& container,
                                         std::span<const ContainerEntry> before,
                                         const MoveRecord& record) {
    const std::string identity = container.identity();
    const auto was_unconfirmed = [&identity](const ContainerEntry& entry) {
        return entry.is_unconfirmed && entry.service == identity;
    };
    if (!record.unconfirmed.contains(identity) && std::ranges::none_of(before, was_unconfirmed)) {
        std::erase_if(unknowns, [](const plan::Unknown& each) {
            return each.kind == plan::Unknown::Kind::Missing;
        });
    }
    return unknowns;
}

void close_unconfirmed(plan::ContainerSites& sites, const std::set<plan::Unknown>& unknowns,
                       bool is_balancer) {
    if (unknowns.empty() || !sites) return;
    const auto is_loopback = [](const plan::Unknown& each) {
        return each.kind == plan::Unknown::Kind::LoopbackOnly;
    };
    const auto has_address_rule = [](const plan::ContainerSite& each) {
        return each.keys.contains("allow") || each.keys.contains("satisfy");
    };
    if (is_balancer && std::ranges::all_of(unknowns, is_loopback) &&
        std::ranges::none_of(*sites, has_address_rule)) {
        for (plan::ContainerSite& site : *sites)
            site.keys["allow"] = Json::array({"127.0.0.0/8", "::1/128"});
        return;
    }
    sites = fail("it is closed until you confirm it, because " + unknowns.begin()->text);
}

}  // namespace scrimp::app
