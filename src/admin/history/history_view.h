// Sums up stored hours for GET /v1/history, the dashboard and `scrimplb status SITE`.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "admin/history/hour_record.h"
#include "admin/judgement/site.h"
#include "admin/views/event_log.h"

namespace scrimp::admin {

class HistoryView {
  public:
    /// Covers the current hour and those before it. Without `places`, it covers all sites.
    HistoryView(std::int64_t now, std::int64_t hours, std::set<std::string> places,
                bool counts_requests);

    [[nodiscard]] bool covers(std::int64_t hour) const {
        return hour >= first_hour_ && hour - first_hour_ < std::ssize(hours_);
    }
    /// A site's place changes if it gains a domain that sorts first. Call this before add(), so
    /// that the view includes what was recorded under the sites' other domains.
    void follow_domains(std::span<const Site> sites);
    void add(std::int64_t hour, const HourRecord& record);
    /// Takes HistoryRecorder::ongoing().
    void set_ongoing(std::map<std::string, std::int64_t> ongoing) { ongoing_ = std::move(ongoing); }
    [[nodiscard]] bool is_ongoing(const SiteEvent& event) const;
    /// Records why an hour is missing or incomplete.
    void add_fault(const std::string& fault);
    /// Call after the last add().
    void finish();

    /// `current` contains the sites that the request names.
    [[nodiscard]] std::string json(std::span<const Site> current) const;
    [[nodiscard]] std::string text(std::span<const Site> current) const;
    [[nodiscard]] const std::vector<SiteEvent>& events() const { return events_; }
    /// Returns a sentence about the hours that cannot be read, or an empty string.
    [[nodiscard]] std::string fault_text() const;
    /// Returns sentences about all that events() lacks, or an empty string.
    [[nodiscard]] std::string omission_text() const;

  private:
    /// One segment of an uptime bar, in seconds.
    struct Segment {
        std::uint32_t up = 0;
        std::uint32_t down = 0;
        std::uint32_t planned = 0;
    };
    struct SiteHistory {
        SiteFigures total{};
        SiteFigures week{};
        SiteFigures day{};
        std::vector<Segment> segments{};
    };
    [[nodiscard]] const std::string& present_place(const std::string& place) const;
    [[nodiscard]] bool includes_event_of(const std::string& place) const;
    [[nodiscard]] std::string site_text(const Site& site) const;

    std::int64_t now_;
    std::int64_t first_hour_;
    std::int64_t segment_hours_;
    std::set<std::string> places_;
    std::map<std::string, std::string>
        aliases_;  ///< Maps a possible former place to the present one.
    bool counts_requests_;
    std::vector<SiteFigures> hours_;
    std::map<std::string, SiteHistory> sites_;
    std::vector<SiteEvent> events_;
    std::map<std::string, std::int64_t> ongoing_;
    std::uint64_t omitted_events_ = 0;
    std::size_t unmerged_places_ = 0;
    std::size_t unreadable_hours_ = 0;
    std::string first_fault_;
};

/// Returns the event as a line of `scrimplb events`, with the number 0.
[[nodiscard]] Event as_logged(const SiteEvent& event, bool is_ongoing = false);
/// Returns the sites that a domain, a URL or the name of an application refers to.
[[nodiscard]] std::vector<Site> sites_named(std::string_view typed, std::span<const Site> sites);

}  // namespace scrimp::admin
