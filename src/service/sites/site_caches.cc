#include "service/sites/site_caches.h"

#include <algorithm>
#include <utility>

#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/members/policy.h"
#include "service/sites/site_memory.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// Leaves out the target, which a route loses during an outage.
Application record_key(Application application) {
    Options options = *application.options;
    options.application_host.clear();
    options.application_socket.clear();
    options.folder.clear();
    options.folder_prefix.clear();
    options.php.reset();
    options.php_fpm.clear();
    options.publish.clear();
    options.has_guarded_path = false;
    application.options = SharedOptions(std::move(options));
    application.application_port = discard_port;
    return application;
}

/// Returns true if the copies could hide a new version for long after a plain restart.
bool has_long_lifetime(const Application& application) {
    return application.options->cache_lifetime > Duration(cache_lifetime_max);
}

const Name& name_of_target(const CacheCandidate& target) {
    return target.application->name;
}

CachedTarget cached_target_of(const CacheCandidate& target) {
    const std::string& path = local_path(*target.application->options);
    return {*target.member, path.empty() ? target.endpoint.ip_text() : path, target.endpoint.port};
}

/// Returns the targets that are announced for the routed application. `all` is sorted by name.
std::map<CachedTarget, const CacheCandidate*> targets_of(const Application& routed,
                                                         std::span<const CacheCandidate> all) {
    std::map<CachedTarget, const CacheCandidate*> found;
    for (const CacheCandidate& each :
         std::ranges::equal_range(all, routed.name, {}, name_of_target)) {
        if (serving_path_length(*each.application, routed)) found[cached_target_of(each)] = &each;
    }
    return found;
}

/// Forgets all targets if one was drained or removed, so that the next healthy one begins an epoch.
/// Ends the epoch at once if a backend has switched to another port, except during an outage.
void notice_releases(const std::map<CachedTarget, const CacheCandidate*>& announced,
                     const SiteCaches::Present& present, CacheRecord& record) {
    bool is_outdated = false;
    for (const CachedTarget& known : record.targets) {
        if (const auto found = announced.find(known); found != announced.end()) {
            is_outdated |= found->second->health == TargetHealth::TakenOut;
            continue;
        }
        if (!present.is_member(known.member)) continue;
        is_outdated = true;
        if (record.is_down) continue;
        for (const auto& [other, target] : announced) {
            const bool has_other_port = other.port != known.port && other.port != discard_port;
            if (other.member == known.member && has_other_port && !record.targets.contains(other))
                record.epoch = 0;
        }
    }
    if (is_outdated) record.targets.clear();
}

/// With a long lifetime, forgets the failing targets, so that the return of one begins an epoch.
void notice_failures(const Application& application,
                     const std::map<CachedTarget, const CacheCandidate*>& announced,
                     CacheRecord& record) {
    if (!has_long_lifetime(application)) return;
    for (const auto& [identity, target] : announced) {
        if (target->health == TargetHealth::Failing) record.targets.erase(identity);
    }
}

std::set<std::string> guarded_paths_of(const RoutingTable& table, const Name& name) {
    const auto name_of_route = [](const Route& route) -> const Name& {
        return route.application.name;
    };
    std::set<std::string> paths;
    for (const Route& route : std::ranges::equal_range(table.routes, name, {}, name_of_route)) {
        const Options& options = *route.application.options;
        if (has_guard(options)) paths.insert(options.paths.begin(), options.paths.end());
    }
    return paths;
}

bool is_closed(const RoutingTable& table, const Application& application) {
    const auto closed =
        std::ranges::equal_range(table.closed, application.name, {}, &Application::name);
    return std::ranges::all_of(split_by_site(application), [&closed](const Application& site) {
        return std::ranges::any_of(closed, [&site](const Application& each) {
            return is_at(each, site.listen_port, site.domains.front(), paths_of(site).front());
        });
    });
}

/// Gives the lowest free slot to each record that lacks a valid one of its own.
void assign_slots(CacheRecords& records) {
    std::set<std::uint32_t> taken;
    for (auto& [application, record] : records) {
        if (record.slot && (*record.slot > cache_slot_max || !taken.insert(*record.slot).second))
            record.slot.reset();
    }
    std::uint32_t next = 0;
    for (auto& [application, record] : records) {
        if (record.slot) continue;
        while (taken.contains(next)) ++next;
        record.slot = next++;
    }
}

}  // namespace

bool wants_cache(const Options& options) {
    return options.cache.value_or(options.cache_lifetime.has_value());
}

bool is_cacheable(const Application& application) {
    return wants_cache(*application.options) && can_hold_requests(application) &&
           !is_grpc(application.protocol) && !has_guard(*application.options);
}

bool leaves_room_for_copies(std::uint64_t free_bytes, std::optional<std::uint64_t> free_inodes) {
    constexpr std::uint64_t free_inodes_min = 1000;
    return free_bytes >= cache_free_megabytes_min << 20U &&
           free_inodes.value_or(free_inodes_min) >= free_inodes_min;
}

bool has_caches(const RoutingTable& table) {
    const auto has_cache = [](const Route& route) { return route.cache.epoch != 0; };
    return !table.offline.empty() || std::ranges::any_of(table.routes, has_cache);
}

std::set<std::uint64_t> epochs_of(const RoutingTable& table) {
    std::set<std::uint64_t> epochs;
    for (const auto* const routes : {&table.routes, &table.offline}) {
        for (const Route& route : *routes) epochs.insert(route.cache.epoch);
    }
    epochs.erase(0);
    return epochs;
}

