// Decides when a rollout may begin, so that changes share reloads and reloads stay rare.
//
// The first change after a quiet period is rolled out at once. Later changes wait for a quiet
// period, so a burst causes two reloads. The period depends on what a rollout costs (RolloutCost),
// and is shorter for a change that removes an upstream. After a slow rollout (a large table, a slow
// machine) it is a quarter of its duration and the longest wait its whole duration, both bounded.
// So a stream of changes keeps the proxy reloading at most half of the time.
//
// A change that hurries does not wait: the proxy sends requests to another application than they
// are for. A token bucket limits the burst and the rate of reloads. Removals may borrow as many
// tokens again, and changes that hurry as many once more. A site's first backend borrows like a
// removal. Otherwise its visitors would get 503 until the tokens of the removals are paid back.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace scrimp::proxy {

struct DebounceConfig {
    Duration settle_quiet = std::chrono::milliseconds{250};
    Duration settle_max = std::chrono::milliseconds{600};
    Duration removal_quiet = std::chrono::milliseconds{150};
    Duration removal_max = std::chrono::milliseconds{450};
    /// Replaces both quiet periods at a low cost. It delays nothing: a proxy with old workers
    /// pauses for longer after a reload.
    Duration low_cost_quiet = std::chrono::milliseconds{50};
    /// Constant churn causes one reload a second; ten backends added one by one are not delayed.
    unsigned reload_burst = 10;
    Duration reload_interval = std::chrono::seconds{1};
};

/// What one more rollout would cost, judged by the last one.
enum class RolloutCost : std::uint8_t {
    None,  ///< It needs no reload.
    Low,   ///< A reload leaves old workers, and there are few of them.
    High,  ///< A reload may close connections, or old workers fill the memory.
};

class Debounce {
  public:
    explicit Debounce(const DebounceConfig& config) : config_(config) {}

    /// `removes`: the waiting changes remove an upstream.
    void handle_change(Instant now, bool removes, bool hurries = false);
    void handle_begun() { waiting_ = hurries_ = false; }
    /// `removes`: the changes that wait, or will be retried, remove an upstream.
    void handle_ended(Instant now, Duration took, bool removes);
    /// Makes a rollout that had begun wait again.
    void handle_put_off(Instant now);
    void handle_reload(Instant now);
    void set_cost(RolloutCost cost) { cost_ = cost; }
    /// Whether the waiting changes give a site its first backend.
    void set_adds_site(bool adds_site) { adds_site_ = adds_site; }
    [[nodiscard]] bool adds_site() const { return adds_site_; }

    [[nodiscard]] bool is_waiting() const { return waiting_; }
    [[nodiscard]] bool removes() const { return removes_; }
    [[nodiscard]] bool hurries() const { return hurries_; }
    /// When the rollout may begin. Valid only while waiting.
    [[nodiscard]] Instant due() const;
    /// Whether the token bucket causes the delay.
    [[nodiscard]] bool is_limited() const;

  private:
    [[nodiscard]] Duration quiet() const;
    void compute_due();
    [[nodiscard]] Instant next_token() const;

    DebounceConfig config_;
    RolloutCost cost_ = RolloutCost::High;
    bool waiting_ = false;
    bool removes_ = false;
    bool hurries_ = false;
    bool adds_site_ = false;
    bool changed_ = false;     ///< Since the start.
    Instant changed_at_{};     ///< Time of the last change.
    Instant waiting_since_{};  ///< Start of the wait; begins anew when another rollout ends.
    Instant settled_{};        ///< When the rollout is due, without the token bucket.
    Instant full_at_{};        ///< When the token bucket is full again.
    Duration last_took_{};
};

}  // namespace scrimp::proxy
