#include "service/table/lan.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

HostAddress host_address(const char* interface, const char* address, int prefix) {
    return {interface, parse_ip(address).value(), prefix};
}

std::string local_text(const HostNetwork& host) {
    std::string text;
    for (const Network& each : local_networks(host)) text += each.text() + " ";
    return text;
}

TEST(LocalNetworks, are_those_of_the_interface_that_leads_to_the_router) {
    HostNetwork home{.addresses = {host_address("eth0", "192.168.1.20", 24),
                                   host_address("eth0", "2001:db8:1::20", 128),
                                   host_address("docker0", "172.17.0.1", 24),
                                   host_address("wg0", "10.8.0.2", 24)},
                     .default_interfaces = {"eth0"}};
    EXPECT_EQ(local_text(home), "192.168.1.0/24 2001:db8:1::/64 ");
    home.vendor = "Amazon EC2\nt4g.nano\n";
    EXPECT_EQ(local_text(home), "");
}

TEST(LocalNetworks, can_be_listed_without_their_routers) {
    const HostNetwork home{.addresses = {host_address("eth0", "192.168.1.20", 24),
                                         host_address("eth0", "2001:db8:1::20", 64)},
                           .default_interfaces = {"eth0"},
                           .routers = {parse_ip("192.168.1.1").value(), parse_ip("fe80::1").value(),
                                       parse_ip("2001:db8:1::1").value()}};
    const std::vector<Network> lan = networks_without(local_networks(home), local_routers(home));
    EXPECT_EQ(local_routers(home).size(), 2U);
    for (int host = 0; host < 256; ++host) {
        for (const char* const start : {"192.168.1.", "2001:db8:1::"})
            EXPECT_EQ(is_allowed(parse_ip(start + std::to_string(host)).value(), lan), host != 1);
    }
}

TEST(LocalNetworks, never_include_the_neighbors_of_a_rented_server) {
    for (const HostAddress& own :
         {host_address("eth0", "203.0.113.5", 24), host_address("eth0", "100.64.0.5", 24),
          host_address("eth0", "10.0.0.5", 16), host_address("eth0", "2001:db8:2::5", 64)}) {
        EXPECT_EQ(local_text({.addresses = {own, host_address("eth0", "2001:db8:1::5", 64),
                                            host_address("eth1", "10.1.0.5", 24)},
                              .default_interfaces = {"eth0"}}),
                  "")
            << own.address.ip_text();
    }
}

TEST(LocalNetworks, an_unknown_one_does_not_open_the_site) {
    const Application site{.name = Name::parse("nas").value(),
                           .domains = {},
                           .options = SharedOptions(Options{.allow = {lan_network}})};
    const RoutingTable table = with_lan_resolved({.routes = {{site, {}}}});
    EXPECT_FALSE(uses_lan(table));
    EXPECT_FALSE(table.routes.front().application.options->allow.empty());
}

}  // namespace
}  // namespace scrimp::service
