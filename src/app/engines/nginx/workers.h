// Finds nginx's workers in /proc, and ends old ones. A worker's title says whether it is old
// (handover.h). Every user may read titles, unless /proc hides other users' processes; then there
// seem to be no workers.
//
// Workers of one generation start within milliseconds of each other. nginx pauses for 100 ms after
// each reload. So a gap between start times separates two generations.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/engines/common/engine.h"
#include "app/engines/nginx/handover.h"
#include "base/time.h"
#include "proxy/rollout/view.h"

namespace scrimp::app {

/// Returns the workers of every nginx in this machine's own network.
[[nodiscard]] std::vector<NginxWorker> find_nginx_workers();
[[nodiscard]] bool is_current_nginx_worker(pid_t process);

/// Counts the old workers of the nginx that listens on `port`. If we may not see which process
/// holds the port, counts those of every nginx on this host. If nothing listens there, our nginx
/// does not serve yet, and the count is 0.
[[nodiscard]] proxy::OldWorkers count_old_nginx_workers(std::uint16_t port);

/// Returns the nginx masters that have the file at `path` open, as far as this user may see them.
[[nodiscard]] std::vector<pid_t> find_nginx_masters(const std::string& path);

/// See Engine::reclaim_memory().
[[nodiscard]] Result<void> end_oldest_nginx_workers(std::uint16_t port, Reclaim which);

// Tells which connections nginx is about to end because they have outlived a reload: WebSockets,
// players, clients of databases, long downloads. Old workers serve them until they end, but no
// longer than worker_shutdown_timeout.

/// With this limit most of them end by themselves. Our module extends exactly this value to a week.
inline constexpr std::string_view long_shutdown_timeout = "4h";
/// An operator who sets at least this wants long connections to go on.
inline constexpr Duration short_shutdown_timeout = std::chrono::hours{1};

struct ShutdownTimeout {
    std::string file;   ///< Where it is set.
    std::string value;  ///< As it is written there.
    Duration duration{};
};

/// What nginx's configuration from `main` on sets; nothing if it sets no limit, or one that cannot
/// be read. `target` is the generated file.
[[nodiscard]] std::optional<ShutdownTimeout> find_shutdown_timeout(const std::string& main,
                                                                   const std::string& target);

/// The proxy whose old workers are looked at.
struct ReloadedNginx {
    std::string main;
    std::string target;
    std::uint16_t port = 0;  ///< On which it listens.
};

/// Whether old workers still serve connections that they may not finish. Call it some seconds after
/// a reload. Reads nginx's configuration and /proc.
[[nodiscard]] std::optional<Problem> find_ending_connections(const ReloadedNginx& nginx);

}  // namespace scrimp::app
