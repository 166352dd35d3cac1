// The latest events at this node, one sentence each: GET /v1/events and `scrimplb events`. They
// answer questions such as "why did the proxy reload at 03:12" without a search of the log.
//
// Numbers start at 1 when the node starts and grow by one. A client asks for the events after the
// last number that it has; a gap shows that it missed some. Beyond events_max the oldest are
// dropped, and news last.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/event_fields.h"

namespace scrimp::admin {

enum class Severity : std::uint8_t { Info, Warning, Error };
inline constexpr std::size_t severities_count = 3;
/// "info", "warning", "error".
[[nodiscard]] std::string_view name_of(Severity severity);

struct Event {
    std::uint64_t number = 0;  ///< 1 is the first event since the start.
    std::int64_t at = 0;       ///< Unix seconds.
    Severity severity = Severity::Info;
    std::string text{};  ///< Printable.
    EventFields fields{};
    /// What has happened to a site or a machine, for people. It is empty if the event is only a
    /// line of the log, or repeats a recent warning.
    std::string news{};
    friend bool operator==(const Event&, const Event&) = default;
};

/// A busy day of a small cluster; some 600 KB at most.
inline constexpr std::size_t events_max = 500;
/// Longer texts are cut. The log has them in full.
inline constexpr std::size_t event_text_bytes_max = 400;

class EventLog {
  public:
    /// Returns the stored event, valid until the next call.
    const Event& record(std::int64_t at, Severity severity, std::string_view text,
                        EventFields fields = {});
    /// The events after `number`, oldest first. A number above the latest is from before a restart,
    /// so all events are returned.
    [[nodiscard]] std::vector<Event> behind(std::uint64_t number) const;
    /// The number behind which the events at or after `at` are.
    [[nodiscard]] std::uint64_t number_before(std::int64_t at) const;
    /// Up to `most` warnings and errors at or after `since`, newest first, each text once.
    [[nodiscard]] std::vector<Event> warnings(std::int64_t since, std::size_t most) const;
    /// Number of events since the start, by severity.
    [[nodiscard]] const std::array<std::uint64_t, severities_count>& counts() const {
        return counts_;
    }
    /// The number of the latest event; 0 if there is none.
    [[nodiscard]] std::uint64_t latest() const { return latest_; }

  private:
    std::deque<Event> events_;
    std::uint64_t latest_ = 0;
    std::array<std::uint64_t, severities_count> counts_{};
};

/// One object on one line, without a final newline.
[[nodiscard]] std::string event_json(const Event& event);
/// "2026-11-23T18:12:31Z rollout activated: …"; warnings and errors have "WARNING " or "ERROR "
/// before the text.
[[nodiscard]] std::string event_text(const Event& event);
/// Returns the events that are news, with that as their text.
[[nodiscard]] std::vector<Event> only_news(std::vector<Event> events);
[[nodiscard]] std::string events_json(const std::vector<Event>& events);
[[nodiscard]] std::string events_text(const std::vector<Event>& events);

}  // namespace scrimp::admin
