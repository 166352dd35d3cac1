// How the registry decides, beyond the rules in registry.h.
//
// Traffic: an application's traffic goes to its healthy backends. Their condition is what they
// announce (service/application/conditions.h), unless this balancer found something else
// (handle_unavailable) or its operator put them into maintenance (set_maintenance).
// service/routing/upstream_history.h chooses among them, with slow start and damping. A suspected
// member stays routed until a probe finds something: the proxy's own retry costs less than false
// alarms would.
//
// Claims: backends that are starting (first checks under way) or draining do not count for their
// application's claim.
//
// Closed places (service/routing/places.h): an application without a usable backend loses
// its route but keeps its name and domains, which are closed. The same happens to applications that
// this balancer does not support and, for a while, to those whose last backend is gone.
//
// Guards: backends that disagree about access control are refused the weaker rules, and the
// strictest apply. This includes backends without a route (service/routing/guards.h) and,
// for a while, those that are gone (service/routing/reservations.h).
//
// Refusals: the operator decides which member may announce what (service/admission/admission.h).
// Anything else is refused like any other fault, and so is a member that does not run at its
// address (service/routing/address_claims.h).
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
#include <deque>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/assert.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/announced_backend.h"
#include "service/routing/places.h"
#include "service/routing/route_builder.h"

namespace scrimp::service {
namespace {

swim::MemberEvent death_of(const std::string& name, const AnnouncedBackend& backend) {
    auto profile = std::make_shared<const swim::Profile>(
        swim::Profile{.name = name, .endpoint = backend.endpoint, .metadata = backend.metadata});
    return {swim::Change::Failed, {.profile = std::move(profile), .state = swim::State::Dead}};
}

/// How often to check whether reservations have ended. The wall clock may jump, so the pause has a
/// maximum.
constexpr std::int64_t look_seconds_min = 60;
constexpr std::int64_t look_seconds_max = 3600;

/// Whether the backend's announcement is complete and readable but lacks the application.
bool withdraws(const AnnouncedBackend& backend, const Application& application) {
    if (!backend.complete || !backend.fault.empty() || !backend.list_fault.empty()) return false;
    const auto may_be_it = [&](const Rejection& rejection) {
        return rejection.application.empty() || rejection.application == "others" ||
               rejection.application == application.name.text();
    };
    return std::ranges::none_of(backend.told.rejections, may_be_it) &&
           std::ranges::none_of(backend.in_force().rejections, may_be_it);
}

}  // namespace

/// The parsed form of a list. It is reused for as long as someone, such as an Exchange, holds the
/// text, so a repeated announcement is not parsed again.
struct Reading {
    std::weak_ptr<const std::string> text;
    ListPointer list;
};

struct Registry::State {
    std::vector<std::uint16_t> reserved_ports;
    std::string own_name;  ///< Of this balancer, if it serves applications, too.
    RoutingPolicy policy;
    Admission admission{AdmissionConfig{}};
    std::int64_t unix_seconds = 0;  ///< The wall clock at `clock_at`.
    Instant clock_at{};
    UpstreamHistory history{RotationConfig{}};
    MaintenanceList maintenance;
    AddressClaims addresses;
    std::map<ListDigest, Reading> readings;
    std::map<std::string, AnnouncedBackend> backends;  ///< By the unescaped member name.
    Reservations reservations;
    RoutingTable table;
    std::vector<Refusal> refusals;  ///< Sorted.
    std::deque<Refusal> unreported;
    std::deque<MissingBackend> unheard;
    bool table_changed = false;
    bool waits = false;  ///< For the first event of the cluster after restore().
    Instant grace_ends = never;
    Instant rebuild_at = never;
    Instant shifts_at = never;  ///< Next step of a slow start, or end of a damping or permit.
    std::optional<Instant> rebuilt_at;
    std::optional<Instant> begun_at;  ///< The first event of the cluster.
    Instant latest = Instant::min();

