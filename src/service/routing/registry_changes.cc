// Connects a Registry to the option changes: decides which of them to accept, and applies them to
// the members' announcements.
#include <algorithm>
#include <utility>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/routing/registry_state.h"
#include "service/table/places.h"
#include "service/table/route_index.h"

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

/// Returns true if the table serves the application on one of its present domains.
bool is_routed_on_its_domain(const RoutingTable& table, const Application& application) {
    const auto name_of_route = [](const Route& route) { return route.application.name; };
    return std::ranges::any_of(
        std::ranges::equal_range(table.routes, application.name, {}, name_of_route),
        [&application](const Route& route) {
            const std::vector<Domain>& domains = route.application.domains;
            return port_key(route.application) == port_key(application) &&
                   std::ranges::find_first_of(domains, application.domains) != domains.end();
        });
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
    bool is_changed = false;
    for (auto& [name, member] : member_changes) {
        const std::set<SiteKey> unstored_before = std::exchange(member.unstored, {});
        if (member.unaccepted.empty() || addresses.refusal(name)) continue;
        std::set<SiteKey>& unstored = member.unstored;
        const RouteIndex& routes = index ? *index : index.emplace(*table);
        const Announcement& announcement = backends.at(name).in_force();
        const bool is_balancer = backends.at(name).told.role == Role::LoadBalancer;
        std::erase_if(member.unaccepted, [&, &sender = name](const OptionChange& change) {
            if (sites.at(change.option()).includes(change)) return true;
            const auto is_trusted = [&](const std::string& relay) {
                return is_trusted_relay(relay, change.application);
            };
            if (!may_announce(sender, change.application) ||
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

void Registry::State::change_announcements() {
    for (auto& [name, backend] : backends) {
        if (std::exchange(backend.changes_hash, sites.changes_hash()) == sites.changes_hash())
            continue;
        backend.changed.reset();
        member_changes[name].superseded.clear();
        auto changed = apply_changes(backend.announced().applications, sites);
        if (!changed || changed->applications == backend.announced().applications) continue;
        auto announcement = std::make_shared<Announcement>(backend.announced());
        announcement->applications = std::move(changed->applications);
        backend.changed = std::move(announcement);
        member_changes[name].superseded = std::move(changed->superseded);
    }
}

/// A site is not routed for the first time while one of its backends may know a newer password. It
/// is not routed at all while this balancer has no room for one of its guards.
void Registry::State::close_unfetched(RoutingTable& next, TableBuild& build,
                                      std::span<const SiteMemory::Announced> announced) {
    std::set<std::pair<Name, SiteKey>> waiting;
    for (const SiteMemory::Announced& each : announced) {
        const auto known = member_changes.find(*each.member);
        const bool lacks_room = known != member_changes.end() && !known->second.unstored.empty();
        if (!lacks_room && !awaits_changes_of(*each.member)) continue;
        const Name& name = each.application->name;
        const std::vector<SiteKey> keys = SiteKey::all_of(*each.application);
        const auto close = [&] {
            for (const SiteKey& key : keys) waiting.emplace(name, key.host());
        };
        const auto is_unstored = [&](auto& key) { return known->second.unstored.contains(key); };
        if (lacks_room && std::ranges::any_of(keys, is_unstored)) {
            close();
            build.refusals.add(backends.at(*each.member).shown_name, name.text(),
                               "the balancer has no room to store this site's guards; remove sites "
                               "that are no longer served with `scrimplb release`");
        }
        if (!awaits_changes_of(*each.member) || is_routed_on_its_domain(*table, *each.application))
            continue;
        const Instant overdue_at = backends.at(*each.member).since + changes_overdue_after;
        if (!is_simulated) close();
        if (latest < overdue_at) {
            shifts_at = std::min(shifts_at, overdue_at);
            continue;
        }
        build.refusals.add(backends.at(*each.member).shown_name, name.text(),
                           "the balancer cannot fetch this machine's latest options; check that "
                           "the gossip port is open for TCP in both directions");
    }
    if (waiting.empty()) return;
    std::erase_if(next.routes, [&](const Route& route) {
        const auto is_waiting = [&](const SiteKey& key) {
            return waiting.contains({route.application.name, key.host()});
        };
        if (std::ranges::none_of(SiteKey::all_of(route.application), is_waiting)) return false;
        if (!is_stream(route.application.protocol))
            next.closed.push_back(place_of(route.application));
        return true;
    });
    sort_and_deduplicate(next.closed);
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
    if (state_->sites.merge(changes)) state_->schedule_rebuild(now);
}

void Registry::expect_changes() {
    state_->exchanges_changes = true;
}

const SiteMemory& Registry::changes() const {
    return state_->sites;
}

std::optional<std::vector<OptionChange>> Registry::changes_for(
    const std::string& member, const std::set<SiteKey>& hosts) const {
    const auto known = state_->backends.find(member);
    if (known == state_->backends.end() || !known->second.confirmed) return std::nullopt;
    std::vector<OptionChange> found;
    for (const auto& [key, site] : changes().sites()) {
        if (site.changes.empty() || !hosts.contains(key.host())) continue;
        for (const auto& [option_key, option] : site.changes)
            std::ranges::copy(option.latest(), std::back_inserter(found));
    }
    std::erase_if(found,
                  [&](auto& each) { return !state_->may_announce(member, each.application); });
    return found;
}

std::span<const SupersededOption> Registry::superseded(const std::string& member) const {
    const auto known = state_->member_changes.find(member);
    if (known == state_->member_changes.end()) return {};
    return known->second.superseded;
}

std::vector<FileValue> Registry::values_replaced_by(std::span<const OptionChange> changes) const {
    std::multimap<SiteKey, std::string> keys;
    std::set<FileValue> values;
    for (const OptionChange& each : changes) {
        if (each.source != ChangeSource::Set) continue;
        const SiteKey& site = keys.emplace(each.site(), each.key)->first;
        for (const auto& [key, rule] : state_->sites.at(site).rules) {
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
    for (const auto& [name, backend] : state_->backends) {
        std::ranges::for_each(backend.announced().applications, add);
        std::ranges::for_each(backend.in_force().applications, add);
    }
    for (const FailoverRecord& each : state_->failovers.records())
        std::ranges::for_each(each.guards, add);
    return {values.begin(), values.end()};
}

std::span<const Application> Registry::announced_by(const std::string& member) const {
    const auto known = state_->backends.find(member);
    if (known == state_->backends.end()) return {};
    return known->second.announced().applications;
}

}  // namespace scrimp::service
