// The process of a node: its event loop, signals, first log line and exit status. Daemon is the
// driver of a Lifecycle, whose steps a RunningNode carries out. One thread runs all of it.
#pragma once

#include <memory>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>

#include "app/config/config.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

class Lifecycle;
class RunningNode;

/// `config` must outlive the daemon.
class Daemon {
  public:
    explicit Daemon(const Config& config);
    ~Daemon();

    /// Fails if the node cannot start. configuration_is_at_fault() then tells whether its
    /// configuration is the reason.
    [[nodiscard]] Result<void> prepare();
    void run();
    [[nodiscard]] bool configuration_is_at_fault() const { return bad_configuration_; }
    /// Whether run() has ended because this node took another name. The program must restart then.
    [[nodiscard]] bool is_renamed() const;

  private:
    void wait_for_signal();
    void run_actions();

    boost::asio::io_context loop_{1};
    boost::asio::signal_set signals_{loop_};
    runtime::DeadlineTimer timer_;
    std::unique_ptr<Lifecycle> lifecycle_;
    std::unique_ptr<RunningNode> node_;
    bool bad_configuration_ = false;
};

/// Runs until SIGTERM or SIGINT, announces that this node leaves the cluster, and exits with status
/// 0. Returns 1 if the node could not start, and 2 if its configuration is the reason. Standard
/// error then has the reason in one sentence.
[[nodiscard]] int run_daemon(Config config);

}  // namespace scrimp::app