    [[nodiscard]] bool any_unconfirmed() const {
        return std::ranges::any_of(backends, [](const auto& b) { return !b.second.confirmed; });
    }

    /// Takes a member's announcement. Returns whether the table or the refusals may change.
    bool fold(const swim::Profile& profile) {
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
            // An application missing from the new announcement may be in its unreadable part.
            if (!backend.fault.empty() || !backend.told.rejections.empty()) {
                reserve(profile.name, before.in_force(), Parting::Unreadable);
            }
            backend.since = before.since;
            if (before.endpoint.ip != backend.endpoint.ip) history.drop_findings(profile.name);
            const ListPointer list = before.list;
            if (backend.told.rest) backend.inherit(latest, before);
            // An inherited list has not changed.
            if (list || !backend.list) {
                note_changes(profile.name, list ? list->announcement : before.told,
                             backend.in_force());
            }
        }
        const bool nothing = said_nothing && backend.says_nothing();
        backends.insert_or_assign(profile.name, std::move(backend));
        return !nothing;
    }

    void note_changes(const std::string& name, const Announcement& before,
                      const Announcement& after) {
        const auto note = [&](const Name& application, std::uint16_t port, Availability earlier) {
            const Availability later = condition_of(after.conditions, application, port).state;
            if (earlier == later) return;
            const std::string& text = application.text();
            history.note_change(latest, name, port == 0 ? text : instance_name(text, port), earlier,
                                later);
        };
        for (const auto& [application, condition, port] : before.conditions) {
            note(application, port, condition.state);
        }
        for (const auto& [application, condition, port] : after.conditions) {
            if (condition_of(before.conditions, application, port).state == Availability::Healthy) {
                note(application, port, Availability::Healthy);
            }
        }
        if (history.config().slow_start == Duration::zero()) return;
        for (const Application& application : after.applications) {
            const bool is_new = !std::ranges::binary_search(before.applications, application.name,
                                                            {}, &Application::name);
            if (is_new) note(application.name, 0, Availability::Initial);
        }
    }

    /// Removes a member that is gone. Returns whether the table or the refusals may change.
    bool drop(const std::string& name, swim::Change change) {
        const auto known = backends.find(name);
        if (known == backends.end()) return false;
        const AnnouncedBackend& backend = known->second;
        const bool nothing = backend.says_nothing();
        const Announcement& announcement = backend.in_force();
        const bool was_well = announcement.conditions.size() < announcement.applications.size();
        if (change == swim::Change::Failed && was_well) history.note_failed(latest, name);
        reserve(name, announcement,
                change == swim::Change::Failed ? Parting::Crashed : Parting::Left);
        history.note_gone(name);
        backends.erase(known);
        return !nothing;
    }

    // Closed places.
    [[nodiscard]] std::int64_t unix_now() const;
    enum class Parting : std::uint8_t { Left, Crashed, Unreadable };
    /// Reserves places of applications that the member may no longer announce.
    void reserve(const std::string& name, const Announcement& before, Parting parting);
    bool handle_declared_gone(const std::string& name);
    void end_reservations();
    /// Puts the closed places of the previous run into the first table, like seat_holders() does
    /// for routes.
    void seat_closed(const std::vector<Reservation>& closed);
    void collect_misread(const AnnouncedBackend& backend, const AdmissionDecision& gate,
                         RouteBuilder& builder);
    void collect_refused(const std::string& name, const AnnouncedBackend& backend,
                         const AdmissionDecision& gate, RouteBuilder& builder,
                         std::deque<Application>& changed);
    void collect_reserved(RouteBuilder& builder, std::deque<Application>& changed,
                          std::deque<std::string>& names);

