// Chooses the certificates that receive a server block of their own because of their traffic
// (proxy/generator/shared_certificates.h).
//
// Requests stand in for TLS handshakes, which the proxy does not report. An application's requests
// are divided equally among its certificates. The choice changes reluctantly, because each change
// appears in `config diff` and needs a full configuration check. It is also kept after a restart of
// the node, which loses the counts.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "proxy/generator/generator.h"
#include "proxy/generator/traffic.h"

namespace scrimp::proxy::rollout {

/// Fewer requests are too small a sample to choose a certificate by.
inline constexpr std::uint64_t busy_requests_min = 100;

/// Returns the next value of RenderOptions::busy_certificates. Cost: O(n log n) for n domains.
[[nodiscard]] std::set<std::string> choose_busy_certificates(const Routes& routes,
                                                             const RenderOptions& options,
                                                             const TrafficCounts& traffic);

}  // namespace scrimp::proxy::rollout
