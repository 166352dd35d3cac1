// Would HAProxy accept this candidate in place of the target?
//
// The real `haproxy -c` checks the operator's main configuration with the candidate after it, in
// the order in which they will be loaded. The candidate refers to itself as a map, by the target's
// path (proxy/haproxy/haproxy.h). So the check runs on a copy beside the candidate that refers to
// its own path, and the target need not exist. Messages name the candidate, whose line numbers are
// the same.
#pragma once

#include <string_view>

#include "app/engines/common/run_check.h"

namespace scrimp::app {

/// See Engine::check.
[[nodiscard]] Result<CheckVerdict> check_haproxy(const CheckRequest& request);

/// After a reload the old process stays until its last connection ends. Only this option of the
/// main configuration limits that.
inline constexpr std::string_view hard_stop_after = "hard-stop-after";

}  // namespace scrimp::app
