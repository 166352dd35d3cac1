// What the node must know about certificates that the proxy reads at each handshake.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::proxy {

/// Certificates get servers of their own until there are this many servers, because a handshake
/// that reads a file takes three times the CPU time. With more, nginx would need more memory than
/// Caddy.
inline constexpr std::size_t server_budget = 10;

/// Precedes the fingerprint of a certificate whose encrypted copy a server block uses. No
/// configuration check opens these copies, so the node tests them with a handshake.
inline constexpr std::string_view handshake_sample_comment = "# Tested with certificate ";
inline constexpr std::size_t handshake_samples_max = 3;

/// Returns the first fingerprints that a configuration names in such comments.
[[nodiscard]] std::vector<std::string> handshake_samples_in(std::string_view text);

}  // namespace scrimp::proxy
