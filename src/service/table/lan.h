// The word `lan` in `allow`, which stands for the network of the balancer's home or office.
//
// A routing table keeps the word, and only its rendering has the networks. A new IPv6 prefix is
// therefore not a change of the guard, which would close connections and send a notification.
//
// The word does not cover the router's own address, because some routers use it as the source of
// the connections that they forward from the Internet.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::service {

struct HostAddress {
    std::string interface;
    Endpoint address;
    int prefix = 0;
};

/// What the balancer's machine knows about its place in the network.
struct HostNetwork {
    /// The stable addresses of the interfaces that are up, apart from loopback and link-local ones.
    std::vector<HostAddress> addresses{};
    std::vector<std::string> default_interfaces{};  ///< The interfaces of the default routes.
    std::vector<Endpoint> routers{};                ///< The gateways of the default routes.
    std::string vendor{};  ///< The machine's vendor and asset tag, as its firmware reports them.
};

/// Returns the sorted IPv4 and IPv6 networks of the interface that leads to the router. The result
/// is empty on a rented server, whose neighbors are strangers.
[[nodiscard]] std::vector<Network> local_networks(const HostNetwork& host);

/// Returns the addresses of the routers that are within local_networks(), sorted.
[[nodiscard]] std::vector<Network> local_routers(const HostNetwork& host);

[[nodiscard]] bool allows_lan(const Options& options);
[[nodiscard]] bool uses_lan(const RoutingTable& table);

/// Replaces `lan` in each route with RoutingTable::local_networks.
[[nodiscard]] RoutingTable with_lan_resolved(RoutingTable table);

/// Returns true if the options would allow this router if `lan` covered it.
[[nodiscard]] bool is_left_out_of_lan(const Options& options, const Network& router);

/// If `allow` contains one of the local networks, returns the others that it does not contain.
[[nodiscard]] std::vector<Network> rejected_local_networks(const Options& options,
                                                           std::span<const Network> local);

}  // namespace scrimp::service
