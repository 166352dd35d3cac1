// Builds the requests with which checks, probes and commands test an application directly.
//
// They have the headers that a proxy would send, so an application that forces HTTPS responds as it
// does to a visitor. X-Forwarded-For is left out: there is no client, and some applications reject
// that header from any address but the balancer's.
#pragma once

#include <optional>
#include <string>

#include "service/application/application.h"
#include "service/health/check.h"

namespace scrimp::service {

/// The first response of a version that has just started can be slow.
inline constexpr Duration first_response_timeout = std::chrono::seconds{8};

/// Adds the host and the headers that `check` does not set itself.
[[nodiscard]] Check with_proxy_headers(Check check, const Application& application);

/// Returns a GET of the site's own URL, which passes with any status below 500. Returns nothing if
/// the application does not accept plain HTTP requests on a port. With `ca_file`, the request
/// follows `verify-backend`, because `request-headers` may contain a secret.
[[nodiscard]] std::optional<Check> visitor_request(const Application& application,
                                                   const char* user_agent,
                                                   const std::string& ca_file = "");

}  // namespace scrimp::service
