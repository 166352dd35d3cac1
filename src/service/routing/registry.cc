// How the registry decides, beyond the rules in registry.h.
//
// Traffic: an application's traffic goes to its healthy backends. Their condition is what they
// announce (service/application/conditions.h), unless this balancer found something else
// (handle_unavailable) or its operator put them into maintenance (set_maintenance).
// service/upstreams/upstream_history.h chooses among them, with slow start and damping. A suspected
// member stays routed until a probe finds something: the proxy's own retry costs less than false
// alarms would.
//
// Standbys: service/sites/failovers.h decides first whether the regular backends or the standbys
// of an application take part in that choice.
//
// Claims: backends that are starting (first checks under way) or draining do not count for their
// application's claim.
//
// Closed places (service/table/places.h): an application without a usable backend loses
// its route but keeps its name and domains, which are closed. The same happens to applications that
// this balancer does not support and, to sites whose last backend is gone (site_memory.h).
//
// Guards: backends that disagree about access control are refused the weaker rules, and the
// strictest apply. This includes backends without a route (service/routing/guards.h). The rule of
// a backend that is gone only fills a gap (site_memory.h).
//
// Refusals: the operator decides which member may announce what (service/admission/admission.h).
// Anything else is refused like any other fault, and so is a member that does not run at its
// address (service/members/address_claims.h).
//
// Restart: the registry starts with the remembered backends (restore), so a restarted balancer
// never empties a running configuration. A remembered backend stays routed until the cluster
// reports it. If the cluster has not done so within a grace period, the backend stays until a probe
// of its ports finds it gone (MissingBackend): a healthy backend may have a dead agent. The period
// also runs while the balancer meets nobody, since strangers may have all the old addresses.
//
// Lists: a list too long for metadata arrives separately (handle_list). Until then the member's
// previous complete list stays in force, or the applications in its metadata if there is none. So a
// backend loses nothing while its list changes or cannot be fetched; backends() shows which lists
// are incomplete. Such previous lists take at most past_lists_bytes_max; the oldest are dropped
// first. service/queries/exchange.h limits the current lists.
#include "service/routing/registry.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/assert.h"
#include "base/strings.h"
#include "service/routing/registry_state.h"

