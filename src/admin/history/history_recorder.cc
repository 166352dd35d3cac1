#include "admin/history/history_recorder.h"

#include <algorithm>
#include <cmath>

#include "problems/cluster_kinds.h"
#include "problems/site_kinds.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

constexpr std::size_t unsaved_hours_max = 24;
constexpr std::size_t outage_cause_bytes_max = 300;
constexpr Duration clock_jump_min = std::chrono::seconds{3};
/// A backend's node restarts within this time.
constexpr Duration interruption_max = std::chrono::minutes{1};
/// Covers a reboot, and the time that a crash may have left unsaved.
constexpr Duration resumed_gap_max = history_store_interval + std::chrono::minutes{5};
constexpr int stores_per_outage_length = 10;

SiteFigures totals_of(const proxy::TrafficFigures& traffic) {
    return {.requests = traffic.requests,
            .client_errors = traffic.client_errors,
            .errors = traffic.errors,
            .bytes = traffic.bytes,
            .latency_ms = static_cast<std::uint64_t>(std::llround(traffic.latencies * 1000)),
            .timed = traffic.timed,
            .cached = traffic.cached,
            .blocked = traffic.blocked};
}

/// The counters restart at zero when a route is removed and added again.
SiteFigures growth_of(SiteFigures totals, const SiteFigures& before) {
    if (totals.requests < before.requests || totals.blocked < before.blocked) return totals;
    for (const auto column : {&SiteFigures::requests, &SiteFigures::client_errors,
                              &SiteFigures::errors, &SiteFigures::bytes, &SiteFigures::latency_ms,
                              &SiteFigures::timed, &SiteFigures::cached, &SiteFigures::blocked})
        totals.*column -= std::min(totals.*column, before.*column);
    return totals;
}

}  // namespace

std::vector<SiteEvent> HistoryRecorder::sample(const Time& time, Duration gap_max,
                                               std::span<const Site> sites) {
    const Time before = std::exchange(previous_, time).value_or(time);
    const Duration elapsed = time.now - before.now;
    const bool has_jumped = std::chrono::abs(std::chrono::seconds{time.unix_now - before.unix_now} -
                                             elapsed) > clock_jump_min;
    if (has_jumped || elapsed > gap_max) {
        for (auto& [place, tracked] : tracked_) {
            end_outage(place);
            tracked = {.state = &SiteFigures::up, .counted_until = time.unix_now};
        }
    }
    std::vector<SiteEvent> news;
    for (const Site& site : sites) {
        if (!site.is_rival &&
            (tracked_.size() < history_sites_max || tracked_.contains(site.place)))
            sample_site(time, site, news);
    }
    for (auto each = tracked_.begin(); each != tracked_.end();) {
        if (std::exchange(each->second.is_present, false)) {
            ++each;
            continue;
        }
        end_outage(each->first);
        each = tracked_.erase(each);
    }
    end_interrupted(time.now, news);
    count_traffic(time.unix_now, sites);
    while (unsaved_.size() > unsaved_hours_max) unsaved_.erase(unsaved_.begin());
    merge_events(news);
    return news;
}

void HistoryRecorder::sample_site(const Time& time, const Site& site,
                                  std::vector<SiteEvent>& news) {
    const auto [at, is_new] =
        tracked_.try_emplace(site.place, Tracked{.counted_until = time.unix_now});
    Tracked& tracked = at->second;
    if (std::exchange(tracked.is_present, true)) return;
    const bool is_down = site.state == SiteState::Down && !site.is_planned;
    bool is_confirmed = false;
    if (tracked.confirm_at != never) {
        if (is_down && time.now < tracked.confirm_at) return;
        tracked.confirm_at = never;
        is_confirmed = is_down;
        if (is_down) confirm_outage(site.place, tracked);
        if (!is_down) tracked.counted_until = time.unix_now;
    }
    const bool is_undecided =
        site.state == SiteState::Down || site.problem.is(problems::app_starting);
    if (const auto found = interrupted_.find(site.place); found != interrupted_.end()) {
        // After a start, a site seems to be up until the checks have found its problem again.
        if (!is_undecided && !found->second.is_from_earlier_run) found->second.ends_at = time.now;
        if (tracked.state == &SiteFigures::up) tracked.counted_until = time.unix_now;
    }
    count_time(site.place, tracked, time.unix_now);
    tracked.state = is_down                         ? &SiteFigures::down
                    : site.state == SiteState::Down ? &SiteFigures::planned
                                                    : &SiteFigures::up;
    const auto found = outages_.find(site.place);
    if (found == outages_.end()) {
        if (is_down) tracked.confirm_at = time.now + (is_new ? first_outage_min : outage_min);
        tracked.outage_order = next_order(time.unix_now);
        return;
    }
    SiteEvent& outage = found->second;
    // A machine is declared offline only some seconds after its sites have failed.
    if (is_confirmed || (is_down && site.problem.is(problems::machine_offline))) {
        outage.code = site.problem.code();
        outage.text = one_line(site.reason(), outage_cause_bytes_max);
    }
    if (is_confirmed) news.push_back(outage);
    outage.until = time.unix_now;
    if (is_down) return;
    interrupted_[site.place] = {std::move(outage),
                                is_undecided ? time.now + interruption_max : time.now};
    outages_.erase(found);
}

