#include "service/routing/option_intake.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "service/application/access_control.h"
#include "service/table/route_index.h"

namespace scrimp::service {
namespace {

/// Returns true if the site belongs to an application that the member does not serve.
bool is_from_rival(const OptionChange& change, const Announcement& member,
                   const RouteIndex& index) {
    const RouteMatcher* const owner = receiver_of_change(index, change);
    return owner != nullptr && owner->application->name != change.application.name &&
           !std::ranges::binary_search(member.applications, owner->application->name, {},
                                       &Application::name);
}

bool is_trusted_relay(const Members& members, const std::string& balancer,
                      const Application& site) {
    const AnnouncedBackend* const known = members.find(balancer);
    if (known != nullptr && known->confirmed) return members.may_announce(balancer, site);
    // The address and the permit of a balancer that is gone are not known.
    const AdmissionConfig& config = members.admission.config();
    bool has_rule = config.rules.empty();
    for (const AdmissionRule& rule : config.rules) {
        if (!matches_any(rule.nodes, balancer)) continue;
        if (outside_scope(rule.scope, site)) return false;
        has_rule = true;
        if (rule.networks.empty()) break;
    }
    return has_rule && !config.require_permit;
}

}  // namespace

bool accept_changes(RoutingFacts& facts, const RoutingTable& table) {
    const Members& members = facts.members;
    SiteMemory& sites = facts.ledger.sites;
    std::optional<RouteIndex> index;
    bool is_changed = false;
    for (auto& [name, member] : facts.ledger.received) {
        const std::set<SiteKey> unstored_before = std::exchange(member.unstored, {});
        if (member.unaccepted.empty() || members.addresses->refusal(name)) continue;
        std::set<SiteKey>& unstored = member.unstored;
        const RouteIndex& routes = index ? *index : index.emplace(table);
        const Announcement& announcement = members.backends.at(name).in_force();
        const bool is_balancer = members.backends.at(name).told->role == Role::LoadBalancer;
        std::erase_if(member.unaccepted, [&, &sender = name](const OptionChange& change) {
            if (sites.at(change.option()).includes(change)) return true;
            const auto is_trusted = [&](const std::string& relay) {
                return is_trusted_relay(members, relay, change.application);
            };
            if (!members.may_announce(sender, change.application) ||
                (!change.relays.empty() && std::ranges::none_of(change.relays, is_trusted)) ||
                (!is_balancer && is_from_rival(change, announcement, routes)))
                return false;
            if (sites.is_exhausted() && has_guard(change.value())) {
                unstored.insert(change.owner());
                return false;
            }
            OptionChange accepted = change;
            accepted.relays.clear();
            is_changed |= sites.merge({&accepted, 1});
            return true;
        });
        is_changed |= unstored != unstored_before;
    }
    return is_changed;
}

void change_announcements(RoutingFacts& facts) {
    const SiteMemory& sites = facts.ledger.sites;
    for (auto& [name, backend] : facts.members.backends) {
        if (std::exchange(backend.changes_hash, sites.changes_hash()) == sites.changes_hash())
            continue;
        backend.changed.reset();
        facts.ledger.received[name].superseded.clear();
        auto changed = apply_changes(backend.announced().applications, sites);
        if (!changed || changed->applications == backend.announced().applications) continue;
        auto announcement = std::make_shared<Announcement>(backend.announced());
        announcement->applications = std::move(changed->applications);
        backend.changed = std::move(announcement);
        facts.ledger.received[name].superseded = std::move(changed->superseded);
    }
}

std::optional<std::vector<OptionChange>> changes_for(const RoutingFacts& facts,
                                                     const std::string& member,
                                                     const std::set<SiteKey>& hosts) {
    const AnnouncedBackend* const known = facts.members.find(member);
    if (known == nullptr || !known->confirmed) return std::nullopt;
    std::vector<OptionChange> found;
    for (const auto& [key, site] : facts.ledger.sites.sites()) {
        if (site.changes.empty() || !hosts.contains(key.host())) continue;
        for (const auto& [option_key, option] : site.changes)
            std::ranges::copy(option.latest(), std::back_inserter(found));
    }
    std::erase_if(
        found, [&](auto& each) { return !facts.members.may_announce(member, each.application); });
    return found;
}

std::vector<FileValue> values_replaced_by(const RoutingFacts& facts,
                                          std::span<const OptionChange> changes) {
    std::multimap<SiteKey, std::string> keys;
    std::set<FileValue> values;
    for (const OptionChange& each : changes) {
        if (each.source != ChangeSource::Set) continue;
        const SiteKey& site = keys.emplace(each.site(), each.key)->first;
        for (const auto& [key, rule] : facts.ledger.sites.at(site).rules) {
            // If no machine has a withdrawn value any more, it may belong to an earlier site.
            if (key == each.key && (!rule.is_withdrawn || !rule.holders.empty()))
                values.insert(file_value(rule.application, {{{site.port, "", site.path}, key}}));
        }
    }
    if (keys.empty()) return {};
    const auto add = [&](const Application& application) {
        for (const SiteKey& site : SiteKey::all_of(application)) {
            for (auto [at, end] = keys.equal_range(site); at != end; ++at)
                values.insert(file_value(application, {{{site.port, "", site.path}, at->second}}));
        }
    };
    for (const auto& [name, backend] : facts.members.backends) {
        std::ranges::for_each(backend.announced().applications, add);
        std::ranges::for_each(backend.in_force().applications, add);
    }
    for (const FailoverRecord& each : facts.ledger.failovers.records())
        std::ranges::for_each(each.guards, add);
    return {values.begin(), values.end()};
}

}  // namespace scrimp::service
