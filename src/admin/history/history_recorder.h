// Turns samples of the sites' states into hourly figures and outages. It keeps only what has not
// been stored yet.
//
// A restart of a node hides for a while whether a site is still down. That only interrupts an
// outage, which continues if the site is down again before it has been seen to work.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "admin/history/hour_record.h"
#include "admin/judgement/site.h"

namespace scrimp::admin {

/// A site must be down for this long, because it also appears so for a moment during a change.
inline constexpr Duration outage_min = std::chrono::seconds{2};
/// A site that is new, or new to this process, has this long to come up.
inline constexpr Duration first_outage_min = std::chrono::seconds{20};
/// An event is stored sooner than the figures, because a power cut may follow it.
inline constexpr Duration event_store_pause = std::chrono::seconds{10};
inline constexpr Duration history_store_interval = std::chrono::minutes{15};

class HistoryRecorder {
  public:
    struct Time {
        Instant now{};
        std::int64_t unix_now = 0;
    };

    /// The time since the previous sample is unknown if it exceeds `gap_max`. Returns the outages
    /// that have begun, in which `until` is 0, and those that have ended.
    std::vector<SiteEvent> sample(const Time& time, Duration gap_max, std::span<const Site> sites);
    /// Takes the latest stored events, sorted by time, and continues the outages that the end of
    /// the previous process has interrupted.
    void resume(const Time& time, std::span<const SiteEvent> stored);
    /// Adds a deployment or an access change, after all events that have begun so far.
    void add_event(SiteEvent event);
    /// Returns true if a site is down, but not yet for long enough.
    [[nodiscard]] bool has_suspicion() const;

    /// Returns when each outage that continues has begun, by place.
    [[nodiscard]] std::map<std::string, std::int64_t> ongoing() const;

    /// Returns the longest pause between two writes. A crash then costs an outage at most a tenth
    /// of its length, or event_store_pause.
    [[nodiscard]] Duration store_pause(std::int64_t unix_now) const;
    /// Returns what has not been taken yet, including the outages that continue.
    [[nodiscard]] HourRecords unsaved() const;
    [[nodiscard]] HourRecords take();
    /// Takes back what could not be stored. At most a day is kept.
    void restore(const HourRecords& records);

  private:
    struct Tracked {
        std::uint64_t SiteFigures::* state = nullptr;
        std::int64_t counted_until = 0;
        Instant confirm_at = never;  ///< Set while an outage is not confirmed.
        std::uint64_t outage_order = 0;
        bool is_present = false;
    };
    struct Interrupted {
        SiteEvent outage;
        Instant ends_at;
        bool is_from_earlier_run = false;
    };
    using Totals = std::map<std::pair<std::string, std::uint16_t>, SiteFigures>;

    void sample_site(const Time& time, const Site& site, std::vector<SiteEvent>& news);
    void confirm_outage(const std::string& place, const Tracked& tracked);
    void end_interrupted(Instant now, std::vector<SiteEvent>& news);
    void count_time(const std::string& place, Tracked& tracked, std::int64_t until);
    void count_traffic(std::int64_t unix_now, std::span<const Site> sites);
    void end_outage(const std::string& place);
    void keep_event(SiteEvent event);
    [[nodiscard]] std::uint64_t next_order(std::int64_t second) const {
        return second == last_event_at_ ? last_order_ + 1 : 0;
    }

    std::optional<Time> previous_;
    std::map<std::string, Tracked> tracked_;
    std::map<std::string, SiteEvent> outages_;
    std::map<std::string, Interrupted> interrupted_;
    Totals totals_;  ///< The proxy's counters at the previous sample, by application and port.
    HourRecords unsaved_;
    std::int64_t last_event_at_ = 0;
    std::uint64_t last_order_ = 0;
};

}  // namespace scrimp::admin
