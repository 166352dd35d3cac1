// Decides when a certificate that the proxy presents correctly is checked again. A handshake costs
// the proxy and the client some milliseconds of CPU time, so many certificates take turns.
#pragma once

#include <chrono>
#include <cstddef>

#include "base/time.h"

namespace scrimp::app {

inline constexpr Duration recheck_interval = std::chrono::minutes{10};
inline constexpr std::size_t handshakes_per_interval = 100;

/// Returns the delay for the certificate at `position` among `count` certificates. The first delay
/// spreads the certificates over the intervals, and later delays keep them in that order.
[[nodiscard]] constexpr Duration recheck_delay(std::size_t position, std::size_t count,
                                               bool is_first) {
    const std::size_t last_position = is_first ? position : count - 1;
    return recheck_interval * static_cast<int>(last_position / handshakes_per_interval + 1);
}

}  // namespace scrimp::app
