// Log messages about other members: what happened, and the remedy. Names from the network are
// escaped here, and keys appear as fingerprints only.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/time.h"
#include "problems/problem.h"
#include "swim/types.h"

namespace scrimp::app {

[[nodiscard]] std::string shown(const std::string& name);
/// "b7 at 10.0.0.7:9999".
[[nodiscard]] std::string member_text(const swim::Profile& profile);

/// `own_name`: this node's name, which the conflict may be about.
[[nodiscard]] Problem conflict_problem(const swim::NameConflict& conflict,
                                       const std::string& own_name);
[[nodiscard]] std::string blocked_text(const swim::PacketsBlocked& blocked);
/// `ours`: this node's envelope, which the packets did not match.
[[nodiscard]] Problem unreadable_problem(const swim::PeerUnreadable& unreadable,
                                         const wire::Envelope& ours);
/// The same as a line of the log, with the number of packets.
[[nodiscard]] std::string unreadable_text(const swim::PeerUnreadable& unreadable,
                                          const wire::Envelope& ours);

/// Limits the log lines of an operation that is retried and keeps failing: the first failure is
/// logged at once, then a summary at growing intervals, then the recovery. So a store that is down
/// for a night causes a dozen lines and not a thousand.
class FailureLog {
  public:
    /// The interval between the first two lines. It doubles up to told_every_max.
    static constexpr Duration told_every_min = std::chrono::minutes{1};
    static constexpr Duration told_every_max = std::chrono::hours{1};

    /// `what`: the operation, as in "publishing failed" and "publishing works again".
    explicit FailureLog(std::string what) : what_(std::move(what)) {}

    /// Returns the log line, if one is due.
    [[nodiscard]] std::optional<std::string> handle_failed(Instant now, const std::string& reason);
    /// Returns the log line, if the operation had failed before.
    [[nodiscard]] std::optional<std::string> handle_worked(Instant now);

    [[nodiscard]] bool ongoing() const { return failures_ > 0; }
    /// "publishing has been failing since 3 min: REASON". Only while ongoing().
    [[nodiscard]] std::string text(Instant now) const;
    /// Likewise, with `since` as a fixed time, so that the text does not change with every second.
    [[nodiscard]] std::string text(const std::string& since) const;
    /// The reason for the latest failure.
    [[nodiscard]] const std::string& reason() const { return reason_; }
    [[nodiscard]] Instant began() const { return began_; }

  private:
    std::string what_;
    std::string reason_;  ///< For the last failure.
    std::uint64_t failures_ = 0;
    Instant began_{};
    Instant tell_at_{};
    Duration told_every_{};
};

}  // namespace scrimp::app
