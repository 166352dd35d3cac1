// nginx's limits on connections: how they are configured, and whether nginx has reached one.
//
// A proxied request or WebSocket uses two connections and two file descriptors of a worker. All
// sites fail together when either runs out. Distributions allow 768 or 1,024 of each.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "app/engines/common/engine.h"
#include "app/engines/nginx/error_log.h"
#include "problems/problem.h"

namespace scrimp::app {

/// What `scrimplb setup` sets. 2,000 WebSockets use all of them, and about 200 MB of memory.
inline constexpr std::size_t recommended_worker_connections = 4096;

struct NginxLimits {
    std::optional<std::size_t> connections{};     ///< worker_connections.
    std::string connections_file{};               ///< The file that sets it, or else the main file.
    std::optional<std::size_t> open_files{};      ///< worker_rlimit_nofile.
    std::string open_files_file{};                ///< Likewise.
    std::size_t workers = 1;                      ///< worker_processes.
    std::optional<std::uint64_t> memory_bytes{};  ///< For all workers together.

    /// Whether worker_connections has the default of nginx or of a distribution.
    [[nodiscard]] bool has_default_connections() const;
    /// How many requests a worker has the connections and the memory to forward at the same time.
    [[nodiscard]] std::uint32_t request_capacity() const;
};

/// Reads the configuration from `main` on. `target` is the generated file.
[[nodiscard]] NginxLimits read_nginx_limits(const std::string& main, const std::string& target);

/// A warning if the limits do not allow 1,000 WebSockets.
[[nodiscard]] std::optional<Problem> low_limit_warning(const NginxLimits& limits);

/// The error for a `shortage` that nginx has logged, with the limits that would fix it.
[[nodiscard]] std::optional<Problem> reached_limit_error(const NginxLimits& limits,
                                                         NginxShortage shortage);

/// The error for a site that has reached its share, with the resource that would raise the share.
[[nodiscard]] Problem overloaded_site_problem(const NginxLimits& limits, const std::string& site);

/// See Engine::find_reached_limit().
[[nodiscard]] std::optional<Problem> find_reached_nginx_limit(const CheckRequest& paths);

}  // namespace scrimp::app
