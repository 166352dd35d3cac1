// Resolves the DNS name of a tunnel endpoint for a command. The calls block.
#pragma once

#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "service/tunnel/hostname.h"

namespace scrimp::app {

/// Returns at least one usable address, with the port of `hostname`.
[[nodiscard]] Result<std::vector<Endpoint>> resolve_tunnel_hostname(
    const service::TunnelHostname& hostname);

/// Adds the addresses of `hostnames` ("NAME:PORT") before the first public one of `addresses`,
/// which may be outdated. Names that do not resolve are skipped. The result is not trusted: the
/// caller must authenticate whoever responds.
[[nodiscard]] std::vector<Endpoint> with_resolved_addresses(
    std::vector<Endpoint> addresses, const std::vector<std::string>& hostnames);

}  // namespace scrimp::app
