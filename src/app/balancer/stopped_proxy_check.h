// Runs the proxy's configuration check while the proxy does not respond. If the check fails, a
// restart cannot help, and the check's output names the file and the line.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "proxy/rollout/rollout.h"
#include "runtime/host/command.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class StoppedProxyCheck {
  public:
    StoppedProxyCheck(boost::asio::io_context& loop, const proxy::RolloutConfig& rollout);

    void set_silent(bool is_silent);
    /// Returns the output of the check if it has failed since the proxy stopped responding.
    [[nodiscard]] const std::string& error() const { return error_; }

  private:
    void run();

    boost::asio::io_context& loop_;
    std::string last_good_;  ///< The path of our own part of the configuration.
    runtime::CommandSpec spec_;
    std::optional<runtime::Command> command_;
    std::string error_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
