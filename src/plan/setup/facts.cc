#include "plan/setup/facts.h"

#include <algorithm>

namespace scrimp::plan {

std::span<const SetupInterface> SetupFacts::known_interfaces() const {
    if (!interfaces) return {};
    return *interfaces;
}

bool SetupFacts::has_address(const Endpoint& address) const {
    return std::ranges::any_of(known_interfaces(), [&address](const SetupInterface& each) {
        return each.address.ip == address.ip;
    });
}

bool SetupFacts::is_set_up_as(bool balancer) const {
    return file.has_layout() && file.is_balancer() == balancer;
}

bool is_in_private_network(const Endpoint& address) {
    return is_allowed(address, private_networks());
}

}  // namespace scrimp::plan
