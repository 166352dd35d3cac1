// Keeps an operator's request open until the change is served, or cannot be
// (service/queries/delivery.h).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/api/router.h"
#include "base/time.h"
#include "service/queries/delivery.h"

namespace scrimp::app {

/// Checking and reloading a large configuration takes seconds. The two timeouts add up to 60 s by
/// default, and to more with the activation helper, which checks once more. A rollout that takes
/// longer than this goes on after the request has ended.
inline constexpr Duration rollout_watched_longest = std::chrono::seconds{90};

struct RolloutVerdict {
    bool well = false;
    std::string sentence{};
    std::string code{};  ///< The code of the problem, after a failure.
};
/// Returns nullopt while the outcome is open; it is called again then. If `is_last`, the time is up
/// and it must return a verdict.
using RolloutJudge = std::function<std::optional<RolloutVerdict>(bool is_last)>;

struct AwaitedChange {
    /// All must be served. What they refer to must outlive the loop's run.
    std::vector<service::DeliveryReader> parts;
    /// Says what has been done.
    std::string done;
    /// Makes the sentence of a success. Without it, that is `done`.
    std::function<std::string()> success = nullptr;
    Duration timeout = rollout_watched_longest;
    /// Whether a failure says that the change is kept. False if the client may undo the change, or
    /// if the problem already says what is kept.
    bool says_kept = true;
};

/// Finishes `progress` when no part is pending any more, or after the timeout.
void await_delivery(boost::asio::io_context& loop, const AdminProgress& progress,
                    AwaitedChange change);

}  // namespace scrimp::app
