// The node's address in the plan of `scrimplb setup`.
#include "plan/setup/fixture_test.h"

namespace scrimp::plan::setup_test {
namespace {

void without_private_network(Machine& machine) {
    machine.has_interfaces({nic("eth0", "203.0.113.5"), nic("docker0", "172.17.0.1", true),
                            nic("wg0", "10.8.0.1", true)});
}

void with_two_private_networks(Machine& machine) {
    machine.has_interfaces({nic("eth0", "10.0.0.5"), nic("wlan0", "192.168.1.4")});
}

TEST(SetupAddress, defaults_to_the_private_address_of_a_physical_network) {
    const std::vector<Case> cases{
        {"none", without_private_network, R"({"/bind-address": "127.0.0.1"})",
         "addresses are: 203.0.113.5 (eth0), 172.17.0.1 (docker0), 10.8.0.1 (wg0)"},
        {"no interface", [](Machine& m) { m.has_interfaces({}); }, "{}", "addresses are: none"},
        {"none, but other machines",
         [](Machine& m) {
             without_private_network(m);
             m.invite();
         },
         "", "", "the other machines cannot reach 127.0.0.1"},
        {"IPv4 before IPv6",
         [](Machine& m) { m.has_interfaces({nic("eth1", "fd00::5"), nic("eth1", "10.0.0.5")}); },
         R"({"/bind-address": "10.0.0.5"})"},
        {"only IPv6", [](Machine& m) { m.has_interfaces({nic("eth1", "fd00::5")}); },
         R"({"/bind-address": "fd00::5"})"},
        {"unusable addresses",
         [](Machine& m) {
             m.facts.interfaces->push_back({.address = ip("10.1.0.1"), .is_up = false});
             m.facts.interfaces->push_back({.address = ip("10.2.0.1"), .is_lasting = false});
             m.facts.interfaces->push_back({.address = ip("169.254.0.1"), .is_global = false});
         },
         R"({"/bind-address": "10.0.0.5"})"},
        {"several", with_two_private_networks, "", "",
         "several private addresses, 10.0.0.5 (eth0), 192.168.1.4 (wlan0): name the one"},
        {"several, with an answer",
         [](Machine& m) {
             with_two_private_networks(m);
             m.facts.address_answer = "wlan0";
         },
         R"({"/bind-address": "192.168.1.4"})"},
        {"several, with a tunnel",
         [](Machine& m) {
             with_two_private_networks(m);
             m.options.tunnel_endpoint = ip("203.0.113.5");
         },
         "{}", "(the tunnel); for machines in a private network, name one of 10.0.0.5"},
        {"the interfaces cannot be listed",
         [](Machine& m) { m.facts.interfaces = fail("no netlink"); }, "", "", "no netlink"},
        {"a seed store follows the interface", [](Machine& m) { m.use_seeds({store_seed()}); },
         R"({"/bind-address": null, "/resolver": "interface",
             "/resolver-config/interface": "eth0"})"},
        {"a lone balancer that gets seeds",
         [](Machine& m) {
             without_private_network(m);
             m.set_up();
             m.has_interfaces({nic("eth0", "10.0.0.5")});
             m.use_seeds({fixed_seed("10.0.0.1")});
         },
         R"({"/bind-address": "10.0.0.5"})"},
    };
    expect_plans(true, cases);
}

TEST(SetupAddress, follows_the_flag) {
    const auto named = [](const char* address) {
        return [address](Machine& m) {
            m.set_up();
            without_private_network(m);
            m.options.address = address;
        };
    };
    const std::vector<Case> cases{
        {"an interface", named("wg0"), R"({"/bind-address": "10.8.0.1"})"},
        {"a public address", named("203.0.113.5"), R"({"/bind-address": "203.0.113.5"})",
         "it is public"},
        {"a forwarded address", named("198.51.100.7"),
         R"({"/bind-address": null, "/advertise-address": "198.51.100.7"})",
         "a router must forward"},
        {"another machine's private address", named("10.9.9.9"), "", "",
         "addresses are: 203.0.113.5"},
        {"the wildcard", named("0.0.0.0"), "", "", "is not an address or interface"},
        {"an IP address stays fixed with a seed store",
         [](Machine& m) {
             m.use_seeds({store_seed()});
             m.options.address = "10.0.0.5";
         },
         R"({"/bind-address": "10.0.0.5", "/resolver": null})"},
    };
    expect_plans(true, cases);
}

TEST(SetupAddress, is_replaced_if_the_machine_has_lost_it) {
    const std::vector<Case> cases{
        {"another private address",
         [](Machine& m) {
             m.set_up();
             m.has_interfaces({nic("eth0", "10.0.0.6")});
         },
         R"({"/bind-address": "10.0.0.6"})", "moved: from 10.0.0.5"},
        {"no private address",
         [](Machine& m) {
             m.set_up();
             without_private_network(m);
         },
         "", "", "cannot reach 127.0.0.1"},
        {"the wildcard is never lost",
         [](Machine& m) {
             m.set_up();
             m.edit(R"({"bind-address": "0.0.0.0"})");
         },
         R"({"/bind-address": "0.0.0.0"})"},
        {"a backend",
         [](Machine& m) {
             m.options.is_balancer = false;
             m.invite();
             m.set_up();
             m.edit(R"({"bind-address": "10.0.0.9"})");
         },
         "", "", "10.0.0.9 is not an address of this machine"},
    };
    expect_plans(true, cases);
}

TEST(SetupAddress, is_asked_for_only_if_the_plan_needs_a_choice) {
    Machine machine(true);
    EXPECT_FALSE(address_question(machine.options, machine.facts));
    with_two_private_networks(machine);
    expect_text(address_question(machine.options, machine.facts).value_or(""), "Which one");
    EXPECT_FALSE(address_question({.is_balancer = true, .address = "eth0"}, machine.facts));
    EXPECT_FALSE(address_question({.is_balancer = true, .tunnel = true}, machine.facts))
        << "the plan fails for another reason";
    machine.facts.address_answer = "eth0";
    machine.set_up();
    EXPECT_FALSE(address_question(machine.options, machine.facts));
}

}  // namespace
}  // namespace scrimp::plan::setup_test
