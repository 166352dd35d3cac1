// HAProxy writes no files: its access log is in systemd's journal.
#pragma once

#include <string>
#include <string_view>

#include "runtime/host/log_file.h"

namespace scrimp::app {

/// As runtime::read_log_backwards(), for the last lines that HAProxy has sent to /dev/log.
[[nodiscard]] Result<std::string> read_haproxy_journal(const std::string& after,
                                                       const runtime::LineVisitor& visit);

/// A termination state, such as "SC", in words. Empty if the proxy had no error.
[[nodiscard]] std::string termination_text(std::string_view state);

}  // namespace scrimp::app
