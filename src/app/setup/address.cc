#include "app/setup/address.h"

#include <algorithm>

#include "providers/providers.h"

namespace scrimp::app {

bool is_private(const Endpoint& address) {
    return is_allowed(address, private_networks());
}

bool is_own_address(const Endpoint& address) {
    const auto all = providers::enumerate_network();
    return all && std::ranges::any_of(
                      *all, [&](const auto& each) { return each.address.ip == address.ip; });
}

}  // namespace scrimp::app
