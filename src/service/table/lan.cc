#include "service/table/lan.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/sorted.h"
#include "service/application/access_control.h"

namespace scrimp::service {
namespace {

/// Home routers use /24, and a few use /22. Hosting providers put their customers into larger ones.
constexpr int lan_prefix_min = 22;
constexpr int ipv6_subnet_prefix = 64;
/// Limits a resolved list, in which a network without its router has up to 64 parts.
constexpr std::size_t local_networks_max = 16;

/// These clouds give a server a private address behind NAT, as a home router does.
constexpr auto cloud_vendors = std::to_array<std::string_view>(
    {"Alibaba Cloud", "Amazon EC2", "DigitalOcean", "Google Compute", "Hetzner", "HUAWEICLOUD",
     "Linode", "OpenStack", "OracleCloud", "Scaleway", "Tencent Cloud", "UpCloud", "Vultr",
     "7783-7084-3265-9085-8269-3286-77"});  // The last one is Azure's asset tag.

/// Returns true for the IPv4 addresses of RFC 1918.
bool is_private_ipv4(const Endpoint& address) {
    return std::ranges::any_of(std::array{"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"},
                               [&](auto text) { return parse_network(text)->contains(address); });
}

/// This machine has the first address of the networks that it creates for containers and VPNs.
bool is_router_address(const HostAddress& own) {
    Endpoint first = network_of(own.address, own.prefix).base;
    ++first.ip.back();
    return own.address.ip == first.ip;
}

}  // namespace

std::vector<Network> local_networks(const HostNetwork& host) {
    const auto is_vendor = [&host](std::string_view name) {
        return host.vendor.find(name) != std::string::npos;
    };
    if (std::ranges::any_of(cloud_vendors, is_vendor)) return {};
    const bool has_router = !host.default_interfaces.empty();
    std::vector<Network> networks;
    for (const HostAddress& own : host.addresses) {
        const bool is_candidate =
            has_router ? std::ranges::count(host.default_interfaces, own.interface) > 0
                       : !is_router_address(own) || !is_private_ipv4(own.address);
        if (!is_candidate || !own.address.is_ipv4()) continue;
        if (!is_private_ipv4(own.address)) return {};
        if (own.prefix < lan_prefix_min || own.prefix == 32) continue;
        networks.push_back(network_of(own.address, own.prefix));
        for (const HostAddress& other : host.addresses) {
            if (other.interface == own.interface && !other.address.is_ipv4())
                networks.push_back(network_of(other.address, ipv6_subnet_prefix));
        }
    }
    sort_and_deduplicate(networks);
    networks.resize(std::min(networks.size(), local_networks_max));
    return networks;
}

std::vector<Network> local_routers(const HostNetwork& host) {
    const std::vector<Network> local = local_networks(host);
    std::vector<Network> routers;
    for (const Endpoint& each : host.routers) {
        if (!local.empty() && is_allowed(each, local)) routers.push_back(network_of_one(each));
    }
    sort_and_deduplicate(routers);
    return routers;
}

bool allows_lan(const Options& options) {
    return std::ranges::binary_search(options.allow, lan_network);
}

bool uses_lan(const RoutingTable& table) {
    return std::ranges::any_of(
        table.routes, [](const Route& each) { return allows_lan(*each.application.options); });
}

RoutingTable with_lan_resolved(RoutingTable table) {
    for (Route& route : table.routes) {
        SharedOptions& options = route.application.options;
        if (!allows_lan(*options)) continue;
        options = options.edited([&table](Options& each) {
            std::erase(each.allow, lan_network);
            each.allow.insert(each.allow.end(), table.local_networks.begin(),
                              table.local_networks.end());
            // An empty list would allow everybody. No client has an address in this network.
            if (each.allow.empty()) each.allow = {network_of(lan_network.base, ipv6_subnet_prefix)};
            sort_and_deduplicate(each.allow);
        });
    }
    return table;
}

bool is_left_out_of_lan(const Options& options, const Network& router) {
    const auto has_router = [&router](const Network& each) { return each.includes(router); };
    return allows_lan(options) && std::ranges::none_of(options.allow, has_router) &&
           std::ranges::none_of(options.deny, has_router);
}

std::vector<Network> rejected_local_networks(const Options& options,
                                             std::span<const Network> local) {
    std::vector<Network> rejected;
    const auto is_rejected = [&options](const Network& each) {
        return !weaker_rules({.allow = {each}}, {.allow = options.allow}).empty();
    };
    if (!allows_lan(options) && !std::ranges::all_of(local, is_rejected))
        std::ranges::copy_if(local, std::back_inserter(rejected), is_rejected);
    return rejected;
}

}  // namespace scrimp::service
