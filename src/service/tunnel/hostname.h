// The DNS name of a balancer's tunnel endpoint, and which of its addresses may be used.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"

namespace scrimp::service {

struct TunnelHostname {
    std::string name{};
    std::uint16_t port = 0;

    /// "vps.example.com:51820".
    [[nodiscard]] std::string text() const { return name + ":" + std::to_string(port); }
};

/// Accepts only names with a dot, because each machine would complete a short name differently.
[[nodiscard]] bool is_tunnel_hostname(std::string_view name);

/// Parses NAME or NAME:PORT, in any case and with an optional final dot. The default port is 0.
[[nodiscard]] std::optional<TunnelHostname> parse_tunnel_hostname(std::string_view text);

/// Returns the first few addresses of a DNS response at which another machine can be, with `port`.
/// IPv4 comes first, because many homes have no route for IPv6.
[[nodiscard]] std::vector<Endpoint> usable_tunnel_addresses(std::vector<Endpoint> resolved,
                                                            std::uint16_t port);

}  // namespace scrimp::service
