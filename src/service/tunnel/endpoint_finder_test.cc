#include "service/tunnel/endpoint_finder.h"

#include <gtest/gtest.h>

#include "service/tunnel/hostname.h"

namespace scrimp::service {
namespace {

class MovedBalancer : public testing::Test {
  protected:
    MovedBalancer() { finder_.set_peers({peer_}); }

    static Endpoint at(const char* ip) { return *parse_ip(ip, 51820); }

    /// Returns the number of lookups that the report starts, one attempt later.
    std::size_t report(const PeerReport& state) {
        now_ += EndpointFinder::attempt;
        return finder_.handle_report(now_, {state}).size();
    }
    std::size_t report_silence() { return report({"vps", 1700, true}); }
    std::size_t report_packets_from(const char* ip) {
        return report({"vps", 1700, false, false, at(ip)});
    }
    /// Returns the address that is tried after DNS has responded with `addresses`.
    std::string resolve_to(const std::vector<Endpoint>& addresses) {
        EXPECT_EQ(report_silence(), 1U);
        finder_.handle_lookup(now_, peer_.hostname, addresses);
        return tried();
    }
    std::string tried() const { return finder_.endpoint_to_try(peer_)->ip_text(); }

    Network network_ = *parse_network("10.71.0.0/16");
    TunnelPeer peer_{.key = "vps", .endpoint = at("203.0.113.5"), .hostname = "vps.example.com"};
    EndpointFinder finder_{network_, {}};
    Instant now_{std::chrono::hours{1}};
};

TEST_F(MovedBalancer, is_not_looked_up_while_it_responds_or_if_it_has_no_name) {
    EXPECT_EQ(report_packets_from("203.0.113.5"), 0U);
    peer_.hostname.clear();
    finder_.set_peers({peer_});
    EXPECT_EQ(report_silence(), 0U);
    EXPECT_TRUE(finder_.working_endpoints().empty());
}

TEST_F(MovedBalancer, is_looked_up_if_the_first_handshake_does_not_complete) {
    EXPECT_EQ(report({"vps"}), 0U);
    EXPECT_EQ(report({"vps"}), 1U);
}

TEST_F(MovedBalancer, is_found_by_its_name_and_remembered_across_a_restart_without_dns) {
    EXPECT_EQ(resolve_to({at("203.0.113.9")}), "203.0.113.9");
    report_packets_from("203.0.113.9");
    finder_ = EndpointFinder(network_, finder_.working_endpoints());
    finder_.set_peers({peer_});
    EXPECT_EQ(tried(), "203.0.113.9");
    EXPECT_EQ(resolve_to({}), "203.0.113.9");
    EXPECT_EQ(resolve_to({}), "203.0.113.5");
    EXPECT_EQ(resolve_to({}), "203.0.113.9");
}

TEST_F(MovedBalancer, alternates_a_wrong_address_with_the_working_one_and_never_stores_it) {
    report_packets_from("203.0.113.5");
    const auto stored = finder_.working_endpoints();
    for (const char* const expected : {"192.0.2.1", "203.0.113.5", "192.0.2.1", "203.0.113.5"}) {
        EXPECT_EQ(resolve_to({at("192.0.2.1")}), expected);
        EXPECT_EQ(finder_.known_endpoint(peer_), at("203.0.113.5"));
        EXPECT_EQ(finder_.working_endpoints(), stored);
    }
}

TEST_F(MovedBalancer, returns_to_the_working_address_if_each_response_is_different) {
    EXPECT_EQ(resolve_to({at("192.0.2.1")}), "192.0.2.1");
    EXPECT_EQ(resolve_to({at("192.0.2.2")}), "203.0.113.5");
    EXPECT_EQ(resolve_to({at("192.0.2.3")}), "192.0.2.3");
}

TEST_F(MovedBalancer, returns_to_the_working_address_while_a_lookup_hangs) {
    EXPECT_EQ(resolve_to({at("192.0.2.1")}), "192.0.2.1");
    EXPECT_EQ(report_silence(), 1U);
    EXPECT_EQ(report_silence(), 0U);
    EXPECT_EQ(tried(), "203.0.113.5");
}

TEST_F(MovedBalancer, ignores_a_response_that_arrives_after_the_tunnel_has_recovered) {
    report_silence();
    report_packets_from("203.0.113.5");
    finder_.handle_lookup(now_, peer_.hostname, {at("192.0.2.1")});
    EXPECT_EQ(tried(), "203.0.113.5");
}

TEST_F(MovedBalancer, ignores_addresses_at_which_no_balancer_can_be) {
    for (const char* const ip : {"0.0.0.0", "127.0.0.1", "fe80::1", "224.0.0.1", "10.71.0.9"})
        EXPECT_EQ(resolve_to({at(ip)}), "203.0.113.5") << ip;
}

TEST_F(MovedBalancer, uses_the_new_port_of_its_record) {
    report_packets_from("203.0.113.5");
    peer_.endpoint->port = 4000;
    finder_.set_peers({peer_});
    EXPECT_EQ(finder_.endpoint_to_try(peer_), peer_.endpoint);
}

TEST(TunnelHostname, is_a_full_name_with_an_optional_port) {
    EXPECT_EQ(parse_tunnel_hostname(" VPS.Example.com. ")->text(), "vps.example.com:0");
    EXPECT_EQ(parse_tunnel_hostname("vps.example.com:4000")->text(), "vps.example.com:4000");
    for (const char* const text : {"", "vps", "vps.", "203.0.113", "203.0.113.5:1", "2001:db8::1",
                                   "a.example:0", "a.example:", "https://a.example", "a b.example"})
        EXPECT_FALSE(parse_tunnel_hostname(text)) << text;
}

}  // namespace
}  // namespace scrimp::service
