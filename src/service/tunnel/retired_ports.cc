#include "service/tunnel/retired_ports.h"

#include <algorithm>
#include <set>
#include <utility>

namespace scrimp::service {

void RetiredPorts::update(Instant now, const std::vector<Application>& announced,
                          const std::vector<ServedPort>& ports) {
    std::set<std::string> names;
    std::map<std::pair<std::uint16_t, bool>, std::string> users;
    for (const Application& each : announced) {
        names.insert(each.name.folded());
        if (!each.options->application_host.empty()) continue;
        users.try_emplace({each.application_port, each.protocol == Protocol::Udp},
                          each.name.folded());
    }
    for (auto& [port, name] : std::exchange(current_, {}))
        retired_.insert_or_assign(port, Retired{std::move(name), now + retired_port_lifetime});
    for (const ServedPort& port : ports) current_.emplace(port, users[{port.port, port.is_udp}]);
    std::erase_if(retired_, [&](const auto& each) {
        const auto& [port, retired] = each;
        return users.contains({port.port, port.is_udp}) || !names.contains(retired.application);
    });
}

void RetiredPorts::expire(Instant now) {
    std::erase_if(retired_, [now](const auto& each) { return each.second.until <= now; });
}

Instant RetiredPorts::next_deadline() const {
    Instant next = never;
    for (const auto& [port, retired] : retired_) next = std::min(next, retired.until);
    return next;
}

std::vector<ServedPort> RetiredPorts::open_ports() const {
    std::vector<ServedPort> ports;
    ports.reserve(current_.size() + retired_.size());
    for (const auto& [port, name] : current_) ports.push_back(port);
    for (const auto& [port, retired] : retired_) ports.push_back(port);
    std::ranges::sort(ports);
    return ports;
}

}  // namespace scrimp::service
