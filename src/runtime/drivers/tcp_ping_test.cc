#include "runtime/drivers/health_driver.h"

#include <memory>
#include <optional>

#include <gtest/gtest.h>
#include <boost/asio/ip/tcp.hpp>

#include "runtime/gossip/gossip_driver.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/loop_test.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

wire::Envelope sealed(std::byte key) {
    wire::Envelope envelope;
    EXPECT_TRUE(envelope.keys.add(Bytes(16, key)));
    return envelope;
}

/// A member that answers, in its cluster's envelope.
class Answering : public testing::Test {
  protected:
    void begin(const wire::Envelope& envelope) {
        swim::Config config = swim::lan_profile();
        config.envelope = envelope;
        driver_ = *GossipDriver::open(loop_, *parse_ip("127.0.0.1"));
        node_ = std::make_unique<swim::Node>(
            now(), config, swim::Identity{.name = "a", .advertised = driver_->bound(), .metadata{}},
            kernel_nonces(), kernel_seed());
        driver_->start(*node_, [](Instant, const swim::Action&) {});
    }
    /// What is said of whoever is there; empty: it lives.
    std::string answer(const Endpoint& peer, const wire::Envelope& envelope,
                       Duration longest = std::chrono::seconds{10}) {
        std::optional<Result<void>> outcome;
        ask_member(loop_, peer, envelope, longest,
                   [&](const Result<void>& given) { outcome = given; });
        EXPECT_FALSE(outcome) << "answers come later, on the loop";
        EXPECT_TRUE(run_until(loop_, [&] { return outcome.has_value(); }));
        return *outcome ? "" : outcome->error().message;
    }

    boost::asio::io_context loop_;
    std::unique_ptr<GossipDriver> driver_;
    std::unique_ptr<swim::Node> node_;
};

TEST_F(Answering, is_a_member_of_the_same_cluster_and_nobody_else) {
    begin(sealed(std::byte{1}));
    EXPECT_EQ(answer(driver_->bound(), sealed(std::byte{1})), "");
    EXPECT_NE(answer(driver_->bound(), sealed(std::byte{2})), "");
    EXPECT_NE(answer(driver_->bound(), {}), "");
    EXPECT_EQ(node_->members().size(), 1U) << "who asks becomes known to nobody";
}

TEST_F(Answering, is_not_who_refuses_or_keeps_silent) {
    using boost::asio::ip::tcp;
    tcp::acceptor silent(loop_, tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0));
    const Endpoint there = *parse_ip("127.0.0.1", silent.local_endpoint().port());
    EXPECT_EQ(answer(there, {}, std::chrono::milliseconds{20}), "no answer in time");
    silent.close();
    EXPECT_EQ(answer(there, {}), "Connection refused");
}

}  // namespace
}  // namespace scrimp::runtime
