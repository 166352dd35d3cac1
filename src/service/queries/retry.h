// When a question to a member is repeated. Members lose messages and restart, so each question is
// repeated until it is answered or given up.
#pragma once

#include "base/backoff.h"
#include "base/time.h"

namespace scrimp::service {

/// The times at which one member is asked: at once, then after pauses that double from half a
/// second to two seconds.
class Retry {
  public:
    explicit Retry(Instant at) : at_(at) {}

    [[nodiscard]] Instant at() const { return at_; }
    [[nodiscard]] bool is_due(Instant now) const { return at_ <= now; }
    /// Call after each question that was sent.
    void handle_asked(Instant now) {
        pause_ = backoff.after(pause_);
        at_ = now + pause_;
    }
    /// Call after an answer: the next message is due after `pause`.
    void wait(Instant now, Duration pause) { at_ = now + pause; }

  private:
    static constexpr Backoff backoff{std::chrono::milliseconds{500}, std::chrono::seconds{2}};

    Instant at_;
    Duration pause_{};  ///< After the last question.
};

}  // namespace scrimp::service