RoutingTable with_offline_routes(RoutingTable table) {
    for (Route& route : std::exchange(table.offline, {})) {
        route.upstreams = {{"", *parse_ip("127.0.0.1", discard_port)}};
        table.routes.push_back(std::move(route));
    }
    return table;
}

std::uint64_t random_epoch(std::uint64_t random) {
    // The highest bit gives all epochs the same length, and keeps them from being small numbers.
    return random | (std::uint64_t{1} << 51U);
}

void SiteCaches::restore(CacheRecords records) {
    records_ = std::move(records);
    // The copies of 0.5.0 follow an unsafe rule. A rollback must not make them reachable again.
    for (auto& [application, record] : records_) {
        if (!record.slot) record.epoch = 0;
    }
}

void SiteCaches::seed(std::uint64_t random) {
    latest_epoch_ = random_epoch(random);
}

void SiteCaches::handle_failed(const std::string& member) {
    for (auto& [application, record] : records_) {
        if (!has_long_lifetime(application)) continue;
        revision_ += std::erase_if(record.targets,
                                   [&member](const auto& each) { return each.member == member; });
    }
}

void SiteCaches::follow_route(Route& route, const RoutingTable& table,
                              std::span<const CacheCandidate> targets, const Present& present,
                              CacheRecord& record) {
    const auto announced = targets_of(route.application, targets);
    notice_releases(announced, present, record);
    const auto is_routed = [&route](const CacheCandidate& target) {
        return std::ranges::any_of(route.upstreams, [&target](const Upstream& each) {
            return each.member_name == *target.member && each.endpoint == target.endpoint;
        });
    };
    const bool uses_standby = std::ranges::any_of(announced, [&](const auto& each) {
        return is_standby(*each.second->application) && is_routed(*each.second);
    });
    std::set<CachedTarget> current;
    bool has_new_version = false;
    bool has_healthy = false;
    route.cache.is_failing = true;
    for (const auto& [identity, target] : announced) {
        const bool is_known = record.targets.contains(identity);
        // A primary and its standby may have different data, so they never share an epoch.
        const bool may_return = is_known && is_standby(*target->application) == uses_standby;
        if (target->health != TargetHealth::TakenOut && (may_return || is_routed(*target)))
            current.insert(identity);
        if (!is_routed(*target)) continue;
        has_healthy |= target->health == TargetHealth::Healthy;
        has_new_version |= target->health == TargetHealth::Healthy && !is_known;
        route.cache.is_failing &=
            target->health == TargetHealth::Failing || target->health == TargetHealth::Silent;
    }
    route.cache.is_failing &= !route.is_held;
    record.is_down = route.cache.is_failing;
    std::set<std::string> guarded = guarded_paths_of(table, route.application.name);
    const bool has_new_guard = !std::ranges::includes(record.guarded_paths, guarded);
    // During an outage, a guarded path may be closed, which hides its guard.
    if (has_new_guard || has_healthy) record.guarded_paths = std::move(guarded);
    if (record.epoch == 0 || has_new_version || has_new_guard) {
        record.epoch = ++latest_epoch_;
        record.targets = std::move(current);
    }
    notice_failures(route.application, announced, record);
    route.cache.epoch = record.epoch;
}

void SiteCaches::update(RoutingTable& table, std::vector<CacheCandidate> targets,
                        const Present& present) {
    std::set<Application> unserved;
    for (Route& route : std::exchange(table.offline, {}))
        unserved.insert(record_key(std::move(route.application)));
    if (records_.empty() && std::ranges::none_of(table.routes, is_cacheable, &Route::application))
        return;
    std::ranges::sort(targets, {}, name_of_target);
    CacheRecords next;
    std::vector<std::pair<Route*, const CacheRecord*>> cached;
    for (Route& route : table.routes) {
        if (!is_cacheable(route.application)) continue;
        const Application key = record_key(route.application);
        const auto known = records_.find(key);
        CacheRecord& record = next[key] = known == records_.end() ? CacheRecord() : known->second;
        follow_route(route, table, targets, present, record);
        cached.emplace_back(&route, &record);
    }
    for (auto [application, record] : records_) {
        if (!is_closed(table, application) || present.is_guarded(application)) continue;
        const auto announced = targets_of(application, targets);
        notice_releases(announced, present, record);
        notice_failures(application, announced, record);
        if (record.epoch == 0) continue;
        record.is_down = true;
        if (unserved.contains(application) || present.is_away(application)) {
            table.offline.push_back({.application = application,
                                     .upstreams = {},
                                     .cache = {.epoch = record.epoch, .is_offline = true}});
        }
        next.emplace(application, std::move(record));
    }
    assign_slots(next);
    for (Route& route : table.offline) cached.emplace_back(&route, &next.at(route.application));
    for (const auto& [route, record] : cached) route->cache.slot = record->slot.value_or(0);
    if (next != records_) ++revision_;
    records_ = std::move(next);
}

std::size_t SiteCaches::purge(const std::function<bool(const Application&)>& is_meant) {
    ++revision_;
    std::size_t purged = 0;
    for (auto& [application, record] : records_) {
        if (is_meant(application) && std::exchange(record.epoch, 0) != 0) ++purged;
    }
    return purged;
}

}  // namespace scrimp::service
