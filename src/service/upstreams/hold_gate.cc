#include "service/upstreams/hold_gate.h"

#include <algorithm>
#include <utility>

namespace scrimp::service {
namespace {

/// Returns true if the proxy forwards the application's requests to one of the endpoints directly.
bool is_forwarded_to(std::span<const Route> routes, const std::string& name,
                     const std::set<Endpoint>& endpoints) {
    return std::ranges::any_of(routes, [&](const Route& route) {
        return !route.is_held && route.application.name.folded() == name &&
               std::ranges::any_of(route.upstreams, [&endpoints](const Upstream& each) {
                   return endpoints.contains(each.endpoint);
               });
    });
}

}  // namespace

void HoldGate::set_upstreams(Instant now, std::span<const Route> routes,
                             std::span<const UpstreamStatus> statuses, std::uint64_t revision,
                             std::span<const Route> accepted) {
    std::map<std::string, std::set<Endpoint>> held;
    for (const Route& route : routes) {
        if (!route.is_held) continue;
        std::set<Endpoint>& endpoints = held[route.application.name.folded()];
        for (const Upstream& each : route.upstreams) endpoints.insert(each.endpoint);
    }
    // Requests that wait for an abandoned address must fail: another container may have it by now.
    std::set<std::string> failed;
    for (auto& [name, endpoints] : held) {
        const auto [restart, is_new] = restarts_.try_emplace(name);
        if (is_new && is_forwarded_to(accepted, name, endpoints))
            restart->second.closes_with = revision;
        std::set<Endpoint>& known = restart->second.endpoints;
        const auto is_known = [&known](const Endpoint& each) { return known.contains(each); };
        if (!known.empty() && std::ranges::none_of(endpoints, is_known)) {
            failed.insert(name);
            known.clear();
        }
        known.merge(endpoints);
    }
    // A restart lasts even if another backend takes the route over, because the proxy sends a
    // waiting request to the upstreams that the route had when the request arrived.
    std::set<std::string> restarting;
    std::set<std::string> back;
    for (const UpstreamStatus& status : statuses) {
        const auto found = restarts_.find(status.application->name.folded());
        if (found == restarts_.end()) continue;
        // A container that is being replaced has no address.
        const bool is_awaited = status.endpoint.port == discard_port && held.contains(found->first);
        if (!is_awaited && !found->second.endpoints.contains(status.endpoint)) continue;
        if (is_deploying(status.condition)) {
            found->second.hold_time = hold_time_of(status.condition);
            restarting.insert(found->first);
        } else if (status.in_rotation) {
            back.insert(found->first);
        }
    }
    for (auto& [name, restart] : restarts_) {
        restart.ends_at =
            back.contains(name) ? std::min(restart.ends_at, now + hold_for_other_targets) : never;
    }
    const auto ended = std::erase_if(restarts_, [&](const auto& each) {
        if (restarting.contains(each.first)) return false;
        if (!back.contains(each.first)) failed.insert(each.first);
        return true;
    });
    if (ended > 0 || !failed.empty()) end_waiting(failed);
    // A deployment shortens the hold time when it begins the restart.
    for (Request& each : waiting_) {
        if (const auto longest = hold_time(each.applications))
            each.until = std::min(each.until, now + *longest);
    }
    handle_deadline(now);
}

void HoldGate::end_waiting(const std::set<std::string>& failed) {
    const auto has_failed = [&failed](const std::string& name) { return failed.contains(name); };
    for (Request& request : std::exchange(waiting_, {})) {
        if (std::ranges::any_of(request.applications, has_failed)) {
            actions_.add({request.id, false});
        } else if (hold_time(request.applications)) {
            waiting_.push_back(std::move(request));
        } else {
            released_.push_back(request.id);
        }
    }
}

std::optional<Duration> HoldGate::hold_time(std::span<const std::string> names) const {
    std::optional<Duration> longest;
    for (const std::string& name : names) {
        const auto found = restarts_.find(name);
        if (found == restarts_.end() || (served_ && *served_ < found->second.closes_with)) continue;
        longest = std::max(longest.value_or(Duration{}), found->second.hold_time);
    }
    return longest;
}

void HoldGate::handle_request(Instant now, HoldId id, std::vector<std::string> applications,
                              std::size_t limit) {
    const std::optional<Duration> longest = hold_time(applications);
    if (!longest) return actions_.add({id, true});
    if (waiting_.size() + released_.size() >= limit) return actions_.add({id, false});
    waiting_.push_back({id, std::move(applications), now + *longest});
}

void HoldGate::cancel(HoldId id) {
    std::erase_if(waiting_, [id](const Request& each) { return each.id == id; });
    std::erase(released_, id);
}

void HoldGate::handle_deadline(Instant now) {
    if (std::erase_if(restarts_, [now](const auto& each) { return each.second.ends_at <= now; }) >
        0)
        end_waiting({});
    std::erase_if(waiting_, [&](const Request& each) {
        if (each.until > now) return false;
        actions_.add({each.id, false});
        return true;
    });
    if (released_.empty() || now < release_at_) return;
    actions_.add({released_.front(), true});
    released_.pop_front();
    release_at_ = now + hold_release_interval;
}

Instant HoldGate::next_deadline() const {
    Instant next = released_.empty() ? never : release_at_;
    for (const Request& each : waiting_) next = std::min(next, each.until);
    for (const auto& [name, restart] : restarts_) next = std::min(next, restart.ends_at);
    return next;
}

}  // namespace scrimp::service
