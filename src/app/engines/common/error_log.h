// Finds the causes of failed requests in a proxy's error log.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "admin/views/requests.h"

namespace scrimp::app {

/// The request that a line is about, with its `cause`; nothing for other lines.
using ReadErrorLine = std::optional<admin::LoggedRequest> (*)(std::string_view line);

/// A request gets the first error that has its visitor, host and URI, and was logged while it ran.
/// Later errors are those of retries.
void take_causes(const std::string& error_log, ReadErrorLine read,
                 std::span<admin::LoggedRequest* const> failed);

}  // namespace scrimp::app
