// What a balancer knows of itself and of the others, and when it takes an address for gone. Both
// keepers, of records and of the floating address, decide by this.
//
// Gossip alone cannot decide: a balancer that is cut off takes all others for dead, and a dead
// daemon may leave a working proxy. So the public address is asked for the proxy's identity.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"

namespace scrimp::service {

/// A probe without an answer has failed after this time. After a failure the next one begins as
/// long after the last.
inline constexpr Duration entrance_probe_longest = std::chrono::seconds{3};
/// Between probes of another balancer that answers.
inline constexpr Duration entrance_probe_period = std::chrono::seconds{5};
/// Where nothing prevents two balancers from acting at once, each waits this long for each one
/// before it.
inline constexpr Duration entrance_turn = std::chrono::seconds{10};

/// Balancers and clusters go by ids of a few hexadecimal digits, since the DNS is public.
struct BalancerFacts {
    bool is_proxy_up = false;
    std::string lack{};  ///< Why visitors should not come yet, although it is up; usually empty.
    std::set<std::string> addresses{};    ///< Our public ones.
    std::vector<std::string> clusters{};  ///< Ids of our cluster, the current one first.
    std::set<std::string> living{};       ///< The other balancers that gossip has alive.
    std::set<std::string> leaving{};      ///< Those of them that hand over.
    bool is_cut_off = false;              ///< From all backends: see readiness.h.
    /// Other balancers that are cut off, while this one is ready and reaches backends.
    std::set<std::string> cut_off{};
    friend bool operator==(const BalancerFacts&, const BalancerFacts&) = default;
};

/// handle_probed() must follow, once for each.
struct ProbeAddress {
    std::string address;
};
/// This balancer may stop.
struct HandedOver {};
/// Something has changed for visitors: a line for the log.
struct EntranceNotice {
    std::string text;
};

/// The probes of one address.
class Probes {
  public:
    /// Whether a probe begins now.
    [[nodiscard]] bool begin(Instant now) {
        if (now < due_) return false;
        began_ = now;
        due_ = never;
        return true;
    }

    /// `period`: from the beginning of this probe to that of the next.
    void end(bool has_answer, Duration period) {
        due_ = began_ + period;
        answers_ = has_answer;
        has_answered_ = has_answered_ || has_answer;
        failing_since_ = has_answer ? never : std::min(failing_since_, began_);
        failed_ = has_answer ? Instant::min() : began_;
    }

    /// The next probe begins now, unless one is under way.
    void hurry(Instant now) {
        if (due_ != never) due_ = std::min(due_, now);
    }

    /// Earlier results were of another machine.
    void forget() {
        answers_.reset();
        has_answered_ = false;
        failing_since_ = never;
    }

    /// The address is gone if a probe fails that begins at this time or later: the third in a row.
    /// While gossip has its balancer alive, that takes a minute, and a probe must have worked
    /// before, since some networks do not lead from one balancer to the other's public address.
    [[nodiscard]] Instant last_chance(bool is_alive) const {
        if (failing_since_ == never || (is_alive && !has_answered_)) return never;
        return failing_since_ + (is_alive ? std::chrono::minutes{1} : 2 * entrance_probe_longest);
    }

    /// Whether the latest probe began at that time or later, and has failed.
    [[nodiscard]] bool has_failed_after(Instant time) const { return failed_ >= time; }
    /// Nothing before the first probe has ended.
    [[nodiscard]] std::optional<bool> answers() const { return answers_; }
    [[nodiscard]] Instant due() const { return due_; }

  private:
    Instant due_ = Instant::min();  ///< `never` while a probe is under way.
    Instant began_{};
    Instant failing_since_ = never;
    Instant failed_ = Instant::min();
    std::optional<bool> answers_;
    bool has_answered_ = false;
};

}  // namespace scrimp::service
