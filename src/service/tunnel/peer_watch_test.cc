#include "service/tunnel/peer_watch.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

class WatchedPeer : public testing::Test {
  protected:
    enum class Line : std::uint8_t { Closed, WithoutEchoes, Narrow, Good };

    WatchedPeer() { watch_.set_peers(now_, {{"vps", *parse_endpoint("203.0.113.5:51820")}}); }

    /// Rounds of five seconds. Returns the report after them.
    PeerReport run(int rounds, Line line) {
        for (; rounds > 0; --rounds) {
            now_ += std::chrono::seconds{5};
            if (line != Line::Closed) received_ += 100;
            const std::string dump = "\nvps\t(none)\t203.0.113.5:51820\t10.71.0.1/32\t" +
                                     std::to_string(received_ > 0 ? handshake_ : 0) + "\t" +
                                     std::to_string(received_) + "\t148\t25\n";
            for (const PeerWatch::Echo& echo : watch_.handle_dump(now_, dump)) {
                large_ += echo.is_large ? 1 : 0;
                if (line >= (echo.is_large ? Line::Good : Line::Narrow)) watch_.handle_answer(echo);
            }
        }
        return watch_.report(now_).at(0);
    }

    Instant now_{std::chrono::hours{1}};
    PeerWatch watch_;
    int handshake_ = 1700;
    int received_ = 0;
    int large_ = 0;
};

TEST_F(WatchedPeer, is_silent_after_twenty_seconds_without_a_byte) {
    EXPECT_EQ(run(3, Line::Closed), PeerReport{"vps"});
    EXPECT_EQ(run(1, Line::Closed), (PeerReport{"vps", 0, true}));
    const Endpoint source = *parse_endpoint("203.0.113.5:51820");
    EXPECT_EQ(run(1, Line::Good), (PeerReport{"vps", 1700, false, false, source}));
    EXPECT_EQ(run(4, Line::Closed), (PeerReport{"vps", 1700, true, false, source}));
}

TEST_F(WatchedPeer, confirms_no_endpoint_with_bytes_from_before_it_was_configured) {
    run(1, Line::Good);
    watch_.set_peers(now_, {{"vps", *parse_endpoint("203.0.113.9:51820")}});
    EXPECT_FALSE(run(1, Line::Good).heard_from);
    EXPECT_FALSE(run(1, Line::Closed).heard_from);
    EXPECT_TRUE(run(1, Line::Good).heard_from);
}

TEST_F(WatchedPeer, is_silent_if_its_bytes_arrive_but_its_echo_replies_stop) {
    run(2, Line::Good);
    EXPECT_FALSE(run(4, Line::WithoutEchoes).is_silent);
    EXPECT_TRUE(run(1, Line::WithoutEchoes).is_silent);
    EXPECT_FALSE(run(1, Line::Good).is_silent);
}

TEST_F(WatchedPeer, is_judged_by_its_handshakes_once_its_firewall_drops_echoes) {
    run(2, Line::Good);
    run(24, Line::WithoutEchoes);
    for (int i = 0; i < 3; ++i) {
        handshake_ += 180;
        EXPECT_FALSE(run(36, Line::WithoutEchoes).is_silent);
    }
    EXPECT_TRUE(run(5, Line::WithoutEchoes).is_silent);
}

TEST_F(WatchedPeer, loses_large_packets_only_if_small_ones_pass) {
    EXPECT_FALSE(run(50, Line::WithoutEchoes).loses_large);
    EXPECT_TRUE(run(10, Line::Narrow).loses_large);
    EXPECT_FALSE(run(1, Line::Good).loses_large);
}

TEST_F(WatchedPeer, gets_one_large_packet_a_minute) {
    run(120, Line::Good);
    EXPECT_EQ(large_, 10);
}

}  // namespace
}  // namespace scrimp::service
