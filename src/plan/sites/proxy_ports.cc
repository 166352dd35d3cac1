#include "plan/sites/proxy_ports.h"

#include <algorithm>

#include <fmt/format.h>

namespace scrimp::plan {
namespace {

bool is_this_machine(const std::string& host, const NetworkFacts& network) {
    const Result<Endpoint> address = parse_ip(host);
    if (!address) return host.empty() || host == "localhost";
    return address->is_loopback() || address->is_unspecified() ||
           std::ranges::count(network.own_addresses, *address) > 0;
}

}  // namespace

Result<void> check_not_proxy(const std::optional<Target>& first, std::span<const Target> more,
                             const NetworkFacts& network, std::vector<std::uint16_t> proxy_ports,
                             std::uint16_t site_port) {
    if (!network.is_balancer || !first) return {};
    if (!more.empty()) proxy_ports.push_back(site_port);
    std::vector<Target> all(more.begin(), more.end());
    all.push_back(*first);
    for (const Target& each : all) {
        const auto* const target = std::get_if<PortTarget>(&each);
        if (target == nullptr || target->protocol == service::Protocol::Udp ||
            std::ranges::count(proxy_ports, target->port) == 0 ||
            !is_this_machine(target->host, network))
            continue;
        return fail(fmt::format(
            "port {} belongs to the proxy on this machine, so it cannot be a target. Name only the "
            "ports of your application. To choose the public port, write it as DOMAIN:PORT",
            target->port));
    }
    return {};
}

}  // namespace scrimp::plan