    /// Parses the list with this digest once for all members that announce it.
    ListPointer read_list(const ListDigest& digest, const ListText& text) {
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

    /// Returns whether the list is now in force.
    bool take_list(AnnouncedBackend& backend, const ListText& text, const std::string& source) {
        ListPointer list = read_list(backend.told.rest->digest, text);
        // The previous list stays in force until the member announces another one.
        backend.list_fault = list->fault;
        if (!list->fault.empty()) return false;
        backend.list_fault = count_fault(*backend.told.rest, list->announcement);
        backend.list = std::move(list);
        backend.list_source = source;
        backend.list_until = latest;
        backend.complete = true;
        return true;
    }

    void schedule_rebuild(Instant now) {
        if (rebuild_at != never) return;
        rebuild_at = rebuilt_at ? std::max(now, *rebuilt_at + rebuild_pause) : now;
    }

    /// Schedules a rebuild for the end of a permit. Because the wall clock may jump, it also
    /// schedules one every minute before and after.
    void await_end(const AdmissionDecision& gate) {
        if (!gate.expires()) return;
        const std::int64_t left = *gate.expires() - unix_seconds;
        const std::int64_t wait = left > 0 ? std::min(left, std::int64_t{60}) : 60;
        shifts_at = std::min(shifts_at, latest + std::chrono::seconds{wait});
    }

    /// Adds a member's applications to the builder and its refusals to the sheet. `changed` owns
    /// the applications that the operator's overrides produce, which the builder refers to.
    void collect(const std::string& name, const AnnouncedBackend& backend, RouteBuilder& builder,
                 RefusalList& sheet, std::deque<Application>& changed) {
        const std::string& member = backend.shown_name;
        for (const std::string* fault : {&backend.fault, &backend.list_fault}) {
            if (!fault->empty()) sheet.add(member, "", *fault);
        }
        const auto add_rejections = [&](const Announcement& announcement) {
            for (const Rejection& rejection : announcement.rejections) {
                sheet.add(member, rejection.application, rejection.reason);
            }
        };
        add_rejections(backend.told);
        if (backend.list) add_rejections(backend.list->announcement);
        const Announcement& announcement = backend.in_force();
        const AdmissionDecision gate =
            name == own_name
                ? AdmissionDecision()
                : admission.decide_for(name, backend.endpoint, backend.told.permit, unix_seconds);
        await_end(gate);
        const auto elsewhere = addresses.refusal(name);
        collect_misread(backend, gate, builder);
        if (gate.closed() || elsewhere) collect_refused(name, backend, gate, builder, changed);
        // A member without applications, such as another balancer, has nothing to refuse.
        if (gate.closed() && !announcement.applications.empty()) {
            return sheet.add(member, "", *gate.closed());
        }
        if (elsewhere) {
            if (elsewhere->empty() || announcement.applications.empty()) return;
            return sheet.add(member, "", *elsewhere);
        }
        for (const Application& announced_one : announcement.applications) {
            auto over = overridden(policy, name, announced_one);
            const Application& application =
                over ? changed.emplace_back(*std::move(over)) : announced_one;
            const auto refused = gate.refusal(application);
            const auto unrouted = [&](RouteBuilder::Say say) {
                builder.add_unrouted(
                    {{&application, &member}, has_guard(*application.options), say});
            };
            if (!refused && !reservations.empty()) reservations.handle_announced(application);
            if (std::ranges::count(reserved_ports, application.listen_port) > 0) {
                sheet.add(member, application.name.text(),
                          "listen-port: the balancer itself listens on " +
                              std::to_string(application.listen_port));
            } else if (const auto reason = unsupported(policy, application)) {
                sheet.add(member, application.name.text(), *reason);
                unrouted(refused ? RouteBuilder::Say::None : RouteBuilder::Say::First);
            } else if (refused) {
                sheet.add(member, application.name.text(), *refused);
                unrouted(RouteBuilder::Say::None);
            } else {
                const Endpoint endpoint = backend.endpoint_of(application);
                const Observation seen =
                    history.observe(latest, name, application.name.text(), endpoint);
                const Condition* const said = maintenance.find(member, application.name.text());
                const Condition& counts =
                    said != nullptr ? *said : condition_of(announcement.conditions, application);
                builder.add(application, member, endpoint, fitness_of(latest, counts, seen));
            }
        }
    }

    /// All backends are only remembered from now on.
    void await_cluster(Instant now) {
        waits = !backends.empty();
        grace_ends = waits ? now + confirmation_grace : never;
    }

    void rebuild() {
        std::erase_if(readings, [](const auto& entry) { return entry.second.text.expired(); });
        bound_past_lists(backends);
        history.prune(latest, [&](const std::string& name) {
            const auto known = backends.find(name);
            return known == backends.end() ? nullptr : &known->second.in_force();
        });
        shifts_at = history.next_change(latest);
        RefusalList sheet;
        std::deque<Application> changed;
        RouteBuilder builder(policy);
        std::deque<std::string> names;
        for (const auto& [name, backend] : backends) {
            collect(name, backend, builder, sheet, changed);
        }
        end_reservations();
        collect_reserved(builder, changed, names);
        RoutingTable next = builder.build(table, history.config().on_all_unhealthy, sheet);
        report(sheet.take());
        if (next.routes == table.routes && next.closed == table.closed) return;
        table.routes = std::move(next.routes);
        table.closed = std::move(next.closed);
        ++table.revision;
        table_changed = true;
    }

    /// Puts the applications that had routes in the previous run into the first table, so that they
    /// keep their claims.
    void seat_holders(const std::vector<SnapshotMember>& remembered) {
        const auto is_less = [](const Application* a, const Application* b) {
            return pool_order(*a, *b) < 0;
        };
        std::set<const Application*, decltype(is_less)> held(is_less);
        for (const SnapshotMember& each : remembered) {
            const auto known = backends.find(each.member_name);
            if (known == backends.end()) continue;
            const auto has_to_wait = [&each](std::string_view name) {
                return std::ranges::find(each.waiting, name) != each.waiting.end();
            };
            if (has_to_wait(waits_whole)) continue;
            for (const Application& application : known->second.in_force().applications) {
                if (has_to_wait(application.name.text())) continue;
                held.insert(&application);
            }
        }
        for (const Application* const application : held) {
            table.routes.push_back({.application = *application, .upstreams = {}});
        }
        std::ranges::sort(table.routes, {}, &Route::application);
    }

    void report(std::vector<Refusal> now_refused) {
        std::ranges::set_difference(now_refused, refusals, std::back_inserter(unreported));
        refusals = std::move(now_refused);
    }
};

Registry::Registry(std::vector<std::uint16_t> reserved_ports, RoutingPolicy policy,
                   RotationConfig rotation)
    : state_(std::make_unique<State>()) {
    state_->reserved_ports = std::move(reserved_ports);
    state_->policy = std::move(policy);
    state_->history.set_config(rotation);
}

Registry::~Registry() = default;

void Registry::restore(Instant now, const std::vector<SnapshotMember>& backends,
                       const std::vector<Reservation>& closed) {
    State& state = *state_;
    advance(state.latest, now);
    state.seat_closed(closed);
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
}

void Registry::note_waiting(std::vector<SnapshotMember>& backends) const {
    for (SnapshotMember& each : backends) {
        each.waiting.clear();
        if (state_->addresses.refusal(each.member_name)) {
            each.waiting = {std::string(waits_whole)};
            continue;
        }
        for (const Application& application : applications_of(each.member_name)) {
            const auto over = overridden(state_->policy, each.member_name, application);
            if (is_held(table().routes, over ? *over : application)) continue;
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
    bool changed = gone ? state.drop(profile.name, event.change) : state.fold(profile);
    if (event.change == swim::Change::Left && state.handle_declared_gone(profile.name)) {
        changed = true;
    }
    // A member that is back without an application gives up its reservation.
    changed = changed || state.reservations.has_any_of(profile.name);
    if (gone) {
        state.addresses.handle_gone(profile.name);
    } else if (event.change == swim::Change::Suspected) {
        state.addresses.handle_suspected(profile.name);
    } else {
        state.addresses.handle_member(now, profile.name, profile.endpoint);
    }
    if (state.grace_ends != never && !state.any_unconfirmed()) state.grace_ends = never;
    // The first answer brings a rebuild, which would otherwise have to wait for rebuild_pause.
    const bool is_awaited = !gone && state.addresses.is_awaited(profile.name);
    if (state.addresses.take_changed() || (changed && !is_awaited)) state.schedule_rebuild(now);
}

void Registry::set_own_name(const std::string& name) {
    state_->own_name = name;
}

void Registry::handle_own(Instant now, const swim::Profile& own,
                          const std::set<std::uint16_t>& local_ports) {
    State& state = *state_;
    advance(state.latest, now);
    const auto known = state.backends.find(own.name);
    const bool moved = known != state.backends.end() && known->second.local_ports != local_ports;
    if (state.fold(own) || moved) state.schedule_rebuild(now);
    state.backends.at(own.name).local_ports = local_ports;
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
    const ListPointer before = backend.list;
    if (!state.take_list(backend, text, source)) return std::nullopt;
    const Announcement& earlier = before ? before->announcement : backend.told;
    if (!backend.in_force().rejections.empty())
        state.reserve(member_name, earlier, State::Parting::Unreadable);
    state.note_changes(member_name, earlier, backend.in_force());
    return backend.in_force().applications.size();
}

void Registry::set_policy(Instant now, RoutingPolicy policy) {
    advance(state_->latest, now);
    if (policy == state_->policy) return;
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

void Registry::handle_blackout(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    for (auto& [name, backend] : state.backends) {
        if (!backend.lives_on_the_past()) backend.list_until = now;
        backend.confirmed = false;
    }
    state.addresses.handle_blackout();
    state.await_cluster(now);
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
    if (now < std::min(state.rebuild_at, state.shifts_at)) return;
    state.rebuild_at = never;
    state.rebuilt_at = now;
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
    return std::min({state_->grace_ends, state_->rebuild_at, state_->shifts_at,
                     state_->addresses.next_deadline()});
}

const RoutingTable& Registry::table() const {
    return state_->table;
}

std::optional<std::uint64_t> Registry::settled_revision() const {
    if (state_->rebuild_at != never) return std::nullopt;
    return state_->table.revision;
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
                         .complete = backend.complete});
    }
    return views;
}

std::vector<UpstreamStatus> Registry::statuses() const {
    std::vector<UpstreamStatus> statuses =
        upstream_statuses(state_->latest, state_->backends, state_->history, state_->table);
    for (UpstreamStatus& each : statuses) {
        const Condition* const said =
            state_->maintenance.find(each.member_name, each.application->name.text());
        if (said == nullptr) continue;
        each.condition = *said;
        each.note = "by the word of this balancer's operator";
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

std::optional<std::uint64_t> Registry::revision_with(const std::string& member_name,
                                                     const ListDigest& digest) const {
    const auto known = state_->backends.find(member_name);
    if (known == state_->backends.end() || !known->second.complete) return std::nullopt;
    if (state_->addresses.is_awaited(member_name)) return std::nullopt;
    if (digest_of(text_of(known->second.metadata)) != digest) return std::nullopt;
    return settled_revision();
}

std::int64_t Registry::State::unix_now() const {
    return unix_seconds +
           std::chrono::duration_cast<std::chrono::seconds>(latest - clock_at).count();
}

void Registry::State::reserve(const std::string& name, const Announcement& before,
                              Parting parting) {
    const auto had_it = [&](const Application& application) {
        return std::ranges::any_of(application.domains, [&](const Domain& domain) {
            return has_place(table, application, domain);
        });
    };
    const bool left = parting == Parting::Left;
    for (const Application& misread : before.misread) {
        if (!has_guard(*misread.options) || !had_it(misread)) continue;
        // Without a guard but guarded: it is not known.
        const bool is_known = !refuses_everybody(*misread.options);
        reservations.add({is_known ? guarded_place_of(misread) : place_of(misread), name,
                          unix_now(), true, left});
    }
    for (const Application& announced : before.applications) {
        const auto over = overridden(policy, name, announced);
        const Application& application = over ? *over : announced;
        const bool guarded = has_guard(*application.options);
        const bool counts =
            guarded || (parting == Parting::Crashed && !is_stream(application.protocol));
        if (!counts || !had_it(application)) continue;
        reservations.add(
            {guarded_place_of(application), name, unix_now(), guarded, guarded && left});
    }
}

/// The operator has declared a crashed member gone for good. Only its guards still count, like
/// those of one that left. Returns whether there were any reservations.
bool Registry::State::handle_declared_gone(const std::string& name) {
    if (!reservations.has_any_of(name)) return false;
    std::vector<Reservation> guarded;
    reservations.end_if([&](const Reservation& each, const std::string& member) {
        if (member != name || each.left) return false;
        if (each.guarded) {
            guarded.push_back({each.application, name, each.since, true, true});
        }
        return true;
    });
    for (Reservation& each : guarded) reservations.add(std::move(each));
    return true;
}

void Registry::State::end_reservations() {
    if (reservations.empty()) return;
    const std::int64_t now = unix_now();
    std::map<std::string, const AnnouncedBackend*> back;
    for (const std::string& name : reservations.member_names()) {
        const auto known = backends.find(name);
        if (known != backends.end() && known->second.confirmed) back[name] = &known->second;
    }
    reservations.end_if([&](const Reservation& each, const std::string& name) {
        const auto known = back.find(name);
        if (known != back.end()) return withdraws(*known->second, each.application);
        return each.since + reservation_seconds <= now;
    });
    if (reservations.empty()) return;
    std::int64_t next = look_seconds_max;
    reservations.visit([&](const Reservation& each) {
        for (const std::int64_t age : {reservation_seconds, restart_seconds}) {
            if (each.since + age > now) next = std::min(next, each.since + age - now);
        }
    });
    next = std::max(next, look_seconds_min);
    shifts_at = std::min(shifts_at, latest + std::chrono::seconds{next});
}

void Registry::State::collect_reserved(RouteBuilder& builder, std::deque<Application>& changed,
                                       std::deque<std::string>& names) {
    const std::int64_t now = unix_now();
    reservations.visit([&](const Reservation& each) {
        const bool is_known = !each.guarded || has_guard(*each.application.options);
        auto over = overridden(policy, each.member_name, each.application);
        const Application& application =
            over ? changed.emplace_back(*std::move(over)) : each.application;
        const std::string& member =
            names.emplace_back(printable(each.member_name, 4 * each.member_name.size()));
        builder.add_unrouted({{.application = &application,
                               .member_name = &member,
                               .is_gone = true,
                               .yields = each.left && each.since + restart_seconds <= now,
                               .is_known = is_known},
                              each.guarded && (!is_known || has_guard(*application.options)),
                              RouteBuilder::Say::First});
    });
}

/// Closes the places of applications whose announcement is unreadable except for the place.
void Registry::State::collect_misread(const AnnouncedBackend& backend,
                                      const AdmissionDecision& gate, RouteBuilder& builder) {
    for (const Application& application : backend.in_force().misread) {
        const bool admitted = !gate.closed() && !gate.refusal(application);
        if (admitted) reservations.handle_announced(application);
        builder.add_unrouted({{.application = &application,
                               .member_name = &backend.shown_name,
                               .is_known = !refuses_everybody(*application.options)},
                              has_guard(*application.options),
                              admitted ? RouteBuilder::Say::First : RouteBuilder::Say::None});
    }
}

/// Handles the applications of a member that is refused as a whole. Without admission, they claim
/// nothing. If only the member's address is wrong, they get no traffic and their places are closed.
void Registry::State::collect_refused(const std::string& name, const AnnouncedBackend& backend,
                                      const AdmissionDecision& gate, RouteBuilder& builder,
                                      std::deque<Application>& changed) {
    for (const Application& announced : backend.in_force().applications) {
        auto over = overridden(policy, name, announced);
        const Application& application = over ? changed.emplace_back(*std::move(over)) : announced;
        const bool admitted = !gate.closed() && !gate.refusal(application);
        builder.add_unrouted({{&application, &backend.shown_name},
                              has_guard(*application.options),
                              admitted ? RouteBuilder::Say::Second : RouteBuilder::Say::None});
    }
}

void Registry::State::seat_closed(const std::vector<Reservation>& closed) {
    for (const Reservation& each : closed) {
        table.closed.push_back(place_of(each.application));
        if (!each.member_name.empty()) reservations.add(each);
    }
    std::ranges::sort(table.closed);
}

bool Registry::release(Instant now, std::string_view application) {
    State& state = *state_;
    advance(state.latest, now);
    const auto is_it = [application](const Application& each) {
        return equal_but_for_case(each.name.text(), application);
    };
    const bool any_reserved = state.reservations.end_if(
        [&](const Reservation& each, const std::string&) { return is_it(each.application); });
    const std::vector<Application> before = state.table.closed;
    // Else the rebuild would keep the places closed.
    const bool any_closed = std::erase_if(state.table.closed, is_it) > 0;
    if (!any_reserved && !any_closed) return false;
    const std::uint64_t revision = state.table.revision;
    state.rebuild();
    const bool is_open = std::ranges::none_of(state.table.closed, is_it);
    if (state.table.closed == before) return any_reserved && is_open;
    if (state.table.revision == revision) ++state.table.revision;
    state.table_changed = true;
    return is_open;
}

std::vector<Reservation> Registry::closed() const {
    std::vector<Reservation> all = state_->reservations.all();
    std::set<std::pair<Name, std::uint16_t>> reserved;
    for (const Reservation& each : all) {
        reserved.emplace(each.application.name, each.application.listen_port);
    }
    for (const Application& application : state_->table.closed) {
        if (reserved.contains({application.name, application.listen_port})) continue;
        all.push_back({.application = application});
    }
    return all;
}

RoutingTable Registry::guarded_table() const {
    const State& state = *state_;
    RoutingTable table = state.table;
    std::map<std::pair<std::string, std::uint16_t>, Options> guards;
    const auto key = [](const Application& each) {
        return std::pair(each.name.folded(), each.listen_port);
    };
    for (const Application& closed : table.closed) guards[key(closed)];
    const auto add = [&](const std::string& member_name, const Application& announced) {
        const auto known = guards.find(key(announced));
        if (known == guards.end()) return;
        const auto over = overridden(state.policy, member_name, announced);
        const Options before = known->second;
        const Options* const both[] = {&before, over ? &*over->options : &*announced.options};
        merge_guards(known->second, both);
    };
    for (const auto& [name, backend] : state.backends) {
        for (const Application& each : backend.in_force().applications) add(name, each);
        for (const Application& each : backend.in_force().misread) add(name, each);
    }
    state.reservations.visit([&](const Reservation& each) {
        add(each.member_name, each.application);
        const auto known = guards.find(key(each.application));
        const bool is_unknown = each.guarded && !has_guard(*each.application.options);
        if (is_unknown && known != guards.end()) refuse_everybody(known->second);
    });
    for (Application& closed : table.closed) {
        Options options = guards[key(closed)];
        options.paths = closed.options->paths;
        closed.options = SharedOptions(std::move(options));
    }
    return table;
}

}  // namespace scrimp::service
