// nginx's error log.
#pragma once

#include "app/engines/common/engine.h"

namespace scrimp::app {

/// The file that has the errors of our servers.
[[nodiscard]] std::string nginx_error_log(const CheckRequest& paths);

/// A ReadErrorLine. nginx writes the local time.
[[nodiscard]] std::optional<admin::LoggedRequest> read_nginx_error(std::string_view line);

}  // namespace scrimp::app
