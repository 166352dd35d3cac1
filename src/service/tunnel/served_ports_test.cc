#include "service/tunnel/served_ports.h"

#include <gtest/gtest.h>

#include <utility>

#include "service/tunnel/helper_protocol.h"
#include "service/tunnel/rules.h"

namespace scrimp::service {
namespace {

Application hosted(const std::string& name, const std::string& host, std::uint16_t port,
                   Protocol protocol = Protocol::Http) {
    Options options;
    options.application_host = host;
    return {.name = *Name::parse(name),
            .listen_port = 443,
            .application_port = port,
            .protocol = protocol,
            .domains = {*Domain::parse(name + ".example")},
            .options = SharedOptions(std::move(options))};
}

class ServedPorts : public testing::Test {
  protected:
    /// The announced ports, in the order of `applications`.
    std::vector<int> announce(std::vector<Application> applications) {
        ports_ =
            served_ports(applications, forward_applications(applications, conditions_, given_));
        std::vector<int> announced;
        announced.reserve(applications.size());
        for (const Application& each : applications) announced.push_back(each.application_port);
        return announced;
    }

    Conditions conditions_;
    std::vector<ForwardedPort> given_;
    std::vector<ServedPort> ports_;
};

TEST_F(ServedPorts, are_forwarded_to_what_only_the_backend_reaches) {
    EXPECT_EQ(announce({hosted("a", "", 8080), hosted("b", "127.0.0.1", 80),
                        hosted("c", "172.17.0.2", 53, Protocol::Udp),
                        hosted("d", "198.51.100.7", 80), hosted("e", "169.254.169.254", 80),
                        hosted("f", "fd00::2", 80), hosted("g", "", discard_port)}),
              (std::vector{8080, 61000, 61001, 80, 80, 80, 9}));
    EXPECT_EQ(tunnel_elements({*parse_ip("10.71.0.1")}, ports_),
              "flush set ip scrimplb balancers;add element ip scrimplb balancers { 10.71.0.1 };"
              "flush set ip scrimplb ports;"
              "add element ip scrimplb ports { 6 . 8080, 6 . 61000, 17 . 61001 };"
              "flush map ip scrimplb targets;add element ip scrimplb targets "
              "{ 6 . 61000 : 127.0.0.1 . 80, 17 . 61001 : 172.17.0.2 . 53 };");
}

TEST_F(ServedPorts, stay_with_their_application_even_if_its_address_goes_to_another) {
    const Application first = hosted("a", "172.17.0.2", 80);
    const Application second = hosted("b", "172.17.0.2", 80);
    EXPECT_EQ(announce({first}), std::vector{61000});
    EXPECT_EQ(announce({second}), std::vector{61001});
    EXPECT_EQ(ports_.size(), 1U);
    EXPECT_EQ(announce({second, first}), (std::vector{61001, 61000}));
    EXPECT_EQ(announce({first, hosted("c", "", 61000)}), (std::vector{61002, 61000}));
}

TEST_F(ServedPorts, take_the_condition_of_their_instance_along) {
    conditions_ = {{*Name::parse("a"), {Availability::Draining}, 80, "172.17.0.3"}};
    announce({hosted("a", "172.17.0.2", 80), hosted("a", "172.17.0.3", 80)});
    EXPECT_EQ(conditions_, (Conditions{{*Name::parse("a"), {Availability::Draining}, 61001}}));
}

TEST_F(ServedPorts, are_given_in_turn_and_the_oldest_unused_are_forgotten) {
    const Application lasting = hosted("lasting", "127.0.0.1", 80);
    for (int round = 0; round < 10; ++round) {
        std::vector<Application> applications{lasting};
        for (int i = 0; i < 500; ++i) {
            applications.push_back(
                hosted("a", "10.0.0." + std::to_string(round), std::uint16_t(100 + i)));
        }
        const std::vector<int> announced = announce(applications);
        EXPECT_EQ(announced[0], 61000);
        EXPECT_EQ(announced[1], 61001 + 500 * round);
        EXPECT_EQ(ports_.size(), applications.size());
    }
    EXPECT_EQ(given_.size(), forwarded_ports_max);
}

TEST(WantedTunnels, carry_no_text_to_the_helper) {
    const std::string key = std::string(43, 'A') + "=";
    const auto wanted =
        parse_struct<WantedTunnel>(R"({"peers": [{"key": "private-key"}, {"key": ")" + key +
                                   R"(", "endpoint": "a.example:1"},
            {"key": ")" + key + R"(", "address": "10.0.0.1"}],
            "ports": [{"port": "22 }; flush ruleset"}, {"port": 0}, {"port": 65536},
            {"port": 1, "target": "[::1]:22"}, {"port": 80}]})");
    EXPECT_EQ(*wanted, (WantedTunnel{{{key}}, {{80}}}));
}

}  // namespace
}  // namespace scrimp::service
