// Builds the requests with which checks, probes and commands test an application directly.
//
// They have the headers that a proxy would send, so an application that forces HTTPS responds as it
// does to a visitor. Only a balancer's visits add X-Forwarded-For, because some applications reject
// that header from any other address.
//
// These requests bypass the site's guards, so they must have no effect. They ask only for "/",
// because a site's own path may be a webhook that runs on any request.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "service/application/application.h"
#include "service/health/check.h"

namespace scrimp::service {

/// The first response of a version that has just started can be slow.
inline constexpr Duration first_response_timeout = std::chrono::seconds{8};

/// Adds the host and the headers that `check` does not set itself.
[[nodiscard]] Check with_proxy_headers(Check check, const Application& application);

/// Returns true if the site includes the front page of its domain, and is not limited to a path.
[[nodiscard]] bool serves_front_page(const Application& application);

/// Returns false if "/" at the target is the site's own path, which `strip-prefix` has removed.
/// Such a target receives visitor_request() only when the owner tests or restarts it.
[[nodiscard]] bool allows_unasked_request(const Application& application);

/// Returns a GET of "/", which passes with any status below 500. Returns nothing if the target does
/// not accept plain HTTP requests, or if its "/" is the site's own path and has a guard. With
/// `ca_file`, the request follows `verify-backend`, because `request-headers` may contain a secret.
[[nodiscard]] std::optional<Check> visitor_request(const Application& application,
                                                   const char* user_agent,
                                                   const std::string& ca_file = "");

/// Returns true if the application has rejected the client. It may count such requests, and lock
/// its owner out after too many of them.
[[nodiscard]] constexpr bool is_refusal(int status) {
    return status == 401 || status == 403 || status == 407 || status == 429;
}

/// The words of reason::code_mismatch if the connection ends before a response.
inline constexpr std::string_view closed_without_response =
    "the connection ended without an answer";

/// Returns true if the request has timed out, or if the target has closed the connection instead of
/// responding. A server that speaks only WebSocket does either.
[[nodiscard]] bool lacks_response(const CheckOutcome& outcome);

/// Returns a check of the same port that passes if a connection stays open for a moment. A port
/// that a container engine publishes closes it at once while the application is not running.
[[nodiscard]] Check lasting_connection(Check check);

}  // namespace scrimp::service
