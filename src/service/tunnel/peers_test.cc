#include "service/tunnel/peers.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "base/sha256.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/peer_exchange.h"

namespace scrimp::service {
namespace {

using Merged = TunnelPeers::Merged;

Network usual_network() {
    return *parse_network("10.71.0.0/16");
}

std::string key_number(std::size_t number) {
    return base64_encode(sha256(std::to_string(number)));
}

TunnelPeer balancer_peer(std::size_t number) {
    return {
        .key = key_number(number), .endpoint = *parse_endpoint("203.0.113.5:51820"), .version = 1};
}

wire::Keyring keyring_of(std::byte each) {
    wire::Keyring keys;
    EXPECT_TRUE(keys.add(Bytes(32, each)));
    return keys;
}

void count_up(std::span<std::byte> out) {
    static std::uint8_t count = 0;
    std::ranges::fill(out, std::byte{++count});
}

TEST(TunnelHostnames, are_part_of_the_record) {
    TunnelPeer named = balancer_peer(1);
    named.hostname = "vps.example.com";
    TunnelPeers peers(usual_network(), key_number(0), {named});
    EXPECT_EQ(peers.merge(balancer_peer(1)), Merged::Unchanged);
    EXPECT_EQ(read_struct<TunnelPeer>(struct_json(peers.others().at(0))), named);
}

TEST(TunnelHostnames, are_dropped_from_a_record_if_they_are_invalid) {
    Json record = struct_json(balancer_peer(1));
    record["hostname"] = "vps example";
    EXPECT_EQ(read_struct<TunnelPeer>(record), balancer_peer(1));
}

TEST(TunnelKeys, are_those_of_rfc_7748) {
    const auto key = [](const char* hex) { return base64_encode(*parse_hex(hex)); };
    EXPECT_EQ(
        public_key_of(key("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a")),
        key("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a"));
    EXPECT_TRUE(is_tunnel_key(make_private_key(count_up)));
    for (const std::string& text : {key_number(1) + "\n", key_number(1).substr(4), std::string()})
        EXPECT_FALSE(is_tunnel_key(text)) << text;
}

TEST(TunnelAddresses, stay_the_same_in_every_version) {
    EXPECT_EQ(tunnel_address(std::string(43, 'A') + "=", usual_network()).ip_text(),
              "10.71.225.117");
}

TEST(TunnelAddresses, avoid_the_networks_of_the_machine) {
    EXPECT_EQ(choose_tunnel_network({}), usual_network());
    EXPECT_EQ(choose_tunnel_network(std::array{*parse_network("10.71.3.0/24")})->text(),
              "10.249.0.0/16");
    EXPECT_EQ(choose_tunnel_network(std::array{*parse_network("10.0.0.0/8")})->text(),
              "172.29.0.0/16");
    for (const char* const text : {"100.64.0.0/16", "127.0.0.0/16", "10.0.0.0/8", "fd00::/16"})
        EXPECT_FALSE(parse_tunnel_network(text)) << text;
}

TEST(TunnelPeers, never_give_an_address_to_a_second_key) {
    TunnelPeers peers(usual_network(), key_number(0), {});
    std::size_t number = 1;
    while (peers.merge({.key = key_number(number)}) == Merged::Changed) ++number;
    const TunnelPeer second{.key = key_number(number), .version = 9};
    std::vector<TunnelPeer> holders = peers.find(peers.address_of(second).ip_text());
    ASSERT_EQ(holders.size(), 1U);
    holders[0].is_revoked = true;
    EXPECT_EQ(peers.merge(holders[0]), Merged::Changed);
    EXPECT_EQ(peers.merge(second), Merged::Refused);
}

TEST(TunnelPeers, keep_a_key_revoked_whatever_its_version) {
    TunnelPeers peers(usual_network(), key_number(0), {{.key = key_number(1), .version = 50}});
    EXPECT_EQ(peers.merge({.key = key_number(1), .is_revoked = true, .version = 2}),
              Merged::Changed);
    TunnelPeers restarted(usual_network(), key_number(0), peers.records());
    EXPECT_EQ(restarted.merge({.key = key_number(1), .version = 99}), Merged::Refused);
    EXPECT_TRUE(restarted.others().empty());
}

TEST(TunnelPeers, make_room_only_by_forgetting_a_revoked_key) {
    TunnelPeers peers(usual_network(), key_number(0), {});
    for (std::size_t i = 1; i < 2 * tunnel_peers_max; ++i) peers.merge({.key = key_number(i)});
    EXPECT_EQ(peers.records().size(), tunnel_peers_max);
    peers.merge({.key = key_number(1), .is_revoked = true});
    EXPECT_EQ(peers.merge({.key = key_number(5000)}), Merged::Changed);
    EXPECT_EQ(peers.others().size(), tunnel_peers_max - 1);
}

TEST(TunnelPeers, outdo_a_later_record_of_their_own_machine) {
    TunnelPeers peers(usual_network(), key_number(0), {});
    EXPECT_TRUE(peers.set_own(10, balancer_peer(0)));
    EXPECT_FALSE(peers.set_own(11, balancer_peer(0)));
    peers.merge({.key = key_number(0), .version = 500});
    EXPECT_TRUE(peers.set_own(12, balancer_peer(0)));
    EXPECT_EQ(peers.own().version, 501);
    EXPECT_TRUE(peers.own().is_balancer());
}

class PeerExchange : public testing::Test {
  protected:
    PeerExchange() { peers_.set_own(1, balancer_peer(0)); }

