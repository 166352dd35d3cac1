#include <algorithm>
#include <iterator>
#include <utility>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/routing/registry_state.h"
#include "service/table/places.h"
#include "service/table/route_index.h"

namespace scrimp::service {
namespace {

/// How often to check whether remembered sites have expired. The wall clock may jump, so the pause
/// has a maximum.
constexpr std::int64_t look_seconds_min = 60;
constexpr std::int64_t look_seconds_max = 3600;

/// The time in which a balancer that has restarted gets the records of its peers.
constexpr Duration catch_up_longest = std::chrono::seconds{5};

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

const ForeignSite* find_foreign(std::span<const ForeignSite> sites, const Domain& domain,
                                std::uint16_t port) {
    const auto named = std::ranges::equal_range(sites, domain.text(), {}, &ForeignSite::domain);
    const auto found = std::ranges::find(named, port, &ForeignSite::port);
    return found == named.end() ? nullptr : &*found;
}

/// Removes the domains of `sites` from the application, and returns one of these sites or null.
const ForeignSite* remove_foreign(std::span<const ForeignSite> sites, Application& application) {
    const ForeignSite* removed = nullptr;
    std::erase_if(application.domains, [&](const Domain& domain) {
        const ForeignSite* const site = find_foreign(sites, domain, application.listen_port);
        if (site != nullptr) removed = site;
        return site != nullptr;
    });
    return removed;
}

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

/// Returns true if a remembered path has a password that the site around it has revoked since.
bool has_revoked_user(const RuleRecord& rule, const SiteMemory& sites) {
    SiteOption option{SiteKey::first_of(rule.application), rule.key};
    if (rule.is_announced || rule.key != option_key::basic_auth) return false;
    while (!option.site.path.empty() && sites.find(option) == nullptr)
        option.site.path.resize(option.site.path.rfind('/'));
    const OptionInForce* const found = sites.find(option);
    return found != nullptr &&
           found->change.history.revokes_any(digests_of(*rule.application.options));
}

/// Rejects all clients of the sites whose concurrent changes leave nobody to allow. Announcements
/// stay unchanged, because the balancer would remember that rejection as a guard of their backends.
void close_conflicts(RoutingTable& table, const SiteMemory& sites) {
    for (const OptionInForce* const found : sites.in_force()) {
        if (!found->rejects_everybody) continue;
        const RouteIndex index(table);
        const RouteMatcher* const receiver = receiver_of_change(index, found->change);
        if (receiver == nullptr) continue;
        const Application& site = *receiver->application;
        const std::string path = found->change.is_inner ? found->change.site().path : "";
        for (Route& route : table.routes) {
            Application& each = route.application;
            if (each.name != site.name || port_key(each) != port_key(site)) continue;
            if (&each != &site && !is_path_within(without_slash(paths_of(each).front()), path))
                continue;
            each.options = each.options.edited(refuse_everybody);
        }
    }
}

}  // namespace

void Registry::State::await_end(const AdmissionDecision& gate) {
    if (!gate.expires()) return;
    const std::int64_t left = *gate.expires() - unix_seconds;
    const std::int64_t wait = left > 0 ? std::min(left, std::int64_t{60}) : 60;
    shifts_at = std::min(shifts_at, latest + std::chrono::seconds{wait});
}

void Registry::State::rebuild() {
    std::erase_if(readings, [](const auto& entry) { return entry.second.text.expired(); });
    bound_past_lists(backends);
    accept_changes();
    change_announcements();
    history.prune(latest, [&](const std::string& name) {
        const auto known = backends.find(name);
        return known == backends.end() ? nullptr : &known->second.in_force();
    });
    shifts_at = history.next_change(latest);
    const SiteMemory::Present now = present();
    sites.update(now);
    if (now.catches_up_since && begun_at && !sites.sites().empty()) {
        shifts_at = std::min(shifts_at, *begun_at + catch_up_longest);
    }
    slow.begin_table(latest);
    TableBuild build{{policy, sites}};
    for (const auto& [name, backend] : backends) collect(name, backend, build);
    collect_remembered(build);
    settle_failovers(build);
    RoutingTable next = build.builder.build(*table, ties.winners(),
                                            history.config().on_all_unhealthy, build.refusals);
    close_conflicts(next, sites);
    if (lost_guards) {
        weakened_sites = close_weakened(next, served_before_loss, lost_guards->since, sites);
    }
    close_unfetched(next, build, now.announced);
    settle_targets(next, build);
    settle_logins(next, build, now.announced);
    for (Application& closed : next.closed) remove_foreign(foreign, closed);
    std::erase_if(next.closed, [](const Application& each) { return each.domains.empty(); });
    sites.record_rules(now, [&](const std::string& name, const Application& site) {
        const std::vector<Application> parts = with_rules(name, site);
        return has_place(next, parts.empty() ? site : parts.front(), site.domains.front());
    });
    for (const SiteKey& site : build.builder.relied_on()) sites.postpone_expiry(now.now, site);
    ties.update(now.now, next.routes, build.builder.refused());
    // Another application may have taken the whole domain.
    std::erase_if(vacant, [&next](const SiteRecord& site) {
        return !is_stream(site.application.protocol) &&
               !has_place(next, site.application, site.application.domains.front());
    });
    settle_caches(next, build);
    find_unused_rules(build.used_rules);
    report(build.refusals.take());
    next.has_closed_guards = std::ranges::any_of(next.closed, [this](const auto& place) {
        return std::ranges::any_of(SiteKey::all_of(place), [this](const SiteKey& site) {
            return sites.at(site).has_rule();
        });
    });
    if (next.has_closed_guards == table->has_closed_guards && next.routes == table->routes &&
        next.closed == table->closed && next.offline == table->offline)
        return;
    next.revision = table->revision + 1;
    if (table.use_count() > 1) table = std::make_shared<RoutingTable>();
    *table = std::move(next);
    table_changed = true;
    if (accept_changes()) schedule_rebuild(latest);  // A rival may have taken over its site.
}

RoutingTable& Registry::State::own_table() {
    if (table.use_count() > 1) table = std::make_shared<RoutingTable>(*table);
    return *table;
}

void Registry::State::seat_holders(const std::vector<SnapshotMember>& remembered) {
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
    std::vector<Route>& routes = own_table().routes;
    for (const Application* const application : held) {
        routes.push_back({.application = *application, .upstreams = {}});
    }
    std::ranges::sort(routes, {}, &Route::application);
}

void Registry::State::report(std::vector<Refusal> now_refused) {
    std::ranges::set_difference(now_refused, refusals, std::back_inserter(unreported));
    refusals = std::move(now_refused);
}

std::int64_t Registry::State::unix_now() const {
    return unix_seconds +
           std::chrono::duration_cast<std::chrono::seconds>(latest - clock_at).count();
}

AdmissionDecision Registry::State::admission_of(const std::string& name,
                                                const AnnouncedBackend& backend) {
    if (name == own_name) return {};
    return admission.decide_for(name, backend.endpoint, backend.told.permit, unix_seconds);
}

bool Registry::State::may_announce(const std::string& name, const Application& application) {
    const auto known = backends.find(name);
    if (known == backends.end() || !known->second.confirmed) return false;
    const AdmissionDecision decision = admission_of(name, known->second);
    return !decision.closed() && !decision.refusal(application);
}

std::vector<Application> Registry::State::with_rules(const std::string& name,
                                                     const Application& application,
                                                     std::set<std::string>* used) const {
    const auto former_names = [this](const Application& each, const Domain& domain) {
        return sites.former_names(each, domain);
    };
    const auto is_inner_path = [&](const Application& inner, const Domain& domain) {
        const auto is_outer = [&](const Application& each) {
            return encloses(each, inner, domain);
        };
        const auto announces_outer = [&](const auto& member) {
            return std::ranges::any_of(member.second.in_force().applications, is_outer);
        };
        if (const auto own = backends.find(name); own != backends.end()) {
            return announces_outer(*own);
        }
        // The application is only remembered, so any member may serve the site around it.
        return std::ranges::any_of(backends, announces_outer) ||
               std::ranges::any_of(sites.sites(), [&](const auto& each) {
                   return each.second.is_vacant() && is_outer(each.second.vacancy->application);
               });
    };
    return overridden(policy, name, application, former_names, used, is_inner_path);
}

std::vector<const Application*> Registry::State::parts_of(const std::string& name,
                                                          const Application& application,
                                                          TableBuild& build) const {
    std::vector<const Application*> parts;
    for (Application& part : with_rules(name, application, &build.used_rules)) {
        parts.push_back(&build.applications.emplace_back(std::move(part)));
    }
    if (parts.empty()) parts.push_back(&application);
    return parts;
}

void Registry::State::remember_sites(const std::string& name, const AnnouncedBackend& before,
                                     const std::vector<Application>& after) {
    const Announcement& announcement = before.in_force();
    const std::int64_t version =
        (before.confirmed ? unix_now() : std::max<std::int64_t>(remembered_at - 1, 0)) *
        versions_per_second;
    for (const auto* const applications : {&announcement.applications, &announcement.misread}) {
        for (const Application& application : *applications) {
            if (std::ranges::binary_search(after, application)) continue;
            const std::vector<Application> parts = with_rules(name, application);
            const Options& options = *application.options;
            const Options pages{.error_page = options.error_page,
                                .maintenance_page = options.maintenance_page,
                                .plain_http = options.plain_http};
            SiteRecord record{place_with(application, pages), version, unix_now(), false, {name}};
            std::erase_if(record.application.domains, [&](const Domain& domain) {
                return !has_place(*table, parts.empty() ? application : parts.front(), domain);
            });
            const Condition& condition = condition_of(announcement.conditions, application);
            if (condition.state == Availability::Maintenance) {
                record.maintenance = words_of_reason(condition.reason);
            }
            sites.add(record);
        }
    }
}

SiteMemory::Present Registry::State::present() {
    const auto would_announce = [this](const std::string& name, const Application& application) {
        if (!may_announce(name, application) || addresses.refusal(name)) return false;
        const AnnouncedBackend& backend = backends.at(name);
        // It may announce the site together with one that it has no permit for.
        const auto is_there = [&](const Application& each) {
            return is_at(each, application.listen_port, application.domains.front(),
                         paths_of(application).front()) &&
                   port_key(each) == port_key(application);
        };
        return withdraws(backend, application) &&
               std::ranges::none_of(backend.in_force().applications, is_there);
    };
    const auto guards_site = [this](const Application& site) {
        return std::ranges::any_of(
            with_rules("", site), [](const Application& each) { return has_guard(*each.options); });
    };
    const bool catches_up = is_restored && (!begun_at || latest < *begun_at + catch_up_longest);
    SiteMemory::Present now{
        .now = unix_now(),
        .catches_up_since = catches_up ? std::optional(remembered_at) : std::nullopt,
        .forgotten = forgotten,
        .is_member = [this](const std::string& name) { return backends.contains(name); },
        .would_announce = would_announce,
        .guards_name = [this](const std::string& name) { return sets_guard(policy, name); },
        .guards_site = guards_site};
    for (const auto& [name, backend] : backends) {
        const AdmissionDecision decision = admission_of(name, backend);
        const bool is_rejected = decision.closed() || addresses.refusal(name);
        const Announcement& announcement = backend.in_force();
        for (const auto* const list : {&announcement.applications, &announcement.misread}) {
            const bool is_misread = list == &announcement.misread;
            for (const Application& each : *list) {
                if (!is_rejected && !decision.refusal(each)) {
                    now.announced.push_back({&name, &each, backend.confirmed && backend.complete,
                                             is_misread && refuses_everybody(*each.options),
                                             is_misread ? nullptr : parent_path(each, *list)});
                } else if (sites.changes_hash() != 0) {
                    for (SiteKey& site : SiteKey::all_of(each))
                        now.rejected.insert(std::move(site));
                }
            }
        }
    }
    return now;
}

/// Adds a member's applications and refusals. An application that is not admitted claims nothing.
/// If only the member's address is wrong, its places are closed.
void Registry::State::collect(const std::string& name, const AnnouncedBackend& backend,
                              TableBuild& build) {
    using Say = RouteBuilder::Say;
    const std::string& member = backend.shown_name;
    for (const std::string* fault : {&backend.fault, &backend.list_fault}) {
        if (!fault->empty()) build.refusals.add(member, "", *fault);
    }
    const Announcement& announcement = backend.in_force();
    for (const Announcement* const each : {&backend.told, &announcement}) {
        for (const Rejection& rejection : each->rejections) {
            build.refusals.add(member, rejection.application,
                               {rejection.kind, refusal_details(rejection.kind, rejection.reason)});
        }
        if (!backend.list) break;
    }
    const AdmissionDecision decision = admission_of(name, backend);
    await_end(decision);
    for (const Application& application : announcement.misread) {
        const bool admitted = !decision.closed() && !decision.refusal(application);
        build.builder.add_unrouted({{.application = &application,
                                     .member_name = &member,
                                     .is_known = !refuses_everybody(*application.options)},
                                    has_guard(*application.options),
                                    admitted ? Say::First : Say::None});
    }
    std::optional<RefusalCause> whole = decision.closed();
    if (!whole) whole = addresses.refusal(name);
    for (const Application& announced : announcement.applications) {
        const auto refused = decision.closed() ? decision.closed() : decision.refusal(announced);
        for (const Application* const part : parts_of(name, announced, build)) {
            if (!whole) {
                collect_application(name, backend, *part, refused, build);
                continue;
            }
            build.builder.add_unrouted(
                {{part, &member}, has_guard(*part->options), refused ? Say::None : Say::Second});
        }
    }
    // A member without applications, such as another balancer, has nothing to refuse.
    if (whole && !whole->reason.empty() && !announcement.applications.empty()) {
        build.refusals.add(member, "", *whole);
    }
}

void Registry::State::collect_application(const std::string& name, const AnnouncedBackend& backend,
                                          const Application& application,
                                          const std::optional<RefusalCause>& refused,
                                          TableBuild& build) {
    const std::string& member = backend.shown_name;
    const std::string& text = application.name.text();
    if (std::ranges::count(reserved_ports, application.listen_port) > 0) {
        return build.refusals.add(
            member, text,
            {RefusalKind::ListenPort,
             std::to_string(application.listen_port) + " is where the balancer itself listens"});
    }
    auto lack = unsupported(policy, application);
    if (!lack) lack = device_refusal(policy, application, name == own_name);
    if (lack || refused) {
        build.refusals.add(member, text, lack ? *lack : *refused);
        return build.builder.add_unrouted(
            {{&application, &member},
             has_guard(*application.options),
             refused ? RouteBuilder::Say::None : RouteBuilder::Say::First});
    }
    const Endpoint endpoint = backend.endpoint_of(application);
    const Condition* const said = maintenance.find(member, text);
    Condition counts =
        said != nullptr ? *said : condition_of(backend.in_force().conditions, application);
    const Application* routed = &application;
    if (!foreign.empty()) {
        Application rest = application;
        if (const ForeignSite* const site = remove_foreign(foreign, rest)) {
            build.refusals.add(member, text, site->refusal());
            if (rest.domains.empty()) return;
            routed = &build.applications.emplace_back(std::move(rest));
        }
    }
    if (is_simulated) return build.builder.add({routed, &member, endpoint, {}});
    const bool is_slow = has_timed_out(counts) && keeps_as_slow(name, application, endpoint);
    if (is_slow) counts = {};
    const Observation seen = history.observe(latest, name, text, endpoint);
    Fitness fitness = fitness_of(latest, counts, seen);
    fitness.is_slow = is_slow && is_chosen(fitness, Choice::Fit);
    fitness.is_unproven = fitness.state == Availability::Initial;
    if (fitness.state == Availability::Unhealthy && has_timed_out(counts) &&
        latest < seen.changed_at + slow_proof_time) {
        fitness.is_unproven = true;
        shifts_at = std::min(shifts_at, seen.changed_at + slow_proof_time);
    }
    const Prospect prospect =
        prospect_of(counts, seen, backend.confirmed, history.config().ejects_outliers);
    fitness.is_restarting = prospect == Prospect::Restarting;
    build.candidates.push_back(
        {routed, &name, prospect, fitness.damped, endpoint.ip != backend.endpoint.ip, endpoint});
    fitness.can_hold =
        is_deploying(counts) && policy.holds_requests && can_hold_requests(application);
    build.builder.add({routed, &member, endpoint, fitness});
    build.targets.push_back(
        {routed, &member, endpoint, cache_health(*routed, endpoint, counts, seen)});
}

bool Registry::State::keeps_as_slow(const std::string& name, const Application& application,
                                    const Endpoint& endpoint) {
    const Instant until = slow.slow_until(latest, {application.name.folded(), endpoint});
    if (until <= latest) return false;
    shifts_at = std::min(shifts_at, until);
    history.forgive(name, application.name.text(), endpoint.port);
    return true;
}

/// Closes the sites without a backend, and adds the rules that fill gaps.
void Registry::State::collect_remembered(TableBuild& build) {
    vacant.clear();
    std::optional<std::int64_t> oldest;
    for (const auto& [key, state] : sites.sites()) {
        if (state.vacancy) oldest = std::min(oldest.value_or(INT64_MAX), state.vacancy->since);
        if (!state.is_vacant()) continue;
        const SiteRecord& remembered = *state.vacancy;
        SiteRecord& site = vacant.emplace_back(remembered);
        site.application = *parts_of("", remembered.application, build).front();
        for (std::string& member : site.members) {
            member = printable(member);
            const Condition* const said = maintenance.find(member, site.application.name.text());
            if (said != nullptr) site.maintenance = words_of_reason(said->reason);
        }
        Options options = *site.application.options;
        const std::string& page =
            options.maintenance_page.empty() ? policy.maintenance_page : options.maintenance_page;
        if (site.maintenance && !page.empty()) options.error_page = page;
        const bool guarded = state.has_rule() || has_guard(options);
        Application& closed = build.applications.emplace_back(site.application);
        closed.options = SharedOptions(std::move(options));
        build.builder.add_unrouted(
            {{&closed, &build.names.emplace_back(), true}, guarded, RouteBuilder::Say::First});
    }
    sites.visit_gaps([&](const RuleRecord& rule) {
        const std::string& member = build.names.emplace_back(
            rule.holders.empty() ? "an earlier backend" : printable(rule.holders.begin()->first));
        Application& site =
            build.applications.emplace_back(*parts_of("", rule.application, build)[0]);
        const bool is_revoked = has_revoked_user(rule, sites);
        if (is_revoked) site.options = site.options.edited(refuse_everybody);
        build.builder.add_gap_rule(
            {&site, &member, true, rule.key != unreadable_rule, rule.is_shadowed || is_revoked});
    });
    if (oldest) {
        const std::int64_t wait = std::clamp(*oldest + site_keep_seconds - unix_now(),
                                             look_seconds_min, look_seconds_max);
        shifts_at = std::min(shifts_at, latest + std::chrono::seconds{wait});
    }
}

void Registry::State::find_unused_rules(const std::set<std::string>& used) {
    std::set<std::string> unused;
    const auto add = [&](const auto& rules) {
        for (const auto& [key, rule] : rules) {
            if (!used.contains(key)) unused.insert(key);
        }
    };
    add(policy.overrides);
    add(policy.spoken);
    add(policy.weights);
    unused_rules.assign(unused.begin(), unused.end());
}

bool Registry::release(Instant now, std::string_view subject) {
    State& state = *state_;
    advance(state.latest, now);
    if (state.rebuild_at != never) state.rebuild();
    const bool any_failover = state.failovers.release(
        [subject](const FailoverRecord& each) { return is_called(each.place, subject); });
    const bool any_remembered = state.sites.release(state.unix_now(), subject) || any_failover;
    const std::vector<Application> before = state.table->closed;
    const auto is_released = [subject](const Application& each) {
        return is_called(each, subject);
    };
    if (std::ranges::any_of(before, is_released)) {
        // Otherwise the rebuild would keep the places closed.
        std::erase_if(state.own_table().closed, is_released);
    } else if (!any_remembered) {
        return false;
    }
    const std::uint64_t revision = state.table->revision;
    state.rebuild();
    if (state.table->closed == before) return any_remembered;
    if (state.table->revision == revision) ++state.own_table().revision;
    state.table_changed = true;
    return true;
}

bool Registry::set_foreign_sites(Instant now, std::vector<ForeignSite> sites) {
    advance(state_->latest, now);
    std::ranges::sort(sites);
    if (sites == state_->foreign) return false;
    state_->foreign = std::move(sites);
    state_->rebuild();
    return true;
}

const ForeignSite* Registry::foreign_site(const Domain& domain, std::uint16_t port) const {
    return find_foreign(state_->foreign, domain, port);
}

std::vector<Application> Registry::handle_records(Instant now, const std::string& balancer,
                                                  SiteRecords records) {
    State& state = *state_;
    advance(state.latest, now);
    std::vector<Application> refused;
    const auto is_refused = [&](const auto& record) {
        if (state.may_announce(balancer, record.application)) return record.version == 0;
        refused.push_back(record.application);
        return true;
    };
    std::erase_if(records.sites, is_refused);
    std::erase_if(records.rules, is_refused);
    records.changes.clear();
    // A change that is still due must get its version before the peer's records are compared.
    if (state.rebuild_at != never) state.rebuild();
    const auto is_member = [this](const std::string& name) { return knows(name); };
    if (state.sites.merge(records, is_member)) state.schedule_rebuild(now);
    return refused;
}

void Registry::handle_holders(Instant now, const std::string& balancer,
                              std::vector<SiteHolder> holders) {
    State& state = *state_;
    advance(state.latest, now);
    std::erase_if(holders,
                  [&](const auto& each) { return !state.may_announce(balancer, each.place); });
    if (state.ties.merge(holders)) state.schedule_rebuild(now);
}

const std::vector<SiteHolder>& Registry::holders() const {
    return state_->ties.holders();
}

bool Registry::may_take_out(const std::string& balancer, const MaintenanceTarget& target) {
    State& state = *state_;
    const auto known = state.backends.find(balancer);
    if (known == state.backends.end()) return false;
    // Without an application it also holds for all that the member will announce.
    if (state.admission_of(balancer, known->second).allows_all()) return true;
    std::vector<Application> concerned;
    std::ranges::copy(applications_of(target.member_name), std::back_inserter(concerned));
    for (const SiteRecord& site : state.vacant) {
        if (std::ranges::count(site.members, target.member_name) == 0) continue;
        concerned.push_back(site.application);
    }
    std::erase_if(concerned, [&](const Application& each) {
        return !target.application.empty() && each.name.text() != target.application;
    });
    return !concerned.empty() && std::ranges::all_of(concerned, [&](const Application& each) {
        return state.may_announce(balancer, each);
    });
}

RoutingMemory Registry::memory() const {
    return {.closed = state_->table->closed,
            .records = state_->sites.records(),
            .failovers = state_->failovers.records(),
            .lost_guards = state_->lost_guards,
            .caches = state_->caches.records(),
            .logins = state_->logins,
            .targets = state_->targets.records()};
}

void Registry::accept_lost_guards(Instant now) {
    State& state = *state_;
    advance(state.latest, now);
    state.lost_guards.reset();
    state.served_before_loss = {};
    state.weakened_sites.clear();
    ++state.policy_revision;
    state.rebuild();
}

const std::optional<LostGuards>& Registry::lost_guards() const {
    return state_->lost_guards;
}

const std::vector<std::string>& Registry::weakened_sites() const {
    return state_->weakened_sites;
}

std::uint64_t Registry::records_revision() const {
    return state_->sites.revision() + state_->ties.revision() + state_->failovers.revision() +
           state_->caches.revision() + state_->policy_revision;
}

const std::vector<SiteRecord>& Registry::vacant_sites() const {
    return state_->vacant;
}

const std::vector<std::string>& Registry::unused_rules() const {
    return state_->unused_rules;
}

std::vector<std::string> Registry::replaced_guards(const std::string& member_name) const {
    std::vector<std::string> names;
    for (const Application& announced : applications_of(member_name)) {
        const auto differs = [&](const Application& part) {
            return !has_same_guard(*part.options, *announced.options);
        };
        if (has_guard(*announced.options) &&
            std::ranges::any_of(state_->with_rules(member_name, announced), differs)) {
            names.push_back(announced.name.text());
        }
    }
    return names;
}

std::vector<Application> Registry::guarded_closed() const {
    const State& state = *state_;
    std::vector<Application> sites;
    std::set<std::string> names;
    for (const Application& each : state.table->closed) {
        std::ranges::move(split_by_site(each), std::back_inserter(sites));
        names.insert(each.name.folded());
    }
    if (sites.empty()) return sites;
    std::deque<Application> guarded;
    StandingGuards guards;
    const auto add = [&](const std::string& member, const Application& announced,
                         StandingGuard guard) {
        std::vector<Application> parts = state.with_rules(member, announced);
        if (parts.empty()) parts.push_back(announced);
        for (Application& part : parts) {
            if (guard.is_known && !has_guard(*part.options)) continue;
            guard.application = &guarded.emplace_back(std::move(part));
            guards.add(guard, guard.is_gone ? guard.application->domains : std::vector<Domain>());
        }
    };
    for (const auto& [member, backend] : state.backends) {
        for (const auto* const list :
             {&backend.in_force().applications, &backend.in_force().misread}) {
            for (const Application& each : *list) {
                if (names.contains(each.name.folded())) add(member, each, {});
            }
        }
    }
    for (const SiteRecord& site : state.vacant) add("", site.application, {});
    state.sites.visit_gaps([&](const RuleRecord& rule) {
        add("", rule.application, {.is_gone = true, .is_known = rule.key != unreadable_rule});
    });
    for (Application& site : sites) {
        Options options{.paths = site.options->paths};
        enforce(options, guards.on(site));
        site.options = SharedOptions(std::move(options));
    }
    return sites;
}

RoutingTable Registry::guarded_table() const {
    return {table().revision, table().routes, guarded_closed()};
}

RoutingTable Registry::table_with(const RoutingPolicy& policy) const {
    Registry copy;
    copy.state_ = std::make_unique<State>(*state_);
    copy.state_->is_simulated = true;
    copy.state_->policy = policy;
    copy.state_->rebuild();
    return copy.guarded_table();
}

}  // namespace scrimp::service
