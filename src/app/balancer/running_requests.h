// Finds running requests in the kernel's socket table, because a proxy reports a request only when
// it has ended. A request that waits for a silent backend leads to a probe (outliers.h), and one on
// a standby postpones the automatic failback (failovers.h).
//
// Cost: one pass over the socket table on another thread, every five seconds while a site has
// several backends, and every second while a standby is in use.
#pragma once

#include <map>
#include <set>
#include <span>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/socket_table.h"
#include "runtime/loop/timer.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::app {

class ProxyTraffic;
class RegistryDriver;

/// A backend is probed if it has sent nothing for this long while a request waits.
inline constexpr Duration stalled_silence = std::chrono::seconds{10};

/// Summarizes the connections to one backend.
class BackendActivity {
  public:
    /// `is_marked`: see Generator::marks_long_lived.
    void add(const runtime::OutgoingConnection& connection, bool is_marked);

    /// Whether a request, a WebSocket or an event stream may be running.
    [[nodiscard]] bool is_busy() const { return is_busy_; }
    /// Whether a request has just reached stalled_silence, and the backend was silent meanwhile.
    [[nodiscard]] bool has_stalled() const { return has_waiting_ && !has_received_; }

  private:
    bool is_busy_ = false;
    bool has_waiting_ = false;
    bool has_received_ = false;
};

/// The loop must not run on after this object is destroyed.
class RunningRequests {
  public:
    /// The references must outlive this object.
    RunningRequests(boost::asio::io_context& loop, runtime::FileThread& thread,
                    RegistryDriver& routes, const ProxyTraffic& traffic, bool marks_long_lived);

  private:
    using Activities = std::map<Endpoint, BackendActivity>;

    void set_upstreams(std::span<const service::UpstreamStatus> statuses);
    void schedule();
    void scan();
    void report(const Activities& activities, bool is_marked);

    runtime::FileThread& thread_;
    RegistryDriver& routes_;
    const ProxyTraffic& traffic_;
    bool marks_long_lived_;
    std::set<service::InstanceKey> replicas_;  ///< Those that share their route with another one.
    Instant scanned_at_{};
    bool is_scanning_ = false;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
