// Delivers a message to the URL or the command in `notify`. A child process does the work, so a
// slow receiver does not block the node.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/judgement/notifier.h"
#include "app/config/config.h"
#include "runtime/host/command.h"

namespace scrimp::app {

/// Runs one operation at a time, and logs its failure. `notify` must be set in `config`.
class NotifySender {
  public:
    using Done = std::function<void(bool has_succeeded)>;

    explicit NotifySender(boost::asio::io_context& loop) : loop_(loop) {}

    void send(const Config& config, const std::vector<admin::Alert>& alerts, const Done& done);
    /// Connects to the server of a URL without sending a request. For a command, which cannot be
    /// checked, it succeeds at once.
    void check_receiver(const Config& config, const Done& done);

  private:
    void run(const runtime::CommandSpec& spec,
             const std::function<void(const std::string& failure)>& done);

    boost::asio::io_context& loop_;
    std::optional<runtime::Command> command_;
    bool is_unreachable_ = false;  ///< The last check has failed, and that was logged.
};

}  // namespace scrimp::app
