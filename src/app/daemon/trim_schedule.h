// Decides when the daemon returns freed memory to the kernel.
//
// A start or a change frees pages between blocks that stay, and glibc keeps those pages. They are
// returned when the event loop is awake anyway, or at the first pause after a large job.
#pragma once

#include <chrono>
#include <cstdint>

#include "base/time.h"

namespace scrimp::app {

class TrimSchedule {
  public:
    /// The event loop has paused if it runs no handler for this long.
    static constexpr Duration pause = std::chrono::milliseconds{50};

    /// Takes the time and the bytes of memory that the process had touched at the last trim.
    TrimSchedule(Instant now, std::int64_t touched_bytes)
        : trimmed_at_(now), touched_bytes_(touched_bytes) {}

    /// Returns true after a large job. Otherwise, an idle loop is not woken up for a trim.
    [[nodiscard]] bool awaits_pause(std::int64_t touched_bytes) const {
        return touched_bytes - touched_bytes_ >= large_job_bytes;
    }
    [[nodiscard]] bool is_due(Instant now, bool has_paused) const {
        return has_paused || now - trimmed_at_ >= interval;
    }

  private:
    static constexpr Duration interval = std::chrono::seconds{5};
    static constexpr std::int64_t large_job_bytes = 1 << 20;

    Instant trimmed_at_;
    std::int64_t touched_bytes_;
};

}  // namespace scrimp::app