    std::optional<PeersAnswer> ask(const PeersRequest& request) {
        const Bytes bytes = encode_peers_request(request, keys_, count_up);
        EXPECT_LT(bytes.size(), peers_request_bytes_max);
        EXPECT_FALSE(is_whole_peers_request(ByteView(bytes).first(bytes.size() - 1)));
        return decode_peers_answer(answer_peers_request(bytes, peers_, keys_, count_up).answer,
                                   bytes, keys_);
    }

    wire::Keyring keys_ = keyring_of(std::byte{1});
    TunnelPeers peers_{usual_network(), key_number(0), {{.key = key_number(1)}}};
};

TEST_F(PeerExchange, tells_a_backend_only_of_balancers) {
    EXPECT_EQ(ask({{.key = key_number(2), .name = std::string(255, '"')}})->peers,
              std::vector{peers_.own()});
    EXPECT_EQ(ask({balancer_peer(3)})->peers.size(), 4U);
}

TEST_F(PeerExchange, takes_news_only_from_a_balancer_that_is_not_revoked) {
    const TunnelPeer revoked{.key = key_number(1), .is_revoked = true};
    peers_.merge({.key = key_number(4), .is_revoked = true});
    EXPECT_FALSE(ask({{.key = key_number(2)}, revoked})->is_refused);
    EXPECT_TRUE(ask({balancer_peer(4), revoked})->is_refused);
    EXPECT_EQ(peers_.others().size(), 2U);
    EXPECT_FALSE(ask({balancer_peer(3), revoked})->is_refused);
    EXPECT_TRUE(ask({{.key = key_number(1)}})->is_refused);
}

TEST_F(PeerExchange, ignores_another_key_and_the_answer_to_another_request) {
    const PeersRequest request{balancer_peer(3)};
    const Bytes foreign = encode_peers_request(request, keyring_of(std::byte{2}), count_up);
    EXPECT_TRUE(answer_peers_request(foreign, peers_, keys_, count_up).answer.empty());
    EXPECT_EQ(peers_.others().size(), 1U);
    const Bytes earlier = encode_peers_request(request, keys_, count_up);
    EXPECT_FALSE(decode_peers_answer(answer_peers_request(earlier, peers_, keys_, count_up).answer,
                                     encode_peers_request(request, keys_, count_up), keys_));
}

}  // namespace
}  // namespace scrimp::service
