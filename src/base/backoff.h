// Exponential back-off: a pause that doubles from a shortest to a longest one. The caller keeps the
// last pause or the number of attempts, so a table of many peers needs only one Backoff.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/random.h"
#include "base/time.h"

namespace scrimp {

/// If `shortest` exceeds `longest`, every pause is `longest`.
struct Backoff {
    Duration shortest;
    Duration longest;

    /// The pause that follows `previous`. Zero stands for none, and gives the shortest pause.
    [[nodiscard]] constexpr Duration after(Duration previous) const {
        return std::min(std::max(2 * previous, shortest), longest);
    }

    /// The shortest pause, doubled `times` times. No count overflows.
    [[nodiscard]] constexpr Duration doubled(std::int64_t times) const {
        Duration pause = after(Duration::zero());
        for (; times > 0 && pause < longest; --times) pause = after(pause);
        return pause;
    }
};

/// Shortens `pause` by up to a half, so that nodes that failed together do not retry together.
[[nodiscard]] inline Duration with_jitter(Duration pause, Random& random) {
    return pause - random.below(pause / 2);
}

}  // namespace scrimp
