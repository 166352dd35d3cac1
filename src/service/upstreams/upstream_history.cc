// Slow start gives a new upstream a quarter of its weight, and another quarter after each quarter
// of the time. All new upstreams change their weights at the same moments, so a hundred of them
// cost as many reloads as one. Upstreams that are there when the balancer starts do not count as
// new.
#include "service/upstreams/upstream_history.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>
#include <vector>

#include "service/application/application.h"
#include "service/table/places.h"

namespace scrimp::service {

bool is_chosen(const Fitness& candidate, Choice choice) {
    const Availability state = candidate.state;
    switch (choice) {
        case Choice::Fit:
            return state == Availability::Healthy && !candidate.damped;
        case Choice::Slow:
            return candidate.is_unproven || (state == Availability::Healthy && !candidate.damped);
        case Choice::Damped:
            return state == Availability::Healthy;
        case Choice::Hold:
            return candidate.can_hold;
        case Choice::FailOpen:
            return state != Availability::Draining && state != Availability::Maintenance;
        case Choice::None:
            break;
    }
    return false;
}

Choice choose(std::span<const Fitness> candidates, OnAllUnhealthy policy) {
    const auto is_proven = [](const Fitness& each) {
        return is_chosen(each, Choice::Fit) && !each.is_slow;
    };
    // A backend whose checks have timed out is no better than one whose checks still may.
    if (policy == OnAllUnhealthy::All && std::ranges::any_of(candidates, &Fitness::is_slow) &&
        std::ranges::none_of(candidates, is_proven))
        return Choice::Slow;
    for (const Choice choice : {Choice::Fit, Choice::Damped, Choice::Hold, Choice::FailOpen}) {
        if (choice == Choice::FailOpen && policy == OnAllUnhealthy::None) break;
        if (std::ranges::any_of(candidates,
                                [&](const Fitness& each) { return is_chosen(each, choice); })) {
            return choice;
        }
    }
    return Choice::None;
}

namespace {

/// As many as a cluster may have members worth routing to.
constexpr std::size_t members_max = 4096;
/// Members dropped at a time, so that a flood of new names costs little for each.
constexpr std::size_t members_evicted = members_max / 8;
/// A penalty below a tenth of a failure no longer matters.
constexpr double penalty_forgotten = 0.1;
/// Steps of a slow start. Few, since each causes a reload.
constexpr int slow_steps = 4;

/// The routes with the application's name and one of its domains. Options and protocol are not
/// compared: they may come from other backends or from the operator.
std::vector<const Route*> routes_of(const RoutingTable& table, const Application& application) {
    const auto named = std::ranges::equal_range(
        table.routes, application.name, {},
        [](const Route& each) -> const Name& { return each.application.name; });
    std::vector<const Route*> routes;
    for (const Route& route : named) {
        const std::vector<Domain>& domains = route.application.domains;
        const bool shares_domain =
            domains == application.domains ||
            std::ranges::any_of(application.domains, [&](const Domain& domain) {
                return std::ranges::binary_search(domains, domain);
            });
        if (route.application.listen_port == application.listen_port && shares_domain) {
            routes.push_back(&route);
        }
    }
    return routes;
}

/// Whether the same instance serves the route by another entry of the announcement.
bool has_closer_path(const Announcement& announcement, const Application& application,
                     const Route& route) {
    const Application& routed = route.application;
    const auto named = std::ranges::equal_range(announcement.applications, application.name, {},
                                                &Application::name);
    return std::ranges::any_of(named, [&](const Application& other) {
        return other.application_port == application.application_port &&
               other.options->application_host == application.options->application_host &&
               (serving_path_length(other, routed) > serving_path_length(application, routed) ||
                (route.has_own_targets && serves_around(other, routed)));
    });
}

const Upstream* find_upstream(const Route& route, const std::string& member_name,
                              const Endpoint& endpoint) {
    const auto upstream = std::ranges::lower_bound(
        route.upstreams, std::tie(member_name, endpoint), {},
        [](const Upstream& each) { return std::tie(each.member_name, each.endpoint); });
    const bool is_there = upstream != route.upstreams.end() &&
                          upstream->member_name == member_name && upstream->endpoint == endpoint;
    return is_there ? &*upstream : nullptr;
}

/// The finding that speaks against the announced condition; null if there is none.
const Finding* finding_against(const Condition& announced, const Observation& seen) {
    if (seen.finding != nullptr) return seen.finding;
    return announced.state == Availability::Healthy ? seen.outlier : nullptr;
}

/// Sets the note, once the rest of the status is known.
void add_note(Instant now, const Observation& seen, UpstreamStatus& status) {
    const bool is_healthy = status.condition.state == Availability::Healthy;
    status.is_damped = seen.damped_until > now;
    if (seen.finding != nullptr && !seen.finding->stays.empty()) {
        status.note = seen.finding->stays;
    } else if (status.is_outlier && !seen.outlier->stays.empty()) {
        status.note = seen.outlier->stays;
    } else if (status.in_rotation && !is_healthy) {
        status.note = "the application has no other healthy backend";
    } else if (status.in_rotation) {
        status.note = seen.start_percent < whole_percent ? "starts slowly" : "";
    } else if (is_healthy && status.is_damped) {
        status.note = "held back: it failed several times within minutes";
        status.until = seen.damped_until;
    } else if (is_healthy) {
        status.note = "not routed: its announcement is refused";
    }
}

}  // namespace

UpstreamHistory::MemberTracks& UpstreamHistory::tracks_of(Instant now, const std::string& member) {
    if (members_.size() >= members_max && !members_.contains(member)) make_room(now);
    MemberTracks& tracks = members_[member];
    tracks.gone = false;
    return tracks;
}

/// Drops the members that matter least.
void UpstreamHistory::make_room(Instant now) {
    struct Candidate {
        bool is_here;
        bool is_found;
        double penalty;
        std::map<std::string, MemberTracks>::iterator at;
    };
    std::vector<Candidate> candidates;
    candidates.reserve(members_.size());
    for (auto at = members_.begin(); at != members_.end(); ++at) {
        const MemberTracks& tracks = at->second;
        candidates.push_back(
            {!tracks.gone, !tracks.findings.empty(), worst_penalty(now, tracks), at});
    }
    std::ranges::nth_element(candidates, candidates.begin() + members_evicted, {},
                             [](const Candidate& each) {
                                 return std::tuple(each.is_here, each.is_found, each.penalty);
                             });
    candidates.resize(members_evicted);
    for (const Candidate& each : candidates) members_.erase(each.at);
}

/// Returns the penalty for `key`. If the map is full, the new entry replaces the one with the
/// lowest penalty.
template <class Key>
UpstreamHistory::FlapPenalty& UpstreamHistory::track_of(Instant now,
                                                        std::map<Key, FlapPenalty>& tracks,
                                                        const Key& key) const {
    if (tracks.size() >= applications_max && !tracks.contains(key)) {
        tracks.erase(std::ranges::min_element(
            tracks, {}, [&](const auto& each) { return penalty_at(now, each.second); }));
    }
    return tracks[key];
}

double UpstreamHistory::penalty_at(Instant now, const FlapPenalty& track) const {
    if (track.penalty == 0 || config_.damping_half_life == Duration::zero()) return 0;
    const double half_lives = std::chrono::duration<double>(now - track.penalised_at) /
                              std::chrono::duration<double>(config_.damping_half_life);
    return track.penalty * std::exp2(-half_lives);
}

void UpstreamHistory::penalise(Instant now, FlapPenalty& track) const {
    track.changed_at = now;
    if (config_.damping_half_life == Duration::zero()) return;
    track.penalty = std::min(penalty_at(now, track) + penalty_of_failure, penalty_max);
    track.penalised_at = now;
    if (track.penalty < penalty_suppress) return;
    const double half_lives = std::log2(track.penalty / penalty_reuse);
    track.damped_until =
        now + std::chrono::duration_cast<Duration>(
                  half_lives * std::chrono::duration<double>(config_.damping_half_life));
}

bool UpstreamHistory::note_unavailable(Instant now, const std::string& member,
                                       const Endpoint& endpoint, std::string_view reason,
                                       std::string_view stays, bool is_failure) {
    MemberTracks& tracks = tracks_of(now, member);
    const bool is_new = !tracks.findings.contains(endpoint);
    if (is_new && tracks.findings.size() >= applications_max) return false;
    Finding& finding = tracks.findings[endpoint];
    const bool fell_out = stays.empty() && (is_new || !finding.stays.empty());
    if (fell_out && is_failure) penalise(now, track_of(now, tracks.ports, endpoint.port));
    if (is_new) finding.since = now;
    if (!is_new && finding.condition.reason == reason && finding.stays == stays) return false;
    const Availability state = reason.empty() ? Availability::Healthy : Availability::Unavailable;
    finding.condition = {state, std::string(reason)};
    finding.stays = std::string(stays);
    return true;
}

bool UpstreamHistory::note_available(Instant now, const std::string& member,
                                     const Endpoint& endpoint) {
    const auto known = members_.find(member);
    if (known == members_.end()) return false;
    MemberTracks& tracks = known->second;
    const auto finding = tracks.findings.find(endpoint);
    if (finding == tracks.findings.end()) return false;
    if (finding->second.stays.empty()) {
        FlapPenalty& port = track_of(now, tracks.ports, endpoint.port);
        port.changed_at = now;
        port.entered_at = now;
    }
    tracks.findings.erase(finding);
    return true;
}

bool UpstreamHistory::set_outliers(const OutlierFindings& findings) {
    if (findings == outliers_) return false;
    outliers_ = findings;
    return true;
}

void UpstreamHistory::note_newcomer(Instant now, const std::string& member) {
    if (config_.slow_start == Duration::zero()) return;
    tracks_of(now, member).whole.entered_at = now;
}

void UpstreamHistory::note_change(Instant now, const std::string& member,
                                  const std::string& application, Availability before,
                                  Availability after) {
    FlapPenalty& track = track_of(now, tracks_of(now, member).applications, application);
    track.changed_at = now;
    if (after == Availability::Healthy) track.entered_at = now;
    if (before == Availability::Healthy && after == Availability::Unhealthy) penalise(now, track);
}

void UpstreamHistory::forgive(const std::string& member, const std::string& application,
                              std::uint16_t port) {
    const auto known = members_.find(member);
    if (known == members_.end()) return;
    for (const std::string& name : {application, instance_name(application, port)}) {
        const auto track = known->second.applications.find(name);
        if (track != known->second.applications.end()) track->second = {track->second.changed_at};
    }
}

void UpstreamHistory::note_failed(Instant now, const std::string& member) {
    MemberTracks& tracks = tracks_of(now, member);
    // This balancer noticed the failure before the cluster did, and has already added its penalty.
    const bool is_paid = std::ranges::any_of(
        tracks.findings, [](const auto& found) { return found.second.stays.empty(); });
    if (!is_paid) penalise(now, tracks.whole);
}

void UpstreamHistory::drop_findings(const std::string& member) {
    const auto known = members_.find(member);
    if (known != members_.end()) known->second.findings.clear();
}

void UpstreamHistory::note_gone(const std::string& member) {
    const auto known = members_.find(member);
    if (known == members_.end()) return;
    known->second.findings.clear();
    known->second.gone = true;
}

std::uint8_t UpstreamHistory::start_percent_at(Instant now, Instant entered_at) const {
    if (config_.slow_start == Duration::zero() || entered_at == Instant::min())
        return whole_percent;
    if (now - entered_at >= config_.slow_start) return whole_percent;
    const Duration step = std::max(config_.slow_start / slow_steps, Duration{1});
    const auto steps = now.time_since_epoch() / step - entered_at.time_since_epoch() / step;
    const auto percent = (1 + steps) * whole_percent / slow_steps;
    return static_cast<std::uint8_t>(std::min<Duration::rep>(percent, whole_percent));
}

Observation UpstreamHistory::observe(Instant now, const std::string& member,
                                     const std::string& application,
                                     const Endpoint& endpoint) const {
    Observation seen;
    if (!outliers_.empty()) {
        const auto outlier = outliers_.find({lower(application), endpoint});
        if (outlier != outliers_.end()) seen.outlier = &outlier->second;
    }
    const auto known = members_.find(member);
    if (known == members_.end()) return seen;
    const MemberTracks& tracks = known->second;
    const auto heed = [&](const FlapPenalty& track) {
        seen.damped_until = std::max(seen.damped_until, track.damped_until);
        seen.start_percent = std::min(seen.start_percent, start_percent_at(now, track.entered_at));
        seen.changed_at = std::max(seen.changed_at, track.changed_at);
    };
    heed(tracks.whole);
    if (!tracks.applications.empty()) {
        for (const std::string& name : {application, instance_name(application, endpoint.port)}) {
            const auto found = tracks.applications.find(name);
            if (found != tracks.applications.end()) heed(found->second);
        }
    }
    const auto of_port = tracks.ports.find(endpoint.port);
    if (of_port != tracks.ports.end()) heed(of_port->second);
    const auto finding = tracks.findings.find(endpoint);
    if (finding != tracks.findings.end()) seen.finding = &finding->second;
    if (config_.damping_half_life == Duration::zero()) seen.damped_until = Instant::min();
    return seen;
}

template <class Visit>
void UpstreamHistory::for_each(const MemberTracks& tracks, Visit visit) {
    visit(tracks.whole);
    for (const auto& [application, track] : tracks.applications) visit(track);
    for (const auto& [port, track] : tracks.ports) visit(track);
}

double UpstreamHistory::worst_penalty(Instant now, const MemberTracks& tracks) const {
    double worst = 0;
    for_each(tracks,
             [&](const FlapPenalty& track) { worst = std::max(worst, penalty_at(now, track)); });
    return worst;
}

bool UpstreamHistory::matters(Instant now, const FlapPenalty& track) const {
    return penalty_at(now, track) > penalty_forgotten ||
           start_percent_at(now, track.entered_at) < whole_percent;
}

void UpstreamHistory::prune(
    Instant now, const std::function<const Announcement*(const std::string& member)>& announced) {
    for (auto& [member, tracks] : members_) {
        const Announcement* const announcement = announced(member);
        tracks.gone = announcement == nullptr;
        if (tracks.gone) tracks.findings.clear();
        drop_tracks(now, tracks, announcement);
    }
    std::erase_if(members_, [&](const auto& entry) {
        return entry.second.gone && worst_penalty(now, entry.second) <= penalty_forgotten;
    });
}

/// Keeps the entries of announced applications, which also tell since when a condition lasts.
void UpstreamHistory::drop_tracks(Instant now, MemberTracks& tracks,
                                  const Announcement* announcement) const {
    if (tracks.applications.empty() && tracks.ports.empty()) return;
    std::set<std::string_view> names;
    std::set<std::uint16_t> ports;
    if (announcement != nullptr) {
        for (const Application& application : announcement->applications) {
            names.insert(application.name.text());
            ports.insert(application.application_port);
        }
    }
    std::erase_if(tracks.applications, [&](const auto& each) {
        return !names.contains(application_of_instance(each.first)) && !matters(now, each.second);
    });
    std::erase_if(tracks.ports, [&](const auto& each) {
        return !ports.contains(each.first) && !matters(now, each.second);
    });
}

Instant UpstreamHistory::next_change(Instant now) const {
    Instant next = never;
    const Duration step = std::max(config_.slow_start / slow_steps, Duration{1});
    for (const auto& [member, tracks] : members_) {
        for_each(tracks, [&](const FlapPenalty& track) {
            if (track.damped_until > now) next = std::min(next, track.damped_until);
            if (start_percent_at(now, track.entered_at) == whole_percent) return;
            const auto steps_done = now.time_since_epoch() / step;
            next = std::min(next, Instant((steps_done + 1) * step));
        });
    }
    return next;
}

const Condition& condition_that_counts(const Condition& announced, const Observation& seen) {
    const bool is_a_persons_word =
        announced.state == Availability::Draining || announced.state == Availability::Maintenance;
    const Finding* const finding = finding_against(announced, seen);
    const bool is_found = finding != nullptr && finding->condition.state != Availability::Healthy;
    return is_found && !is_a_persons_word ? finding->condition : announced;
}

Fitness fitness_of(Instant now, const Condition& announced, const Observation& seen) {
    const Finding* const finding = finding_against(announced, seen);
    const bool stays = finding != nullptr && !finding->stays.empty();
    return {.state = stays ? announced.state : condition_that_counts(announced, seen).state,
            .damped = seen.damped_until > now,
            .start_percent = seen.start_percent};
}

std::vector<UpstreamStatus> upstream_statuses(
    Instant now, const std::map<std::string, AnnouncedBackend>& announcers,
    const UpstreamHistory& history, const RoutingTable& table) {
    std::size_t announced_count = 0;
    for (const auto& [name, announcer] : announcers)
        announced_count += announcer.in_force().applications.size();
    std::vector<UpstreamStatus> statuses;
    statuses.reserve(announced_count);
    for (const auto& [name, announcer] : announcers) {
        const Announcement& announcement = announcer.in_force();
        for (const Application& application : announcement.applications) {
            UpstreamStatus status{.application = &application,
                                  .member_name = announcer.shown_name,
                                  .endpoint = announcer.endpoint_of(application),
                                  .source = announcer.source()};
            const std::string& text = application.name.text();
            const Observation seen = history.observe(now, name, text, status.endpoint);
            const Condition& announced = condition_of(announcement.conditions, application);
            status.condition = condition_that_counts(announced, seen);
            status.since = std::max(announcer.since, seen.changed_at);
            if (const Finding* const finding = finding_against(announced, seen)) {
                status.since = std::max(status.since, finding->since);
                status.is_outlier = finding == seen.outlier;
            }
            std::vector<const Route*> routes = routes_of(table, application);
            const bool may_only_guard = std::ranges::any_of(routes, &Route::has_own_targets);
            const auto is_served = [&](const Route* route) {
                // The balancer's own settings may give the upstream other paths.
                return serving_path_length(application, route->application) ||
                       (!may_only_guard &&
                        find_upstream(*route, status.member_name, status.endpoint) != nullptr);
            };
            const bool has_own_routes = may_only_guard || std::ranges::any_of(routes, is_served);
            std::erase_if(routes, [&](const Route* route) {
                return has_closer_path(announcement, application, *route) ||
                       (has_own_routes && !is_served(route));
            });
            if (routes.empty() && may_only_guard) continue;
            if (routes.empty()) routes.push_back(nullptr);
            for (const Route* const route : routes) {
                UpstreamStatus& in_route = statuses.emplace_back(status);
                if (route != nullptr) {
                    in_route.routed = &route->application;
                    const Upstream* const upstream =
                        find_upstream(*route, status.member_name, status.endpoint);
                    in_route.in_rotation = upstream != nullptr && !route->is_held;
                    in_route.weight = in_route.in_rotation ? upstream->weight : std::uint16_t{0};
                    if (route->is_held && (upstream != nullptr || is_deploying(status.condition))) {
                        in_route.note = "new requests wait until it is healthy again";
                        continue;
                    }
                }
                add_note(now, seen, in_route);
            }
        }
    }
    const auto is_before = [](const UpstreamStatus& a, const UpstreamStatus& b) {
        const auto order = pool_order(a.shown(), b.shown());
        if (order != 0) return order < 0;
        return std::tie(a.member_name, a.endpoint) < std::tie(b.member_name, b.endpoint);
    };
    // The list of a single backend is already sorted.
    if (!std::ranges::is_sorted(statuses, is_before)) std::ranges::sort(statuses, is_before);
    return statuses;
}

}  // namespace scrimp::service
