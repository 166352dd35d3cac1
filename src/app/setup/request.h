// Sends one request or runs one check, and blocks until it has ended.
#pragma once

#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "service/application/application.h"
#include "service/health/check.h"

namespace scrimp::app {

/// Runs the check, which ignores `to` if it is a command.
[[nodiscard]] service::CheckOutcome run_check_once(const service::Check& check, const Endpoint& to);

/// Runs a check without TLS at the Unix socket with this path.
[[nodiscard]] service::CheckOutcome run_socket_check(const service::Check& check,
                                                     const std::string& path);

/// Whether the port accepts a connection. The error is why not, in a few words.
[[nodiscard]] Result<void> try_connection(const Endpoint& to);

struct TestResponse {
    int status = 0;
    std::string head{};  ///< See service::CheckOutcome::head.
};

/// Sends a plan::test_request(). Any certificate is accepted.
[[nodiscard]] Result<TestResponse> try_request(const Endpoint& to, bool tls,
                                               const std::string& host, const std::string& path);

/// The names in the certificate that a handshake for `host` gets; empty if it fails.
[[nodiscard]] std::vector<service::Domain> presented_names(const Endpoint& to,
                                                           const std::string& host);

}  // namespace scrimp::app