namespace scrimp::service {
namespace {

swim::MemberEvent death_of(const std::string& name, const AnnouncedBackend& backend) {
    auto profile = std::make_shared<const swim::Profile>(
        swim::Profile{.name = name, .endpoint = backend.endpoint, .metadata = backend.metadata});
    return {swim::Change::Failed, {.profile = std::move(profile), .state = swim::State::Dead}};
}

}  // namespace

bool Registry::State::any_unconfirmed() const {
    return std::ranges::any_of(backends, [](const auto& b) { return !b.second.confirmed; });
}

bool Registry::State::fold(const swim::Profile& profile) {
    const auto known = backends.find(profile.name);
    if (known != backends.end() && known->second.endpoint == profile.endpoint &&
        known->second.metadata == profile.metadata) {
        known->second.confirmed = true;
        return false;
    }
    AnnouncedBackend backend =
        read_announced_backend(profile.name, profile.endpoint, profile.metadata, true);
    backend.since = latest;
    bool said_nothing = true;
    if (known == backends.end()) {
        if (begun_at && latest - *begun_at >= own_start) {
            history.note_newcomer(latest, profile.name);
        }
    } else {
        AnnouncedBackend& before = known->second;
        said_nothing = before.says_nothing();
        backend.since = before.since;
        if (before.endpoint.ip != backend.endpoint.ip) history.drop_findings(profile.name);
        const ListPointer list = before.list;
        // Otherwise what it announced before stays in force, as the list that it inherits.
        if (!backend.told.rest || (!list && !before.complete)) {
            remember_sites(profile.name, before, backend.told.applications);
        }
        if (backend.told.rest) backend.inherit(latest, before);
        // An inherited list has not changed.
        if (list || !backend.list) {
            note_changes(profile.name, list ? list->announcement : before.told, backend.in_force());
        }
    }
    const bool nothing = said_nothing && backend.says_nothing();
    backends.insert_or_assign(profile.name, std::move(backend));
    return !nothing;
}

void Registry::State::note_changes(const std::string& name, const Announcement& before,
                                   const Announcement& after) {
    const auto note = [&](const Name& application, std::uint16_t port, const std::string& host,
                          Availability earlier) {
        const Availability later = condition_of(after.conditions, application, port, host).state;
        if (earlier == later) return;
        const std::string& text = application.text();
        history.note_change(latest, name, port == 0 ? text : instance_name(text, port), earlier,
                            later);
    };
    for (const auto& [application, condition, port, host] : before.conditions) {
        note(application, port, host, condition.state);
    }
    for (const auto& [application, condition, port, host] : after.conditions) {
        if (condition_of(before.conditions, application, port, host).state ==
            Availability::Healthy) {
            note(application, port, host, Availability::Healthy);
        }
    }
    if (history.config().slow_start == Duration::zero()) return;
    for (const Application& application : after.applications) {
        const bool is_new = !std::ranges::binary_search(before.applications, application.name, {},
                                                        &Application::name);
        if (is_new) note(application.name, 0, "", Availability::Initial);
    }
}

bool Registry::State::drop(const std::string& name, swim::Change change) {
    const auto known = backends.find(name);
    if (known == backends.end()) return false;
    const AnnouncedBackend& backend = known->second;
    const bool nothing = backend.says_nothing();
    const Announcement& announcement = backend.in_force();
    const bool was_well = announcement.conditions.size() < announcement.applications.size();
    if (change == swim::Change::Failed && was_well) history.note_failed(latest, name);
    if (change == swim::Change::Failed) caches.handle_failed(backend.shown_name);
    remember_sites(name, backend, {});
    history.note_gone(name);
    member_changes.erase(name);
    backends.erase(known);
    return !nothing;
}

ListPointer Registry::State::read_list(const ListDigest& digest, const ListText& text) {
    Reading& known = readings[digest];
    if (known.list && !known.text.expired()) return known.list;
    ReadList read{.announcement = {}, .fault = {}, .bytes = text->size()};
    if (Result<Announcement> announcement = parse_list(*text)) {
        read.announcement = *std::move(announcement);
    } else {
        read.fault = "its list of applications " + announcement.error().message;
    }
    known = {text, std::make_shared<const ReadList>(std::move(read))};
    return known.list;
}

bool Registry::State::take_list(AnnouncedBackend& backend, const ListText& text,
                                const std::string& source) {
    ListPointer list = read_list(backend.told.rest->digest, text);
    // The previous list stays in force until the member announces another one.
    backend.list_fault = list->fault;
    if (!list->fault.empty()) return false;
    backend.list_fault = count_fault(*backend.told.rest, list->announcement);
    backend.set_list(std::move(list));
    backend.list_source = source;
    backend.list_until = latest;
    backend.complete = true;
    return true;
}

void Registry::State::schedule_rebuild(Instant now) {
    if (rebuild_at != never) return;
    rebuild_at = std::max(now, may_rebuild_at);
}

Instant Registry::State::next_rebuild() const {
    return std::max(std::min(rebuild_at, shifts_at), changes_awaited_until);
}

void Registry::State::await_cluster(Instant now) {
    waits = !backends.empty();
    grace_ends = waits ? now + confirmation_grace : never;
}

Registry::Registry(std::vector<std::uint16_t> reserved_ports, RoutingPolicy policy,
                   RotationConfig rotation)
    : state_(std::make_unique<State>()) {
    state_->reserved_ports = std::move(reserved_ports);
    state_->policy = std::move(policy);
    state_->history.set_config(rotation);
}

Registry::~Registry() = default;

void Registry::restore(Instant now, const std::vector<SnapshotMember>& backends,
                       const RoutingMemory& routing, std::int64_t known_at) {
    State& state = *state_;
    advance(state.latest, now);
    state.remembered_at = known_at;
    state.is_restored = true;
    state.own_table().closed = sorted_unique(routing.closed);
    state.sites.merge(routing.records, [](const std::string&) { return false; });
    state.failovers.restore(now, routing.failovers);
    state.caches.restore(routing.caches);
    state.targets.restore(routing.targets);
    state.logins = routing.logins.value_or(LoginFindings());
    state.lost_guards = routing.lost_guards;
    if (state.lost_guards) {
        state.served_before_loss =
            parse_guard_record(state.lost_guards->record).value_or(RoutingTable());
    }
    const ListTexts texts = lists_of(backends);
    for (const SnapshotMember& remembered : backends) {
        AnnouncedBackend backend = read_announced_backend(
            remembered.member_name, remembered.endpoint, remembered.metadata, false);
        backend.since = now;
        if (backend.told.role == Role::Unknown) continue;
        if (backend.told.rest) {
            const auto text = texts.find(backend.told.rest->digest);
            if (text != texts.end()) {
                (void)state.take_list(backend, text->second, std::string(source_memory));
            }
        }
        state.backends.insert_or_assign(remembered.member_name, std::move(backend));
        state.addresses.handle_member(now, remembered.member_name, remembered.endpoint, false);
        if (std::ranges::count(remembered.waiting, waits_whole) > 0) {
            state.addresses.distrust(now, remembered.member_name);
        }
    }
    state.await_cluster(now);
    state.seat_holders(backends);
    state.rebuild();
    if (!routing.logins) state.exempt_logins();
}

void Registry::note_waiting(std::vector<SnapshotMember>& backends) const {
    for (SnapshotMember& each : backends) {
        each.waiting.clear();
        if (state_->addresses.refusal(each.member_name)) {
            each.waiting = {std::string(waits_whole)};
            continue;
        }
        for (const Application& application : applications_of(each.member_name)) {
            std::vector<Application> parts = state_->with_rules(each.member_name, application);
            const auto has_routes = [this](const Application& part) {
                return is_held(table().routes, part);
            };
            if (parts.empty() ? has_routes(application) : std::ranges::all_of(parts, has_routes)) {
                continue;
            }
            each.waiting.push_back(application.name.text());
            if (each.waiting.size() <= waiting_max) continue;
            each.waiting = {std::string(waits_whole)};
            break;
        }
    }
}

void Registry::handle_event(Instant now, const swim::MemberEvent& event) {
    State& state = *state_;
    advance(state.latest, now);
    SCRIMP_ASSERT(event.member.profile != nullptr);
    const swim::Profile& profile = *event.member.profile;
    if (!state.begun_at) state.begun_at = now;
    if (state.waits) {
        state.waits = false;
        state.grace_ends = now + confirmation_grace;
    }
    const bool gone = event.change == swim::Change::Left || event.change == swim::Change::Failed;
    const auto known = state.backends.find(profile.name);
    // A member that is new or confirmed now may have withdrawn something, even if it says nothing.
    const bool is_back = !gone && (known == state.backends.end() || !known->second.confirmed) &&
                         !state.sites.sites().empty();
    // Failovers depend on whether other balancers and former standbys are members.
    const bool affects_failovers =
        !state.failovers.empty() && (gone || known == state.backends.end());
    const bool changed = (gone ? state.drop(profile.name, event.change) : state.fold(profile)) ||
                         is_back || affects_failovers;
    if (gone) {
        state.addresses.handle_gone(profile.name);
    } else if (event.change == swim::Change::Suspected) {
        state.addresses.handle_suspected(profile.name);
    } else {
        state.addresses.handle_member(now, profile.name, profile.endpoint);
    }
    state.await_changes(profile.name);
    if (state.grace_ends != never && !state.any_unconfirmed()) state.grace_ends = never;
    // The first answer brings a rebuild, which would otherwise have to wait for the pause.
    const bool is_awaited = !gone && state.addresses.is_awaited(profile.name);
    if (state.addresses.take_changed() || (changed && !is_awaited)) state.schedule_rebuild(now);
}

void Registry::set_own_name(const std::string& name) {
    state_->own_name = name;
}

void Registry::handle_own(Instant now, const swim::Profile& own) {
    State& state = *state_;
    advance(state.latest, now);
    if (state.fold(own)) state.schedule_rebuild(now);
    state.addresses.handle_self(now, own.name, own.endpoint);
    if (state.addresses.take_changed()) state.schedule_rebuild(now);
}

std::optional<std::size_t> Registry::handle_list(Instant now, const std::string& member_name,
                                                 const ListDigest& digest, const ListText& text,
                                                 const std::string& source) {
    State& state = *state_;
    advance(state.latest, now);
    const auto found = state.backends.find(member_name);
    if (found == state.backends.end()) return std::nullopt;
    AnnouncedBackend& backend = found->second;
    if (!backend.told.rest || backend.told.rest->digest != digest || backend.complete) {
        return std::nullopt;
    }
    state.schedule_rebuild(now);
    const AnnouncedBackend before = backend;
    if (!state.take_list(backend, text, source)) return std::nullopt;
    state.remember_sites(member_name, before, backend.in_force().applications);
    state.note_changes(member_name, before.in_force(), backend.in_force());
    return backend.in_force().applications.size();
}

void Registry::set_policy(Instant now, RoutingPolicy policy) {
    advance(state_->latest, now);
    if (policy == state_->policy) return;
    if (policy.overrides != state_->policy.overrides) ++state_->policy_revision;
    state_->policy = std::move(policy);
    state_->schedule_rebuild(now);
}

void Registry::set_admission(Instant now, AdmissionConfig admission) {
    advance(state_->latest, now);
    if (admission == state_->admission.config()) return;
    state_->admission = Admission(std::move(admission));
    state_->schedule_rebuild(now);
}

void Registry::set_host(Instant now, OwnHost host) {
    advance(state_->latest, now);
    state_->addresses.set_host(now, std::move(host));
    if (state_->addresses.take_changed()) state_->schedule_rebuild(now);
}

void Registry::handle_name_answered(Instant now, const std::string& member_name,
                                    const Endpoint& endpoint, std::optional<bool> is_there,
                                    bool is_probed) {
    advance(state_->latest, now);
    state_->addresses.handle_answer(now, member_name, endpoint, is_there, is_probed);
    if (state_->addresses.take_changed()) state_->schedule_rebuild(now);
}

void Registry::handle_clock(Instant now, std::int64_t unix_seconds) {
    advance(state_->latest, now);
    state_->unix_seconds = unix_seconds;
    state_->clock_at = now;
}

void Registry::set_rotation(Instant now, const RotationConfig& rotation) {
    advance(state_->latest, now);
    if (rotation == state_->history.config()) return;
    state_->history.set_config(rotation);
    state_->schedule_rebuild(now);
}

void Registry::set_maintenance(Instant now, MaintenanceList maintenance) {
    State& state = *state_;
    advance(state.latest, now);
    if (maintenance == state.maintenance) return;
    const MaintenanceList before = std::exchange(state.maintenance, std::move(maintenance));
    for (const auto& [name, backend] : state.backends) {
        const std::string& shown = backend.shown_name;
        if (!before.concerns(shown) && !state.maintenance.concerns(shown)) continue;
        for (const Application& application : backend.in_force().applications) {
            const std::string& text = application.name.text();
            const bool was_out = before.find(shown, text) != nullptr;
            const bool is_out = state.maintenance.find(shown, text) != nullptr;
            if (was_out == is_out) continue;
            constexpr auto out = Availability::Maintenance;
            constexpr auto in = Availability::Healthy;
            state.history.note_change(now, name, text, was_out ? out : in, is_out ? out : in);
        }
    }
    state.schedule_rebuild(now);
}

void Registry::handle_unavailable(Instant now, const std::string& member_name,
                                  const Endpoint& endpoint, std::string_view reason,
                                  std::string_view stays) {
    State& state = *state_;
    advance(state.latest, now);
    if (!state.backends.contains(member_name)) return;
    const bool is_failure = is_announced_healthy(member_name, endpoint);
    if (state.history.note_unavailable(now, member_name, endpoint, reason, stays, is_failure)) {
        state.schedule_rebuild(now);
    }
}

void Registry::handle_available(Instant now, const std::string& member_name,
                                const Endpoint& endpoint) {
    advance(state_->latest, now);
    if (state_->history.note_available(now, member_name, endpoint)) {
        state_->schedule_rebuild(now);
    }
}

void Registry::set_outliers(Instant now, const OutlierFindings& findings) {
    advance(state_->latest, now);
    if (state_->history.set_outliers(findings)) state_->schedule_rebuild(now);
}

bool Registry::handle_response(Instant now, const InstanceKey& instance, bool is_sparse) {
    advance(state_->latest, now);
    if (!state_->slow.handle_response(now, instance, is_sparse)) return false;
    state_->schedule_rebuild(now);
    return true;
}

void Registry::handle_blackout(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    state.remembered_at = state.unix_now();
    for (auto& [name, backend] : state.backends) {
        if (!backend.lives_on_the_past()) backend.list_until = now;
        backend.confirmed = false;
    }
    state.addresses.handle_blackout();
    state.await_cluster(now);
}

void Registry::set_forgotten(Instant now, std::map<std::string, std::int64_t> members) {
    State& state = *state_;
    advance(state.latest, now);
    if (members == state.forgotten) return;
    for (const auto& [member, until] : members) {
        const auto known = state.forgotten.find(member);
        if (known == state.forgotten.end() || known->second != until) {
            state.failovers.forget_standby(member);
        }
    }
    state.forgotten = std::move(members);
    for (const auto& [name, backend] : state.backends) {
        if (!backend.confirmed && is_forgotten(name, now)) {
            state.unheard.push_back({death_of(name, backend)});
        }
    }
    state.schedule_rebuild(now);
}

bool Registry::is_unconfirmed(const std::string& shown_name) const {
    return std::ranges::any_of(state_->backends, [&](const auto& each) {
        return !each.second.confirmed && printable(each.first) == shown_name;
    });
}

bool Registry::is_forgotten(const std::string& member_name, Instant died_at) const {
    const State& state = *state_;
    const auto decision = state.forgotten.find(printable(member_name));
    const auto backend = state.backends.find(member_name);
    if (decision == state.forgotten.end() || backend == state.backends.end()) return false;
    const auto since_clock = std::chrono::floor<std::chrono::seconds>(died_at - state.clock_at);
    return !backend->second.confirmed ||
           state.unix_seconds + since_clock.count() <= decision->second;
}

void Registry::handle_deadline(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    if (now >= state.grace_ends) {
        state.grace_ends = never;
        for (const auto& [name, backend] : state.backends) {
            if (!backend.confirmed) state.unheard.push_back({death_of(name, backend)});
        }
    }
    state.addresses.handle_deadline(now);
    if (now < state.next_rebuild()) return;
    state.changes_awaited_until = Instant::min();
    state.rebuild_at = never;
    Duration pause = rebuild_pause_least;
    for (const auto& [name, backend] : state.backends) {
        pause += std::ssize(backend.in_force().applications) * rebuild_pause_each;
    }
    state.may_rebuild_at = now + std::min(pause, rebuild_pause);
    state.rebuild();
}

std::optional<RegistryAction> Registry::poll_action() {
    State& state = *state_;
    if (!state.unreported.empty()) {
        Refusal refusal = std::move(state.unreported.front());
        state.unreported.pop_front();
        return refusal;
    }
    if (!state.unheard.empty()) {
        MissingBackend unheard = std::move(state.unheard.front());
        state.unheard.pop_front();
        return unheard;
    }
    if (std::optional<AskName> ask = state.addresses.poll_action()) return *std::move(ask);
    if (!std::exchange(state.table_changed, false)) return std::nullopt;
    return TableChanged{};
}

bool Registry::is_displaced(const std::string& member_name) const {
    return state_->addresses.is_displaced(member_name);
}

bool Registry::knows(const std::string& member_name) const {
    return state_->backends.contains(member_name);
}

Instant Registry::next_deadline() const {
    return std::min(
        {state_->grace_ends, state_->next_rebuild(), state_->addresses.next_deadline()});
}

const RoutingPolicy& Registry::policy() const {
    return state_->policy;
}

const RoutingTable& Registry::table() const {
    return *state_->table;
}

std::shared_ptr<const RoutingTable> Registry::shared_table() const {
    return state_->table;
}

std::optional<std::uint64_t> Registry::settled_revision() const {
    if (state_->rebuild_at != never) return std::nullopt;
    return state_->table->revision;
}

const std::vector<Refusal>& Registry::refusals() const {
    return state_->refusals;
}

std::vector<BackendView> Registry::backends() const {
    std::vector<BackendView> views;
    views.reserve(state_->backends.size());
    for (const auto& [name, backend] : state_->backends) {
        views.push_back({.member_name = backend.shown_name,
                         .applications = backend.in_force().applications,
                         .source = backend.source(),
                         .complete = backend.complete,
                         .address = backend.endpoint.ip_text()});
    }
    return views;
}

std::vector<UpstreamStatus> Registry::statuses() const {
    std::vector<UpstreamStatus> statuses =
        upstream_statuses(state_->latest, state_->backends, state_->history, *state_->table);
    for (UpstreamStatus& each : statuses) {
        if (each.in_rotation && has_timed_out(each.condition) &&
            state_->slow.keeps({each.application->name.folded(), each.endpoint})) {
            each.note = "kept: it is slow, but still completes requests";
        }
        state_->failovers.describe(each);
        const std::string* const untrusted =
            state_->targets.rejection(each.application->name, each.endpoint);
        if (untrusted != nullptr && each.in_rotation) {
            each.condition = {Availability::Unhealthy, *untrusted};
            each.is_outlier = true;
        }
        const Condition* const said =
            state_->maintenance.find(each.member_name, each.application->name.text());
        if (said == nullptr) continue;
        each.condition = *said;
        each.is_outlier = false;
        each.note = "set on this balancer";
    }
    return statuses;
}

std::vector<Endpoint> Registry::endpoints_of(const std::string& member_name) const {
    const auto known = state_->backends.find(member_name);
    return known == state_->backends.end() ? std::vector<Endpoint>() : known->second.endpoints();
}

std::span<const Application> Registry::applications_of(const std::string& member_name) const {
    const auto known = state_->backends.find(member_name);
    if (known == state_->backends.end()) return {};
    return known->second.in_force().applications;
}

std::size_t Registry::announced_by_all() const {
    std::size_t count = 0;
    for (const auto& [name, backend] : state_->backends) {
        count += backend.in_force().applications.size();
    }
    return count;
}

std::vector<std::string> Registry::announcing(const std::string& after, std::size_t most) const {
    const auto& backends = state_->backends;
    std::vector<std::string> names;
    auto at = backends.upper_bound(after);
    for (std::size_t left = backends.size(); left > 0 && names.size() < most; --left, ++at) {
        if (at == backends.end()) at = backends.begin();
        if (!at->second.in_force().applications.empty()) names.push_back(at->first);
    }
    return names;
}

bool Registry::is_announced_healthy(const std::string& member_name,
                                    const Endpoint& endpoint) const {
    const auto known = state_->backends.find(member_name);
    if (known == state_->backends.end()) return false;
    const Announcement& announcement = known->second.in_force();
    return std::ranges::any_of(announcement.applications, [&](const Application& application) {
        return known->second.endpoint_of(application) == endpoint &&
               condition_of(announcement.conditions, application).state == Availability::Healthy;
    });
}

std::unique_ptr<const Registry> Registry::simulate(const std::string& member_name,
                                                   std::vector<Application> applications,
                                                   std::span<const OptionChange> changes) const {
    const auto known = state_->backends.find(member_name);
    if (known == state_->backends.end() || !known->second.complete) return nullptr;
    auto copy = std::make_unique<Registry>();
    copy->state_ = std::make_unique<State>(*state_);
    State& state = *copy->state_;
    state.is_simulated = true;
    if (state.rebuild_at != never) state.rebuild();
    ReadList list{.announcement = known->second.in_force(), .fault = {}};
    list.announcement.applications = sorted_unique(std::move(applications));
    state.remember_sites(member_name, known->second, list.announcement.applications);
    AnnouncedBackend& backend = state.backends.at(member_name);
    backend.set_list(std::make_shared<const ReadList>(std::move(list)));
    std::ranges::copy(changes, std::back_inserter(state.member_changes[member_name].unaccepted));
    backend.confirmed = true;
    state.rebuild();
    return copy;
}

std::optional<std::uint64_t> Registry::revision_with(const std::string& member_name,
                                                     const ListDigest& digest) const {
    const auto known = state_->backends.find(member_name);
    if (known == state_->backends.end() || !known->second.complete) return std::nullopt;
    if (state_->addresses.is_awaited(member_name)) return std::nullopt;
    if (state_->awaits_changes_of(member_name)) return std::nullopt;
    if (digest_of(text_of(known->second.metadata)) != digest) return std::nullopt;
    return settled_revision();
}

}  // namespace scrimp::service
