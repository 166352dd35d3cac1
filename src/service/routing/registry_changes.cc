// Connects a Registry to the option changes: decides which of them to accept, and applies them to
// the members' announcements.
#include <algorithm>
#include <utility>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/routing/places.h"
#include "service/routing/registry_state.h"
#include "service/routing/route_index.h"

namespace scrimp::service {
namespace {

constexpr Duration changes_timeout = std::chrono::seconds{1};
/// A balancer without routes has no visitors to lose, so it also waits for a repeated fetch.
constexpr Duration first_changes_timeout = std::chrono::seconds{5};
constexpr Duration changes_overdue_after = std::chrono::seconds{10};

/// Returns true if the site belongs to an application that the member does not serve.
bool is_from_rival(const OptionChange& change, const Announcement& member,
                   const RouteIndex& index) {
    const RouteMatcher* const owner = receiver_of_change(index, change);
    return owner != nullptr && owner->application->name != change.application.name &&
           !std::ranges::binary_search(member.applications, owner->application->name, {},
                                       &Application::name);
}

}  // namespace

bool Registry::State::awaits_changes_of(const std::string& name) const {
    const auto backend = backends.find(name);
    if (backend == backends.end() || !backend->second.confirmed) return false;
    const std::string& digest = backend->second.told.changes;
    if (!exchanges_changes || digest.empty() || name == own_name) return false;
    const auto known = member_changes.find(name);
    return known == member_changes.end() || known->second.fetched_digest != digest;
}

void Registry::State::await_changes(const std::string& name) {
    if (!awaits_changes_of(name) || admission_of(name, backends.at(name)).closed()) return;
    schedule_rebuild(latest);
    if (changes_awaited_until != Instant::min()) return;
    changes_awaited_until =
        latest + (table->routes.empty() ? first_changes_timeout : changes_timeout);
}

bool Registry::State::is_trusted_relay(const std::string& balancer, const Application& site) {
    const auto known = backends.find(balancer);
    if (known != backends.end() && known->second.confirmed) return may_announce(balancer, site);
    // The address and the permit of a balancer that is gone are not known.
    const AdmissionConfig& config = admission.config();
    bool has_rule = config.rules.empty();
    for (const AdmissionRule& rule : config.rules) {
        if (!matches_any(rule.nodes, balancer)) continue;
        if (outside_scope(rule.scope, site)) return false;
        has_rule = true;
        if (rule.networks.empty()) break;
    }
    return has_rule && !config.require_permit;
}

bool Registry::State::accept_changes() {
    std::optional<RouteIndex> index;
    std::vector<OptionChange> accepted;
    for (auto& [name, member] : member_changes) {
        if (member.unaccepted.empty() || addresses.refusal(name)) continue;
        const RouteIndex& routes = index ? *index : index.emplace(*table);
        const Announcement& announcement = backends.at(name).in_force();
        const bool is_balancer = backends.at(name).told.role == Role::LoadBalancer;
        std::erase_if(member.unaccepted, [&, &sender = name](const OptionChange& change) {
            if (sites.changes().includes(change)) return true;
            const auto is_trusted = [&](const std::string& relay) {
                return is_trusted_relay(relay, change.application);
            };
            if (!may_announce(sender, change.application)) return false;
            if (!change.relays.empty() && std::ranges::none_of(change.relays, is_trusted))
                return false;
            if (!is_balancer && is_from_rival(change, announcement, routes)) return false;
            accepted.emplace_back(change).relays.clear();
            return true;
        });
    }
    return !accepted.empty() && sites.merge_changes(accepted);
}

void Registry::State::change_announcements() {
    const std::uint64_t revision = sites.changes().revision();
    for (auto& [name, backend] : backends) {
        if (std::exchange(backend.changes_revision, revision) == revision) continue;
        backend.changed.reset();
        member_changes[name].superseded.clear();
        auto changed = apply_changes(backend.announced().applications, sites.changes());
        if (!changed || changed->applications == backend.announced().applications) continue;
        auto announcement = std::make_shared<Announcement>(backend.announced());
        announcement->applications = std::move(changed->applications);
        backend.changed = std::move(announcement);
        member_changes[name].superseded = std::move(changed->superseded);
    }
}

/// A site is not routed for the first time while one of its backends may know a newer password.
void Registry::State::close_unfetched(RoutingTable& next, TableBuild& build,
                                      std::span<const SiteMemory::Announced> announced) {
    std::set<Name> waiting;
    for (const SiteMemory::Announced& each : announced) {
        if (!awaits_changes_of(*each.member)) continue;
        const Name& name = each.application->name;
        const auto known = member_changes.find(*each.member);
        const bool is_routed = std::ranges::binary_search(
            table->routes, name, {}, [](const Route& route) { return route.application.name; });
        if (is_routed || (known != member_changes.end() && known->second.fetched_digest)) continue;
        const Instant overdue_at = backends.at(*each.member).since + changes_overdue_after;
        if (!is_simulated) waiting.insert(name);
        if (latest < overdue_at) {
            shifts_at = std::min(shifts_at, overdue_at);
            continue;
        }
        build.refusals.add(
            backends.at(*each.member).shown_name, name.text(),
            std::string("the balancer cannot fetch this machine's latest options; check that the "
                        "gossip port is open for TCP in both directions"));
    }
    if (waiting.empty()) return;
    std::erase_if(next.routes, [&](const Route& route) {
        if (!waiting.contains(route.application.name)) return false;
        if (!is_stream(route.application.protocol))
            next.closed.push_back(place_of(route.application));
        return true;
    });
    sort_and_deduplicate(next.closed);
}

void Registry::State::end_changes() {
    const OptionChanges& changes = sites.changes();
    if (is_simulated || changes.in_force().empty()) return;
    std::set<SiteKey> served;
    const auto add = [&](const Application& application) {
        for (SiteKey& site : SiteKey::all_of(application)) {
            if (!changes.on_host(site).empty()) served.insert(std::move(site));
        }
    };
    // A backend that is rejected or offline still has its sites.
    for (const auto& [name, backend] : backends) {
        std::ranges::for_each(backend.announced().applications, add);
        std::ranges::for_each(backend.announced().misread, add);
    }
    const auto is_forgotten = [this](const std::string& member) {
        return forgotten.contains(member);
    };
    sites.visit_sites([&](const SiteRecord& site, bool) {
        if (site.members.empty() || !std::ranges::all_of(site.members, is_forgotten))
            add(site.application);
    });
    std::vector<OptionChange> cleared;
    for (const auto& [option, found] : changes.in_force()) {
        SiteKey site = option.site;
        if (found.change.is_inner) site.path = found.change.within;
        // A file may be missing only for a moment, so its site must not lose a guard.
        if (sites_with_changes.contains(site) && !served.contains(site) &&
            !has_guard(found.change.value()))
            cleared.push_back(changes.clearing(option));
    }
    sites_with_changes = std::move(served);
    sites.merge_changes(cleared);
}

bool Registry::State::release_changes(std::string_view subject) {
    RoutingTable announced;
    for (const SiteMemory::Announced& each : admitted_applications())
        announced.routes.push_back({*each.application, {}});
    const RouteIndex index(announced);
    std::vector<OptionChange> cleared;
    for (const auto& [option, found] : sites.changes().in_force()) {
        if (is_called(found.change.application, subject) &&
            receiver_of_change(index, found.change) == nullptr) {
            cleared.push_back(sites.changes().clearing(option));
        }
    }
    return sites.merge_changes(cleared);
}

void Registry::handle_changes(Instant now, const std::string& member, const std::string& digest,
                              std::vector<OptionChange> changes) {
    State& state = *state_;
    advance(state.latest, now);
    if (!state.backends.contains(member)) return;
    const bool was_awaited = state.awaits_changes_of(member);
    MemberChanges& known = state.member_changes[member];
    if (!digest.empty()) known.fetched_digest = digest;
    known.unaccepted = std::move(changes);
    if (state.accept_changes() || was_awaited) state.schedule_rebuild(now);
    const auto is_awaited = [&state](const auto& each) {
        return state.awaits_changes_of(each.first);
    };
    if (std::ranges::none_of(state.backends, is_awaited))
        state.changes_awaited_until = Instant::min();
}

void Registry::handle_own_changes(Instant now, std::span<const OptionChange> changes) {
    advance(state_->latest, now);
    if (state_->sites.merge_changes(changes)) state_->schedule_rebuild(now);
}

void Registry::expect_changes() {
    state_->exchanges_changes = true;
}

const OptionChanges& Registry::changes() const {
    return state_->sites.changes();
}

std::optional<std::vector<OptionChange>> Registry::changes_for(
    const std::string& member, const std::set<SiteKey>& hosts) const {
    const auto known = state_->backends.find(member);
    if (known == state_->backends.end() || !known->second.confirmed) return std::nullopt;
    std::vector<OptionChange> all = changes().all();
    std::erase_if(all, [&](const OptionChange& each) {
        return !hosts.contains(each.option().site.host()) ||
               !state_->may_announce(member, each.application);
    });
    return all;
}

std::span<const SupersededOption> Registry::superseded(const std::string& member) const {
    const auto known = state_->member_changes.find(member);
    if (known == state_->member_changes.end()) return {};
    return known->second.superseded;
}

std::vector<FileValue> Registry::values_replaced_by(std::span<const OptionChange> changes) const {
    std::multimap<SiteKey, std::string> keys;
    for (const OptionChange& each : changes) {
        if (each.source == ChangeSource::Set) keys.emplace(each.option().site, each.key);
    }
    if (keys.empty()) return {};
    std::set<FileValue> values;
    const auto add = [&](const Application& application) {
        for (const SiteKey& site : SiteKey::all_of(application)) {
            for (auto [at, end] = keys.equal_range(site); at != end; ++at)
                values.insert(file_value(application, {{{site.port, "", site.path}, at->second}}));
        }
    };
    for (const auto& [name, backend] : state_->backends) {
        std::ranges::for_each(backend.announced().applications, add);
        std::ranges::for_each(backend.in_force().applications, add);
    }
    for (const FailoverRecord& each : state_->failovers.records())
        std::ranges::for_each(each.guards, add);
    for (const RuleRecord& rule : state_->sites.records().rules) {
        // No machine has this value any more, and it may belong to an earlier site.
        if (rule.is_withdrawn && rule.holders.empty()) continue;
        const SiteKey site = SiteKey::first_of(rule.application);
        const auto [first, end] = keys.equal_range(site);
        if (std::any_of(first, end, [&rule](const auto& each) { return each.second == rule.key; }))
            values.insert(file_value(rule.application, {{{site.port, "", site.path}, rule.key}}));
    }
    return {values.begin(), values.end()};
}

std::span<const Application> Registry::announced_by(const std::string& member) const {
    const auto known = state_->backends.find(member);
    if (known == state_->backends.end()) return {};
    return known->second.announced().applications;
}

}  // namespace scrimp::service
