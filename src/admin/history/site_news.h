// Reports the sites that appear, disappear, enter maintenance or become degraded. Outages are
// reported by HistoryRecorder, which also stores them.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/site.h"
#include "base/time.h"

namespace scrimp::admin {

/// A shorter change is part of an ordinary deployment.
inline constexpr Duration news_hold = std::chrono::seconds{3};

class SiteNews {
  public:
    SiteNews() = default;
    SiteNews(const SiteNews&) = delete;
    SiteNews& operator=(const SiteNews&) = delete;

    /// Returns one text for each change. Sites with the same change share it. The sites of the
    /// first sample are not news.
    [[nodiscard]] std::vector<std::string> sample(Instant now, std::span<const Site> sites);
    /// Returns true if a change has not lasted long enough yet.
    [[nodiscard]] bool has_pending() const { return has_pending_; }

  private:
    enum class State : std::uint8_t { Absent, Up, Degraded, Maintenance, Down };
    struct Tracked {
        std::size_t place = 0;  ///< A hash. A collision would only cost a log line.
        std::string_view name{};
        const Site* site = nullptr;  ///< Set only during a sample that contains the site.
        State reported = State::Absent;
        State state = State::Absent;
        Instant since{};
    };
    [[nodiscard]] static State state_of(const Site& site);
    /// Returns the words after "is" or "are", or an empty string if the change is not news.
    [[nodiscard]] static std::string change_words(const Tracked& site);
    void match_sites(std::span<const Site> sites);
    void copy_names();

    std::vector<Tracked> sites_;  ///< Sorted by place.
    /// The text of all names. Separate strings would lie between the sample's own data, and keep
    /// its pages resident after it is freed.
    std::vector<char> names_;
    bool is_first_ = true;
    bool has_pending_ = false;
};

}  // namespace scrimp::admin
