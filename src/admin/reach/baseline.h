// Remembers which checks have passed. Only those can raise an alarm when they fail.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/time.h"

namespace scrimp::admin {

class Baseline {
  public:
    /// Ignores a text that is malformed.
    Result<void> restore(Instant now, std::string_view text);
    [[nodiscard]] std::string text() const;

    /// Records a result. A failure only keeps an earlier success from expiring.
    void record(Instant now, const std::string& key, bool has_passed,
                const std::string& detail = "");
    /// Returns the detail of the latest success, or null if there was none.
    [[nodiscard]] const std::string* find(const std::string& key) const;
    void forget(const std::string& key) { has_changed_ |= entries_.erase(key) > 0; }
    /// Forgets the checks that have not run for a day, such as those of removed sites.
    void expire(Instant now);
    /// Returns true once if the text should be stored. Changed details cause at most one write an
    /// hour, because a CDN changes its addresses all the time.
    [[nodiscard]] bool take_change(Instant now);

  private:
    struct Entry {
        std::string detail;
        Instant checked_at;
    };
    std::map<std::string, Entry> entries_;
    bool has_changed_ = false;
    bool has_new_detail_ = false;
    Instant details_due_ = Instant::min();
    Instant store_due_ = Instant::min();
};

}  // namespace scrimp::admin
