// How a command repeats a check until its timeout, and what it reports in the meantime.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"

namespace scrimp::plan {

class RetrySchedule {
  public:
    struct Retry {
        Duration pause;
        bool reports_reason;  ///< True if the user should now see why the command is waiting.
    };

    RetrySchedule(Instant began, Duration timeout) : began_(began), timeout_(timeout) {}

    /// Call this after a failed attempt. It returns nullopt once the timeout has passed.
    [[nodiscard]] std::optional<Retry> after_failure(Instant now, const std::string& reason);

  private:
    Instant began_;
    Duration timeout_;
    std::string reported_;
};

/// Describes a change that --allow-pending keeps after a wait has timed out with `reason`.
[[nodiscard]] std::string pending_text(const Error& reason);

}  // namespace scrimp::plan
