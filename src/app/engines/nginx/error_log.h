// nginx's error log.
#pragma once

#include <cstdint>
#include <ctime>

#include "app/engines/common/engine.h"

namespace scrimp::app {

/// The file that has the errors of our servers.
[[nodiscard]] std::string nginx_error_log(const CheckRequest& paths);

/// Returns false for a symbolic link, a device, or a name such as `stderr` or `syslog:…`.
[[nodiscard]] bool is_ordinary_log(const std::string& path);

struct NginxErrorLog {
    std::string path;
    std::string level;  ///< One of proxy::nginx_error_levels.
};

/// The error log that our servers inherit, if it is one ordinary file. A copy on standard error is
/// ignored. Other destinations, such as syslog or a log of the stream block, are left to nginx.
[[nodiscard]] std::optional<NginxErrorLog> find_single_error_log(const CheckRequest& paths);

/// See Engine::shared_logs(). These are the logs of the main, http and stream blocks.
[[nodiscard]] std::vector<std::string> nginx_shared_logs(const CheckRequest& paths);

/// A ReadErrorLine. nginx writes the local time.
[[nodiscard]] std::optional<admin::LoggedRequest> read_nginx_error(std::string_view line);

/// The Unix time at which a line of that log was written.
[[nodiscard]] std::optional<std::time_t> nginx_log_time(std::string_view line);

enum class NginxShortage : std::uint8_t { None, Connections, Files };

/// What nginx has run out of, if the line reports a connection that failed for that reason.
[[nodiscard]] NginxShortage read_nginx_shortage(std::string_view line);

/// If the line reports that a site has reached its default limit of concurrent requests, returns
/// the requested host, or the listen address of a TCP or UDP site.
[[nodiscard]] std::optional<std::string> read_overloaded_site(std::string_view line);

}  // namespace scrimp::app
