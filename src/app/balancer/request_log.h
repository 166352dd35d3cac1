// Reads the proxy's log of requests for a running node, and limits its size. It has a thread of its
// own, so that a search delays neither gossip nor the files of a rollout.
#pragma once

#include <functional>

#include "app/balancer/proxy_files.h"
#include "runtime/host/file_thread.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class RequestLog {
  public:
    RequestLog(boost::asio::io_context& loop, const Config& config);

    /// `done` is called once, perhaps before this returns.
    void read(const admin::RequestQuery& query,
              const std::function<void(const admin::RequestList&)>& done);

    /// For other work on the proxy's logs.
    [[nodiscard]] runtime::FileThread& thread() { return thread_; }

  private:
    void rotate();

    ProxyFiles files_;
    bool is_on_;
    runtime::FileThread thread_;
    bool has_failed_ = false;  ///< The latest rotation.
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
