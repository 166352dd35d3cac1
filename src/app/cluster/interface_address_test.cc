#include "app/cluster/advertised_address.h"

#include <map>

#include <gtest/gtest.h>

#include "providers/addresses.h"

namespace scrimp::app {
namespace {

using providers::InterfaceAddress;

InterfaceAddress on(const char* interface, const char* address) {
    const Endpoint endpoint = *parse_ip(address);
    return {.interface = interface,
            .address = endpoint,
            .up = true,
            .loopback = endpoint.is_loopback(),
            .global = providers::is_global(endpoint)};
}

InterfaceAddress bridge(const char* interface, const char* address) {
    InterfaceAddress made = on(interface, address);
    made.is_virtual = true;
    return made;
}

/// A machine: its addresses, and from which of them packets go to which address.
Networks machine(std::vector<InterfaceAddress> addresses,
                 const std::map<std::string, std::string>& routes = {}) {
    return {.addresses = [addresses] { return addresses; },
            .source_to = [routes](const Endpoint& there) -> std::optional<Endpoint> {
                const auto found = routes.find(there.ip_text());
                if (found == routes.end()) return std::nullopt;
                return *parse_ip(found->second);
            }};
}

std::string guessed(const Networks& networks) {
    const auto choice = guess_address(networks);
    if (!choice) return choice.error().message;
    std::string text = choice->address.ip_text() + " " + choice->origin;
    for (const std::string& rival : choice->rivals) text += ", not " + rival;
    return text;
}

/// The choice for a backend that has announced `own` and knows these members.
std::string towards(const Networks& networks, const std::vector<const char*>& peers,
                    const char* own) {
    std::vector<Endpoint> endpoints;
    for (const char* const peer : peers) endpoints.push_back(*parse_ip(peer, 9999));
    const auto choice = address_towards(networks, endpoints, *parse_ip(own));
    return choice ? choice->address.ip_text() + " " + choice->origin : "";
}

}  // namespace

TEST(InterfaceAddresses, are_never_loopback_link_local_or_passing) {
    InterfaceAddress passing = on("eth0", "2001:db8::99");
    passing.lasting = false;
    EXPECT_TRUE(guessed(machine({on("lo", "127.0.0.1"), on("eth0", "169.254.3.4"), passing}))
                    .starts_with("no interface has an address that others can reach"));
    EXPECT_EQ(guessed(machine({passing, on("eth0", "2001:db8::5")})), "2001:db8::5 interface eth0");
}

TEST(InterfaceAddresses, are_private_ipv4_then_other_ipv4_then_ipv6) {
    EXPECT_EQ(guessed(machine(
                  {on("eth0", "fd00::5"), on("eth0", "203.0.113.5"), on("eth0", "10.0.0.5")})),
              "10.0.0.5 interface eth0");
    EXPECT_EQ(guessed(machine({on("eth0", "fd00::5"), on("eth0", "203.0.113.5")})),
              "203.0.113.5 interface eth0");
}

TEST(InterfaceAddresses, of_containers_and_tunnels_come_last) {
    const std::vector<InterfaceAddress> host{bridge("docker0", "172.17.0.1"),
                                             on("eth0", "203.0.113.5")};
    EXPECT_EQ(guessed(machine(host)), "203.0.113.5 interface eth0");
    EXPECT_EQ(guessed(machine({host[0]})), "172.17.0.1 interface docker0");
    EXPECT_TRUE(guess_address(machine({host[0]}))->is_aside);
    // A bridge with the default route is how a host of virtual machines reaches its network.
    EXPECT_EQ(guessed(machine({on("eth1", "10.9.0.5"), bridge("br0", "10.0.0.5")},
                              {{"192.0.2.1", "10.0.0.5"}})),
              "10.9.0.5 interface eth1, not br0 10.0.0.5");
}

TEST(InterfaceAddresses, in_several_networks_are_in_doubt) {
    EXPECT_EQ(guessed(machine({on("eth0", "10.0.2.15"), on("eth1", "192.168.56.11"),
                               on("eth1", "192.168.56.12"), on("eth1", "fd00::5")})),
              "10.0.2.15 interface eth0, not eth1 192.168.56.11");
}

TEST(InterfaceAddresses, are_those_from_which_packets_go_to_the_members) {
    const Networks vagrant = machine({on("eth0", "10.0.2.15"), on("eth1", "192.168.56.11")},
                                     {{"10.0.2.15", "10.0.2.15"},
                                      {"192.168.56.10", "192.168.56.11"},
                                      {"203.0.113.5", "10.0.2.15"}});
    EXPECT_EQ(towards(vagrant, {"192.168.56.10"}, "10.0.2.15"),
              "192.168.56.11 interface eth1, which has the route to 192.168.56.10");
    EXPECT_EQ(towards(vagrant, {"10.0.2.15", "192.168.56.10"}, "10.0.2.15"),
              "192.168.56.11 interface eth1, which has the route to 192.168.56.10")
        << "a member that announces an address of this machine tells nothing";
    EXPECT_EQ(towards(vagrant, {"192.168.56.10", "203.0.113.5"}, "10.0.2.15"),
              "10.0.2.15 interface eth0, which has the route to 203.0.113.5")
        << "one that is right for a member stays";
    EXPECT_EQ(towards(vagrant, {"10.0.2.15", "198.51.100.1"}, "10.0.2.15"), "");
}

TEST(InterfaceAddresses, last_though_packets_start_at_a_temporary_one) {
    InterfaceAddress passing = on("eth0", "2001:db8::99");
    passing.lasting = false;
    const Networks desktop = machine({on("eth1", "10.0.0.5"), passing, on("eth0", "2001:db8::5")},
                                     {{"2001:db8:1::1", "2001:db8::99"}});
    EXPECT_EQ(towards(desktop, {"2001:db8:1::1"}, "10.0.0.5"),
              "2001:db8::5 interface eth0, which has the route to 2001:db8:1::1");
}

TEST(InterfaceAddresses, are_gone_once_the_machine_has_lost_them) {
    const Networks host = machine({on("eth0", "10.0.0.5")});
    EXPECT_TRUE(has_address(host, *parse_ip("10.0.0.5", 9999)));
    EXPECT_FALSE(has_address(host, *parse_ip("10.0.0.6", 9999)));
    const Networks silent{.addresses = [] { return fail("no"); }, .source_to = nullptr};
    EXPECT_TRUE(has_address(silent, *parse_ip("10.0.0.6", 9999)));
}

TEST(StatedAddress, is_what_the_operator_says_before_anything_else) {
    Config config;
    config.bind = *parse_ip("127.0.0.5", 9999);
    config.advertise = *parse_ip("203.0.113.9");
    EXPECT_EQ(stated_address(config, 4321)->endpoint.text(), "203.0.113.9:4321");
    config.advertise->port = 1234;
    EXPECT_EQ(stated_address(config, 4321)->endpoint.text(), "203.0.113.9:1234");
}

TEST(StatedAddress, is_the_bind_address_if_that_names_one) {
    Config config;
    config.bind = *parse_ip("::1");
    const auto own = stated_address(config, 4321);
    ASSERT_TRUE(own);
    EXPECT_EQ(own->endpoint.text(), "[::1]:4321");
    EXPECT_EQ(own->origin, "bind-address");
    config.bind = *parse_ip("0.0.0.0");
    EXPECT_FALSE(stated_address(config, 4321));
}

}  // namespace scrimp::app
