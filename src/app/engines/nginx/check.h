// Would nginx accept this candidate in place of the target?
//
// Checking the generated file alone proves little. In practice it breaks together with the rest, by
// a second default server or a variable that is defined twice. So the real `nginx -t` checks the
// real main configuration with the candidate in the target's place, on a copy (shadow.h).
#pragma once

#include "app/engines/common/run_check.h"

namespace scrimp::app {

/// See Engine::check. The verdict has the remedy for known errors.
[[nodiscard]] Result<CheckVerdict> check_nginx(const CheckRequest& request);

}  // namespace scrimp::app
