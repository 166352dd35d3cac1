#include "plan/sites/waiting.h"

#include <utility>

#include "problems/problem.h"

namespace scrimp::plan {
namespace {

constexpr Duration retry_pause = std::chrono::milliseconds{100};
/// Most reasons pass within this time, and would only fill the screen.
constexpr Duration quiet_wait = std::chrono::seconds{2};

}  // namespace

std::optional<RetrySchedule::Retry> RetrySchedule::after_failure(Instant now,
                                                                 const std::string& reason) {
    const Duration waited = now - began_;
    if (waited >= timeout_) return std::nullopt;
    if (waited < quiet_wait) return Retry{retry_pause, false};
    return Retry{5 * retry_pause, std::exchange(reported_, reason) != reason};
}

std::string pending_text(const Error& reason) {
    return join_sentences(as_sentence(reason.message),
                          "The configuration is saved and the node keeps trying. To check the "
                          "result, run `scrimplb status`.");
}

}  // namespace scrimp::plan
