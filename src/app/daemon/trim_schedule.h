// Decides when the daemon returns freed memory to the kernel.
//
// A start or a change frees pages between blocks that stay, and glibc keeps those pages. They are
// returned when the event loop is awake anyway, or at the first pause after a large job.
#pragma once

#include <chrono>

#include "base/time.h"

namespace scrimp::app {

class TrimSchedule {
  public:
    /// The event loop has paused if it runs no handler for this long.
    static constexpr Duration pause = std::chrono::milliseconds{50};

    /// Takes the time and the process's count of page faults at the last trim.
    TrimSchedule(Instant now, long page_faults) : trimmed_at_(now), page_faults_(page_faults) {}

    /// Returns true after a large job. Otherwise, an idle loop is not woken up for a trim.
    [[nodiscard]] bool awaits_pause(long page_faults) const {
        return page_faults - page_faults_ >= large_job_pages;
    }
    [[nodiscard]] bool is_due(Instant now, bool has_paused) const {
        return has_paused || now - trimmed_at_ >= interval;
    }

  private:
    static constexpr Duration interval = std::chrono::seconds{5};
    static constexpr long large_job_pages = 256;

    Instant trimmed_at_;
    long page_faults_;
};

}  // namespace scrimp::app
