// Watches the proxy's limit on connections, so that `scrimplb status` names the limit instead of
// blaming the applications whose requests fail.
#pragma once

#include <optional>

#include "app/balancer/proxy_files.h"
#include "runtime/host/file_thread.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class ConnectionLimitWatch {
  public:
    struct Limits {
        std::optional<Problem> low{};      ///< The configured limit is too low.
        std::optional<Problem> reached{};  ///< Requests have just failed because of a limit.
    };

    /// `thread` reads the proxy's files, and may block while the root helper is busy.
    ConnectionLimitWatch(boost::asio::io_context& loop, runtime::FileThread& thread,
                         ProxyFiles files);

    [[nodiscard]] const Limits& limits() const { return limits_; }
    /// Returns the limit that the whole proxy has just reached.
    [[nodiscard]] std::optional<Problem> reached_by_proxy() const;
    /// Returns the other problems: a site that has reached its limit, or a limit that is too low.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void check();

    runtime::FileThread& thread_;
    ProxyFiles files_;
    Limits limits_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
