// Reports the sites that appear, disappear, enter maintenance or become degraded. Outages are
// reported by HistoryRecorder, which also stores them.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "admin/judgement/site.h"
#include "base/time.h"

namespace scrimp::admin {

/// A shorter change is part of an ordinary deployment.
inline constexpr Duration news_hold = std::chrono::seconds{3};

class SiteNews {
  public:
    /// Returns one text for each change. Sites with the same change share it. The sites of the
    /// first sample are not news.
    [[nodiscard]] std::vector<std::string> sample(Instant now, std::span<const Site> sites);
    /// Returns true if a change has not lasted long enough yet.
    [[nodiscard]] bool has_pending() const { return has_pending_; }

  private:
    enum class State : std::uint8_t { Absent, Up, Degraded, Maintenance, Down };
    struct Tracked {
        std::string name{};
        std::string reason{};
        State reported = State::Absent;
        State state = State::Absent;
        Instant since{};
        Instant seen_at = Instant::min();
    };
    [[nodiscard]] static State state_of(const Site& site);
    /// Returns the words after "is" or "are", or an empty string if the change is not news.
    [[nodiscard]] static std::string change_words(const Tracked& site);

    std::map<std::string, Tracked> sites_;
    bool is_first_ = true;
    bool has_pending_ = false;
};

}  // namespace scrimp::admin
