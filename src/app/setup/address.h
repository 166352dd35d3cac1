// Chooses the address at which backends reach a new balancer.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "providers/providers.h"

namespace scrimp::app {

/// The keys of a main file that decide it.
inline constexpr std::array address_keys{"bind-address", "advertise-address", "resolver",
                                         "resolver-config"};

struct GossipAddress {
    Endpoint address{};
    std::string interface{};  ///< Empty: a router translates the address.
    std::string remark{};     ///< For the report.
};

/// `wish` is an address, an interface, or empty. Without it the only private address of a real
/// network is taken; if there are several, a person is asked. If there is none, it is 127.0.0.1: a
/// public address is never taken unasked. `of_tunnel` is taken in place of a question or 127.0.0.1.
[[nodiscard]] Result<GossipAddress> choose_gossip_address(
    const std::string& wish, std::vector<providers::InterfaceAddress> addresses,
    const std::optional<Endpoint>& of_tunnel = std::nullopt);

/// Whether it is in one of private_networks().
[[nodiscard]] bool is_private(const Endpoint& address);

/// Whether an interface of this machine has it.
[[nodiscard]] bool is_own_address(const Endpoint& address);

}  // namespace scrimp::app
