#include "service/routing/member_updates.h"

#include <algorithm>
#include <utility>

#include "service/table/places.h"

namespace scrimp::service {
namespace {

void note_conditions(UpstreamHistory& history, Instant now, const std::string& name,
                     const Announcement& before, const Announcement& after) {
    const auto note = [&](const Name& application, std::uint16_t port, const std::string& host,
                          Availability earlier) {
        const Availability later = condition_of(after.conditions, application, port, host).state;
        if (earlier == later) return;
        const std::string& text = application.text();
        history.note_change(now, name, port == 0 ? text : instance_name(text, port), earlier,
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

}  // namespace

bool update_member(RoutingFacts& facts, const RoutingTable& table, Instant now,
                   const swim::Profile& profile) {
    Members& members = facts.members;
    UpstreamHistory& history = facts.health.history;
    const auto known = members.backends.find(profile.name);
    if (known != members.backends.end() && known->second.endpoint == profile.endpoint &&
        known->second.metadata == profile.metadata)
        return !std::exchange(known->second.confirmed, true) && !known->second.says_nothing();
    AnnouncedBackend backend =
        read_announced_backend(profile.name, profile.endpoint, profile.metadata, true);
    backend.since = now;
    bool is_relevant = false;
    if (known != members.backends.end()) {
        AnnouncedBackend& before = known->second;
        is_relevant = !before.says_nothing();
        backend.since = before.since;
        if (before.endpoint.ip != backend.endpoint.ip) history.drop_findings(profile.name);
        const ListPointer list = before.list;
        // Otherwise what it announced before stays in force, as the list that it inherits.
        if (!backend.told->rest || (!list && !before.complete))
            remember_sites(facts, table, now, profile.name, before, backend.told->applications);
        if (backend.told->rest) backend.inherit(now, before);
        // An inherited list has not changed.
        if (list || !backend.list) {
            note_conditions(history, now, profile.name, list ? list->announcement : *before.told,
                            backend.in_force());
        }
    } else if (members.first_event_at && now - *members.first_event_at >= own_start) {
        history.note_newcomer(now, profile.name);
    }
    is_relevant = is_relevant || !backend.says_nothing();
    members.backends.insert_or_assign(profile.name, std::move(backend));
    return is_relevant;
}

bool remove_member(RoutingFacts& facts, const RoutingTable& table, Instant now,
                   const std::string& name, swim::Change change) {
    const AnnouncedBackend* const backend = facts.members.find(name);
    if (backend == nullptr) return false;
    const bool is_relevant = !backend->says_nothing();
    if (change == swim::Change::Failed) {
        const Announcement& announcement = backend->in_force();
        const bool was_well = announcement.conditions.size() < announcement.applications.size();
        if (was_well) facts.health.history.note_failed(now, name);
        facts.ledger.caches.handle_failed(backend->shown_name);
    }
    remember_sites(facts, table, now, name, *backend, {});
    facts.health.history.note_gone(name);
    facts.ledger.received.erase(name);
    facts.members.backends.erase(name);
    return is_relevant;
}

bool update_list(RoutingFacts& facts, const RoutingTable& table, Instant now,
                 const std::string& name, const std::shared_ptr<const std::string>& text,
                 const std::string& source) {
    AnnouncedBackend& backend = facts.members.backends.at(name);
    const AnnouncedBackend before = backend;
    if (!facts.members.lists.give_list(backend, text, source, now)) return false;
    remember_sites(facts, table, now, name, before, backend.in_force().applications);
    note_conditions(facts.health.history, now, name, before.in_force(), backend.in_force());
    return true;
}

void remember_sites(RoutingFacts& facts, const RoutingTable& table, Instant now,
                    const std::string& name, const AnnouncedBackend& before,
                    const std::vector<Application>& after) {
    const Announcement& announcement = before.in_force();
    const std::int64_t unix_now = facts.members.clock.at(now);
    const std::int64_t version =
        (before.confirmed ? unix_now : std::max<std::int64_t>(facts.members.remembered_at - 1, 0)) *
        versions_per_second;
    for (const auto* const applications : {&announcement.applications, &announcement.misread}) {
        for (const Application& application : *applications) {
            if (std::ranges::binary_search(after, application)) continue;
            const Application routed = routed_parts(facts, name, application).front();
            const Options& options = *application.options;
            const Options pages{.error_page = options.error_page,
                                .maintenance_page = options.maintenance_page,
                                .plain_http = options.plain_http};
            SiteRecord record{place_with(application, pages), version, unix_now, false, {name}};
            std::erase_if(record.application.domains,
                          [&](const Domain& domain) { return !has_place(table, routed, domain); });
            const Condition& condition = condition_of(announcement.conditions, application);
            if (condition.state == Availability::Maintenance) {
                record.maintenance = words_of_reason(condition.reason);
            }
            facts.ledger.sites.add(record);
        }
    }
}

void note_maintenance(RoutingFacts& facts, Instant now, const MaintenanceList& before) {
    const MaintenanceList& after = facts.settings.maintenance;
    for (const auto& [name, backend] : facts.members.backends) {
        const std::string& shown = backend.shown_name;
        if (!before.concerns(shown) && !after.concerns(shown)) continue;
        for (const Application& each : backend.in_force().applications) {
            const auto state_in = [&](const MaintenanceList& list) {
                return list.find(shown, each.name.text()) == nullptr ? Availability::Healthy
                                                                     : Availability::Maintenance;
            };
            if (state_in(before) == state_in(after)) continue;
            facts.health.history.note_change(now, name, each.name.text(), state_in(before),
                                             state_in(after));
        }
    }
}

}  // namespace scrimp::service
