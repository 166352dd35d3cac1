// Checks whether the proxy still serves the configuration that it was given. Other programs reload
// the proxy too, and remove files:
//   - A reload by another program may have read the text before a change of servers, which then
//     went to the old process only. So the proxy is asked soon after each change, then less often.
//   - A removed file, or one restored from a copy, takes effect at the next reload by anybody.
//
// A proxy that can be changed without a reload answers with its current generation and, on the next
// line, the generation that it loaded and its process. Two processes that loaded the same text can
// differ, since one may have been changed afterwards.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"

namespace scrimp::proxy {

class Drift {
  public:
    /// Whether the proxy serves all of `generation`, either as loaded or by changes to the process
    /// that we know. Remembers the process.
    [[nodiscard]] bool serves(const Result<std::string>& answer, std::string_view generation);

    /// Call when the proxy has loaded a configuration. `can_ask`: schedules the next check.
    void handle_loaded(Instant now, bool can_ask);
    /// Call after a change without a reload: a concurrent reload by another program may undo it.
    void check_soon(Instant now);
    void stop() { due_ = never; }
    [[nodiscard]] Instant due() const { return due_; }
    /// Whether a check is due. If so, clears the deadline.
    [[nodiscard]] bool take_due(Instant now);

    /// The check found the expected generation.
    void handle_served(Instant now);
    /// The proxy did not answer, but its file is as written.
    void handle_silence(Instant now);
    /// The check found another text. Returns whether to load the latest configuration again now.
    [[nodiscard]] bool handle_difference(Instant now);

  private:
    void check_in(Instant now, Duration wait);

    std::string process_{};  ///< The process that served last; empty: unknown, any is accepted.
    Instant due_ = never;
    Duration pause_{};
    bool unheard_ = false;
    bool doubted_ = false;  ///< One check found a difference; a second one decides.
    Instant anew_at_{};     ///< Earliest time to load the configuration again.
    Duration anew_wait_{};
};

/// The generation in a proxy's answer, shortened for a log line.
[[nodiscard]] std::string shown_generation(const std::string& answer);

}  // namespace scrimp::proxy
