#include "app/setup/address.h"

#include <algorithm>

#include "providers/providers.h"

namespace scrimp::app {

bool is_private(const Endpoint& address) {
    return is_allowed(address, private_networks());
}

std::vector<Endpoint> own_addresses() {
    const auto found =
        providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>());
    std::vector<Endpoint> addresses;
    addresses.reserve(found.size());
    for (const providers::InterfaceAddress& each : found)
        addresses.push_back({.ip = each.address.ip});
    return addresses;
}

bool is_own_address(const Endpoint& address) {
    return std::ranges::count(own_addresses(), address.ip, &Endpoint::ip) > 0;
}

}  // namespace scrimp::app
