// One hour of history, and the text in which it is stored. app/state/README.md describes the
// format.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::admin {

inline constexpr std::int64_t hour_seconds = 3600;
inline constexpr std::size_t history_hours_max = std::size_t{30} * 24;
inline constexpr std::size_t history_sites_max = 2000;

struct SiteFigures {
    /// Any time beyond these three numbers of seconds is unknown.
    std::uint64_t up = 0;
    std::uint64_t down = 0;
    std::uint64_t planned = 0;
    std::uint64_t requests = 0;
    std::uint64_t client_errors = 0;
    std::uint64_t errors = 0;
    std::uint64_t bytes = 0;
    std::uint64_t latency_ms = 0;  ///< The sum for the `timed` requests.
    std::uint64_t timed = 0;
    std::uint64_t estimated = 0;  ///< The requests that were extrapolated from a sample.
    std::uint64_t cached = 0;     ///< The requests that the cache has served.
    std::uint64_t blocked = 0;    ///< These were turned away, and are not among `requests`.

    void add(const SiteFigures& other);
    [[nodiscard]] std::uint64_t known_seconds() const { return up + down + planned; }
    friend bool operator==(const SiteFigures&, const SiteFigures&) = default;
};

struct SiteEvent {
    enum class Kind : std::uint8_t { Outage, Deployment, Access };
    std::int64_t at = 0;
    std::uint64_t order = 0;  ///< Orders the events that began within the same second.
    Kind kind = Kind::Outage;
    std::int64_t until = 0;  ///< When an outage was last observed.
    bool has_ended = true;   ///< False if an outage may have continued after `until`.
    std::string code{};
    std::string text{};
    std::vector<std::string> places{};  ///< See Site::place.
    friend auto operator<=>(const SiteEvent&, const SiteEvent&) = default;
};
[[nodiscard]] std::string_view name_of(SiteEvent::Kind kind);

/// Keeps the latest record of each outage, joins equal events of several sites, and sorts by time.
void merge_events(std::vector<SiteEvent>& events);

struct HourRecord {
    std::map<std::string, SiteFigures, std::less<>> sites{};  ///< By place.
    std::vector<SiteEvent> events{};
    std::uint64_t omitted_events = 0;

    /// Adds the figures and events of `other`, and enforces the limits on both.
    void add(const HourRecord& other);
    friend bool operator==(const HourRecord&, const HourRecord&) = default;
};
/// The key is the number of hours since 1970.
using HourRecords = std::map<std::int64_t, HourRecord>;

[[nodiscard]] std::string render_hour(const HourRecord& record);
/// Skips lines that are malformed.
[[nodiscard]] HourRecord parse_hour(std::string_view text);

/// Returns the stored hours beyond the limit, which are those furthest from `now`. A wrong clock
/// therefore expires no more hours than it adds.
[[nodiscard]] std::vector<std::int64_t> expired_hours(std::vector<std::int64_t> stored,
                                                      std::int64_t now);

}  // namespace scrimp::admin
