// Tells scrimplb-tunnel what the tunnel is to be, and keeps its latest report. It asks again every
// few seconds, so a helper that has restarted gets its peers and ports back.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "runtime/loop/timer.h"
#include "service/tunnel/helper_protocol.h"

namespace scrimp::app {

/// The loop may run on after the client is destroyed.
class TunnelHelperClient {
  public:
    /// `fault` is empty if all is as it was wanted.
    using Applied = std::function<void(const std::string& fault)>;

    /// `reported` is called whenever report() has been renewed. It may call want().
    TunnelHelperClient(boost::asio::io_context& loop, std::string socket,
                       std::function<void()> reported);

    /// Nothing is sent before the first call.
    void want(service::WantedTunnel wanted);
    /// Calls `applied` once the helper has answered to what is wanted now. Call after want().
    void confirm(Applied applied);
    /// Asks the helper for a new report now. Call after want().
    void refresh_report() { send(); }
    /// If the helper does not answer, it has no peers, and `fault` says so.
    [[nodiscard]] const service::TunnelReport& report() const { return report_; }

  private:
    void send();
    void take(const Result<Bytes>& answer);

    boost::asio::io_context& loop_;
    std::string socket_;
    std::function<void()> reported_;
    std::optional<service::WantedTunnel> wanted_;
    service::TunnelReport report_;
    std::vector<Applied> waiting_;  ///< For the next request.
    bool is_asking_ = false;
    bool is_outdated_ = false;  ///< The request under way is.
    runtime::DeadlineTimer timer_;
    runtime::Lifetime lifetime_;
};

}  // namespace scrimp::app
