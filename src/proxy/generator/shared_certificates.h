// What the node must know about certificates that the proxy reads at each handshake.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::proxy {

/// Certificates get servers of their own until there are this many servers, because a handshake
/// that reads a file takes three times the CPU time. With more, nginx would need more memory than
/// Caddy.
inline constexpr std::size_t server_budget = 10;
/// With its maps and TLS contexts, the shared server needs about as much memory as three others.
inline constexpr std::size_t shared_server_cost = 3;

/// So many certificates can be chosen for their traffic. They have servers of their own even if
/// sites with options have used up the budget.
inline constexpr std::size_t busy_certificates_max = server_budget - shared_server_cost;
/// Precedes the name of each such certificate, so that the choice survives a restart of the node.
inline constexpr std::string_view busy_certificate_comment = "# Busy certificate ";

/// Returns the RenderOptions::busy_certificates that a configuration names in such comments.
[[nodiscard]] std::set<std::string> busy_certificates_in(std::string_view text);

/// Precedes the fingerprint of a certificate whose encrypted copy a server block uses. No
/// configuration check opens these copies, so the node tests them with a handshake.
inline constexpr std::string_view handshake_sample_comment = "# Tested with certificate ";
inline constexpr std::size_t handshake_samples_max = 3;

/// Returns the first fingerprints that a configuration names in such comments.
[[nodiscard]] std::vector<std::string> handshake_samples_in(std::string_view text);

}  // namespace scrimp::proxy
