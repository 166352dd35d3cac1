// Reports the node's state to systemd (sd_notify(3)): as one line for `systemctl status`, and to
// the watchdog. The line is sent when it may have changed, and every ten seconds, since it has ages
// in it. Without a supervisor nothing is sent.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "runtime/host/systemd.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// Builds the line. `members` counts the living ones, ourselves included; it is empty while this
/// node is in no cluster. `published` is Publisher::status, or empty.
[[nodiscard]] std::string status_text(std::optional<std::size_t> members, std::size_t applications,
                                      const std::string& published);

class SystemdStatus {
  public:
    /// A burst of changes is sent as one line, since systemd rate-limits what it logs about a unit.
    static constexpr Duration pause = std::chrono::seconds{1};
    static constexpr Duration interval = std::chrono::seconds{10};

    /// `text` is called on the loop when a line is due.
    SystemdStatus(boost::asio::io_context& loop, std::function<std::string()> text);

    /// The state may have changed.
    void touch();
    void stop();

  private:
    void notify_systemd();

    std::function<std::string()> text_;
    runtime::DeadlineTimer timer_;
    std::string sent_;
    runtime::Watchdog watchdog_;  ///< Runs until the process ends, also after stop().
    bool supervised_;
    bool touched_ = false;
};

}  // namespace scrimp::app
