// Reports the state of this process to systemd and takes a passed socket, without libsystemd:
// sd_notify(3) is one datagram.
#pragma once

#include <chrono>
#include <string_view>

#include <boost/asio/io_context.hpp>

#include "base/result.h"
#include "base/time.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

/// Whether a service manager expects notifications (NOTIFY_SOCKET is set).
[[nodiscard]] bool is_supervised();

/// Sends `state` ("READY=1", …) to the socket that NOTIFY_SOCKET names. Does nothing if there is
/// none, and ignores errors.
void notify_supervisor(std::string_view state);

/// Reports that the configuration is being reloaded since `now`. The caller sends READY=1
/// afterwards.
void notify_reloading(Instant now);

/// Sends WATCHDOG=1 (sd_notify(3)) from the event loop, twice in each WatchdogSec, so that systemd
/// restarts a process that hangs. It goes on until the process ends, since draining may take longer
/// than WatchdogSec. Does nothing if the unit has no watchdog.
class Watchdog {
  public:
    explicit Watchdog(boost::asio::io_context& loop);

  private:
    void notify_systemd(Instant now);

    runtime::DeadlineTimer timer_;
    Duration period_;
};

// Socket activation, for a program that runs only while there are requests: the listening socket
// passed by systemd, as in sd_listen_fds(3).

/// The listening socket that this process was started with. Fails, in a sentence, if there is none
/// or more than one.
[[nodiscard]] Result<int> passed_socket();

/// Blocks SIGTERM and SIGINT, so that a stop waits for the end of the current request: a rename and
/// its reload belong together.
void hold_back_signals();

/// Whether a connection arrives at `socket` within `longest`. Only while this waits can SIGTERM or
/// SIGINT end the process.
[[nodiscard]] bool is_asked(int socket, std::chrono::nanoseconds longest);

}  // namespace scrimp::runtime