void HistoryRecorder::confirm_outage(const std::string& place, const Tracked& tracked) {
    SiteEvent& outage = outages_[place] = {.at = tracked.counted_until,
                                           .order = tracked.outage_order,
                                           .has_ended = false,
                                           .places = {place}};
    if (const auto earlier = interrupted_.extract(place)) {
        outage.at = earlier.mapped().outage.at;
        outage.order = earlier.mapped().outage.order;
    }
}

/// An outage waits beyond its time while its site is down again but not yet confirmed.
void HistoryRecorder::end_interrupted(Instant now, std::vector<SiteEvent>& news) {
    std::erase_if(interrupted_, [&](const auto& each) {
        const auto& [place, interrupted] = each;
        const auto tracked = tracked_.find(place);
        if (now < interrupted.ends_at ||
            (tracked != tracked_.end() && tracked->second.confirm_at != never)) {
            return false;
        }
        SiteEvent outage = interrupted.outage;
        outage.has_ended = true;
        if (!interrupted.is_from_earlier_run) news.push_back(outage);
        keep_event(std::move(outage));
        return true;
    });
}

void HistoryRecorder::resume(const Time& time, std::span<const SiteEvent> stored) {
    for (const SiteEvent& event : stored) {
        if (event.kind != SiteEvent::Kind::Outage) continue;
        const std::chrono::seconds gap{time.unix_now - event.until};
        const bool may_continue = !event.has_ended && gap >= Duration() && gap <= resumed_gap_max;
        for (const std::string& place : event.places) {
            interrupted_.erase(place);
            if (!may_continue || outages_.contains(place)) continue;
            Interrupted& added = interrupted_[place] = {event, time.now + first_outage_min, true};
            added.outage.places = {place};
        }
    }
}

void HistoryRecorder::count_time(const std::string& place, Tracked& tracked, std::int64_t until) {
    while (tracked.counted_until < until) {
        const std::int64_t hour = tracked.counted_until / hour_seconds;
        const std::int64_t end = std::min(until, (hour + 1) * hour_seconds);
        unsaved_[hour].sites[place].*tracked.state +=
            static_cast<std::uint64_t>(end - tracked.counted_until);
        tracked.counted_until = end;
    }
}

/// The proxy counts by application, so its requests go to the first of that application's sites.
void HistoryRecorder::count_traffic(std::int64_t unix_now, std::span<const Site> sites) {
    Totals before = std::exchange(totals_, {});
    for (const Site& site : sites) {
        if (!site.traffic || site.traffic->requests + site.traffic->blocked == 0 ||
            !tracked_.contains(site.place))
            continue;
        const auto [totals, is_first] =
            totals_.try_emplace({site.application, site.listen_port}, totals_of(*site.traffic));
        SiteFigures growth = growth_of(totals->second, before[totals->first]);
        growth.estimated = site.traffic->is_sample ? growth.requests : 0;
        if (is_first) unsaved_[unix_now / hour_seconds].sites[site.place].add(growth);
    }
}

void HistoryRecorder::end_outage(const std::string& place) {
    auto outage = outages_.extract(place);
    if (!outage) return;
    outage.mapped().has_ended = true;
    keep_event(std::move(outage.mapped()));
}

void HistoryRecorder::add_event(SiteEvent event) {
    event.order = last_order_ = next_order(event.at);
    last_event_at_ = event.at;
    keep_event(std::move(event));
}

void HistoryRecorder::keep_event(SiteEvent event) {
    HourRecord& record = unsaved_[std::max(event.at, event.until) / hour_seconds];
    record.events.push_back(std::move(event));
    if (record.events.size() > 2 * history_sites_max) record.add({});
}

bool HistoryRecorder::has_suspicion() const {
    return std::ranges::any_of(tracked_,
                               [](const auto& each) { return each.second.confirm_at != never; });
}

std::map<std::string, std::int64_t> HistoryRecorder::ongoing() const {
    std::map<std::string, std::int64_t> began;
    for (const auto& [place, outage] : outages_) began[place] = outage.at;
    return began;
}

Duration HistoryRecorder::store_pause(std::int64_t unix_now) const {
    Duration pause = history_store_interval;
    for (const auto& [place, outage] : outages_) {
        const std::chrono::seconds share{(unix_now - outage.at) / stores_per_outage_length};
        pause = std::min<Duration>(pause, share);
    }
    return std::max(pause, event_store_pause);
}

HourRecords HistoryRecorder::unsaved() const {
    HourRecords records = unsaved_;
    for (const auto& [place, outage] : outages_)
        records[outage.until / hour_seconds].events.push_back(outage);
    for (const auto& [place, each] : interrupted_)
        records[each.outage.until / hour_seconds].events.push_back(each.outage);
    return records;
}

HourRecords HistoryRecorder::take() {
    HourRecords records = unsaved();
    unsaved_.clear();
    return records;
}

void HistoryRecorder::restore(const HourRecords& records) {
    for (const auto& [hour, record] : records) unsaved_[hour].add(record);
}

}  // namespace scrimp::admin
