// Performs the steps towards a certificate (service/acme/steps.h).
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "service/acme/steps.h"

namespace scrimp::helpers {

/// Request and result are JSON. It fails only if `request` cannot be read.
[[nodiscard]] Result<std::string> make_order_step(std::string_view request);
/// The steps Check and Visit.
[[nodiscard]] service::StepResult check_domain(const service::StepRequest& step);
/// The step FindLoop. It uses the first address that accepts a connection.
[[nodiscard]] service::StepResult find_redirect_loop(const service::StepRequest& step);

}  // namespace scrimp::helpers
