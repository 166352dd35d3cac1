// Would Caddy accept this configuration?
//
// The candidate is Caddy's complete configuration, so `caddy validate` checks it as it is. That
// sets up everything, certificates included, except listening. Caddy's own log lines are left out
// of the output, or they would appear at every rollout.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "app/engines/common/run_check.h"

namespace scrimp::app {

/// See Engine::check.
[[nodiscard]] Result<CheckVerdict> check_caddy(const CheckRequest& request);

/// Runs Caddy's check on a configuration.
using AskCaddy = std::function<Result<Judgement>(const std::string& text)>;

/// Caddy says why it refuses a certificate, but not which. Returns a line about one certificate
/// that `configuration` names and that Caddy refuses; empty if Caddy accepts them all. Bisection
/// finds it with twelve checks for a thousand certificates.
[[nodiscard]] std::string refused_caddy_certificate(std::string_view configuration,
                                                    const AskCaddy& ask);

}  // namespace scrimp::app
