// nginx's error log.
#pragma once

#include <cstdint>
#include <ctime>

#include "app/engines/common/engine.h"

namespace scrimp::app {

/// The file that has the errors of our servers.
[[nodiscard]] std::string nginx_error_log(const CheckRequest& paths);

/// A ReadErrorLine. nginx writes the local time.
[[nodiscard]] std::optional<admin::LoggedRequest> read_nginx_error(std::string_view line);

/// The Unix time at which a line of that log was written.
[[nodiscard]] std::optional<std::time_t> nginx_log_time(std::string_view line);

enum class NginxShortage : std::uint8_t { None, Connections, Files };

/// What nginx has run out of, if the line reports a connection that failed for that reason.
[[nodiscard]] NginxShortage read_nginx_shortage(std::string_view line);

}  // namespace scrimp::app
