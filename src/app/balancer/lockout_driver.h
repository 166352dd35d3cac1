// Closes a site's long-lived connections when the proxy has loaded a change that locks somebody out
// (service/table/lockouts.h).
//
// Each target is swept repeatedly, with growing pauses, until its old connections are gone
// (connection_sweep.h). Unfinished sweeps and former targets are stored in NODE.lockouts.json, so
// that they survive a restart of the node.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/balancer/connection_sweep.h"
#include "app/balancer/proxy_files.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"
#include "service/table/lockouts.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::app {

class ConfigHistory;
class ProxyDriver;

struct PendingSweep {
    std::string site{};  ///< For messages.
    ConnectionSweep sweep{};
    Instant due{};
    std::string error{};  ///< Why connections are still open.
};

/// The loop must not run on after the driver is destroyed.
class LockoutDriver {
  public:
    /// `files` writes into the state directory, and `helper_calls` runs the sweeps. The references
    /// must outlive the driver.
    LockoutDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                  runtime::FileThread& helper_calls, const Config& config, ConfigHistory& history);

    /// `guard_record` describes what the proxy serves at the start. It may be empty.
    void begin(std::string_view guard_record);
    /// Call this when the proxy has accepted a table or a pinned generation.
    void handle_served(const ProxyDriver& proxy, const service::Registry& registry);
    /// Call this when the guard of a closed site may have changed.
    void handle_registry(const service::Registry& registry);
    /// Runs one sweep in the background.
    void sweep(const ConnectionSweep& sweep, std::function<void(const Result<SweepResult>&)> done);
    /// Starts no further sweep. The next process continues them.
    void stop();

    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void compare(service::ServedSites next, std::uint64_t begun_at);
    void compare_pinned(const std::string& name, std::uint64_t begun_at);
    void sweep_next();
    void handle_swept(std::uint64_t number, const Result<SweepResult>& result);
    void forget_unused_targets();
    void save();

    runtime::FileThread& files_;
    runtime::FileThread& helper_calls_;
    ConfigHistory& history_;
    ProxyFiles proxy_;
    bool has_proxy_;
    bool sees_tcp_clients_;   ///< A connection to a TCP site comes from the visitor's address.
    bool sees_http_clients_;  ///< The same for other sites.
    std::string path_;        ///< Empty without a state directory.
    std::string boot_;
    std::string saved_;  ///< The text of the file.
    std::optional<service::LockoutWatch> watch_;
    std::map<std::uint64_t, PendingSweep> pending_;
    std::uint64_t last_sweep_ = 0;
    std::uint64_t rollouts_ = 0;
    bool serves_registry_ = false;  ///< The proxy has a table of this process, and no pinned one.
    bool is_sweeping_ = false;
    bool is_stopped_ = false;
    bool awaits_unused_check_ = false;
    runtime::DeadlineTimer sweep_timer_;
    runtime::DeadlineTimer unused_timer_;
};

}  // namespace scrimp::app
