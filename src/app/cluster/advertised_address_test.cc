#include "app/cluster/advertised_address.h"

#include <gtest/gtest.h>

#include <boost/asio/post.hpp>

#include "runtime/loop/loop_test.h"

namespace scrimp::app {

namespace {

using namespace std::chrono_literals;

/// Answers on the loop with what the test says, and counts how often it was asked.
class Oracle final : public providers::AddressSource {
  public:
    struct Script {
        Result<Endpoint> answer = *parse_ip("10.0.0.1");
        int asked = 0;
        bool is_busy = false;
    };

    Oracle(boost::asio::io_context& loop, Script& script) : loop_(loop), script_(script) {}

    void resolve(Resolved done) override {
        EXPECT_FALSE(std::exchange(script_.is_busy, true)) << "one question at a time";
        ++script_.asked;
        boost::asio::post(loop_, [this, done = std::move(done)] {
            script_.is_busy = false;
            done(script_.answer);
        });
    }

  private:
    boost::asio::io_context& loop_;
    Script& script_;
};

providers::InterfaceAddress interface_at(const char* interface, const char* address) {
    return {.interface = interface, .address = *parse_ip(address), .up = true, .global = true};
}

class AdvertisedAddressTest : public ::testing::Test {
  protected:
    AdvertisedAddressTest() {
        config_.bind = *parse_ip("0.0.0.0");
        config_.resolver = "oracle";
    }

    /// With times so short that no test waits long for them.
    void open(bool with_source = true, Duration confirm = 10ms) {
        std::unique_ptr<Oracle> source;
        if (with_source) source = std::make_unique<Oracle>(loop_, script_);
        advertised_address_ = std::make_unique<AdvertisedAddress>(
            loop_, config_, std::move(source),
            AddressCheckTimes{.retry = 5ms,
                              .confirm = confirm,
                              .watch = 5ms,
                              .settle = 5ms,
                              .doubt = doubt_after_},
            Networks{.addresses =
                         [this] {
                             ++looks_;
                             return Result<std::vector<providers::InterfaceAddress>>(interfaces_);
                         },
                     .source_to = [this](const Endpoint& there) -> std::optional<Endpoint> {
                         if (there.ip != member_.ip) return std::nullopt;
                         return source_to_member_;
                     }});
        advertised_address_->find(4321, [this](const OwnAddress& own) {
            ++told_;
            address_ = own.endpoint.text();
            origin_ = own.origin;
            local_ = own.local.ip_text();
        });
    }
    bool until_asked(int more) {
        return runtime::run_until(loop_, [this, enough = script_.asked + more] {
            return script_.asked >= enough && !script_.is_busy;
        });
    }
    bool until_told(int times) {
        return runtime::run_until(loop_, [this, times] { return told_ >= times; });
    }
    std::string look() {
        std::string found;
        advertised_address_->look_up([&](const Endpoint& self) { found = self.text(); });
        EXPECT_TRUE(runtime::run_until(loop_, [&] { return !found.empty(); }));
        return found;
    }

    boost::asio::io_context loop_;
    Oracle::Script script_;
    Config config_;
    std::unique_ptr<AdvertisedAddress> advertised_address_;
    std::vector<providers::InterfaceAddress> interfaces_{interface_at("eth0", "10.0.0.6")};
    const Endpoint member_ = *parse_ip("192.168.56.10", 9999);
    Endpoint source_to_member_ = *parse_ip("192.168.56.11");
    Duration doubt_after_ = 10s;
    int looks_ = 0;
    int told_ = 0;
    std::string address_;
    std::string origin_;
    std::string local_;
};

}  // namespace

TEST_F(AdvertisedAddressTest, are_what_the_operator_says_and_nobody_is_asked) {
    config_.advertise = *parse_ip("203.0.113.9");
    open();
    EXPECT_EQ(address_, "203.0.113.9:4321");
    EXPECT_EQ(look(), "203.0.113.9:4321");
    loop_.run_for(30ms);
    EXPECT_EQ(script_.asked, 0);
}

TEST_F(AdvertisedAddressTest, are_an_interface_without_a_resolver) {
    open(false);
    ASSERT_TRUE(until_told(1));
    EXPECT_EQ(address_, "10.0.0.6:4321");
    EXPECT_EQ(look(), address_);
}

TEST_F(AdvertisedAddressTest,
       are_nowhere_until_an_interface_has_an_address_however_long_that_takes) {
    interfaces_.clear();
    open(false);
    ASSERT_TRUE(runtime::run_until(loop_, [this] { return looks_ >= 12; }));
    EXPECT_EQ(told_, 0);
    interfaces_ = {interface_at("eth0", "10.0.0.6")};
    ASSERT_TRUE(until_told(1));
    EXPECT_EQ(address_, "10.0.0.6:4321");
}

TEST_F(AdvertisedAddressTest, follow_the_machine_to_another_address) {
    open(false);
    ASSERT_TRUE(until_told(1));
    interfaces_ = {interface_at("docker0", "172.17.0.1")};
    interfaces_[0].is_virtual = true;
    advertised_address_->handle_networks_changed();
    const int before = looks_;
    ASSERT_TRUE(runtime::run_until(loop_, [&] { return looks_ >= before + 12; }));
    EXPECT_EQ(told_, 1) << "nobody else reaches a container bridge";
    interfaces_.push_back(interface_at("eth0", "10.0.0.33"));
    ASSERT_TRUE(until_told(2));
    EXPECT_EQ(address_, "10.0.0.33:4321");
}

TEST_F(AdvertisedAddressTest, stay_while_the_machine_has_them) {
    open(false);
    ASSERT_TRUE(until_told(1));
    interfaces_.insert(interfaces_.begin(), interface_at("eth1", "10.9.0.1"));
    advertised_address_->handle_networks_changed();
    loop_.run_for(30ms);
    EXPECT_EQ(told_, 1);
}

TEST_F(AdvertisedAddressTest, are_where_the_route_to_the_members_starts) {
    interfaces_ = {interface_at("eth0", "10.0.2.15"), interface_at("eth1", "192.168.56.11")};
    doubt_after_ = 10ms;
    open(false);
    ASSERT_TRUE(until_told(1));
    EXPECT_EQ(address_, "10.0.2.15:4321");
    ASSERT_TRUE(runtime::run_until(
        loop_, [this] { return static_cast<bool>(advertised_address_->problem()); }));
    EXPECT_EQ(advertised_address_->problem().code(), "address-ambiguous");
    EXPECT_EQ(advertised_address_->problem().subject, "10.0.2.15");
    EXPECT_NE(advertised_address_->problem().cause.find("eth1 192.168.56.11"), std::string::npos);
    advertised_address_->handle_peers({member_});
    ASSERT_TRUE(until_told(2));
    EXPECT_EQ(address_, "192.168.56.11:4321");
    EXPECT_EQ(origin_, "interface eth1, which has the route to 192.168.56.10");
    EXPECT_FALSE(advertised_address_->problem());
}

TEST_F(AdvertisedAddressTest, of_a_translated_machine_have_a_local_one) {
    config_.advertise = *parse_ip("203.0.113.9");
    open(false);
    EXPECT_EQ(local_, "10.0.0.6");
    interfaces_ = {interface_at("eth0", "10.0.0.7")};
    advertised_address_->handle_networks_changed();
    EXPECT_EQ(address_, "203.0.113.9:4321");
    EXPECT_EQ(local_, "10.0.0.7");
}

TEST_F(AdvertisedAddressTest, are_what_the_resolver_answers_sooner_or_later) {
    script_.answer = fail("no metadata service");
    open();
    ASSERT_TRUE(until_asked(3));
    EXPECT_EQ(told_, 0);
    script_.answer = *parse_ip("10.0.0.1");
    ASSERT_TRUE(until_told(1));
    EXPECT_EQ(address_, "10.0.0.1:4321");
    EXPECT_EQ(origin_, "resolver oracle");
}

TEST_F(AdvertisedAddressTest, change_when_two_looks_in_a_row_say_so) {
    open();
    ASSERT_TRUE(until_told(1));
    script_.answer = *parse_ip("10.0.0.2");
    ASSERT_TRUE(until_told(2));
    EXPECT_EQ(address_, "10.0.0.2:4321");
    EXPECT_EQ(look(), "10.0.0.2:4321");
    ASSERT_TRUE(until_asked(3));
    EXPECT_EQ(told_, 2);
}

TEST_F(AdvertisedAddressTest,
       are_not_confirmed_by_publications_that_follow_the_first_sight_at_once) {
    open(true, 10s);
    ASSERT_TRUE(until_told(1));
    script_.answer = *parse_ip("10.0.0.2");
    for (int i = 0; i < 3; ++i) EXPECT_EQ(look(), "10.0.0.1:4321");
    EXPECT_EQ(told_, 1);
}

TEST_F(AdvertisedAddressTest, do_not_change_for_a_stutter) {
    open();
    ASSERT_TRUE(until_told(1));
    for (const char* stutter : {"10.0.0.2", "10.0.0.1", "10.0.0.3", "10.0.0.2", "10.0.0.1"}) {
        script_.answer = *parse_ip(stutter);
        EXPECT_EQ(look(), "10.0.0.1:4321") << "nothing unconfirmed is published";
    }
    script_.answer = fail("down");
    EXPECT_EQ(look(), "10.0.0.1:4321") << "what was known last is as good";
    ASSERT_TRUE(until_asked(3));
    EXPECT_EQ(told_, 1);
}

TEST_F(AdvertisedAddressTest, of_a_node_bound_to_one_address_are_published_as_the_resolver_says) {
    config_.bind = *parse_ip("10.9.9.9");
    open();
    EXPECT_EQ(address_, "10.9.9.9:4321");
    EXPECT_EQ(look(), "10.0.0.1:4321");
    script_.answer = fail("down");
    EXPECT_EQ(look(), "10.0.0.1:4321");
    EXPECT_EQ(told_, 1);
}

TEST_F(AdvertisedAddressTest, are_told_no_more_after_the_end) {
    open();
    advertised_address_->stop();
    loop_.run_for(20ms);
    EXPECT_EQ(told_, 0);
}

TEST_F(AdvertisedAddressTest, need_a_resolver_that_exists_and_is_well_configured) {
    config_.path = "scrimp.json";
    config_.resolver = "no-such";
    auto opened = AdvertisedAddress::open(loop_, config_);
    ASSERT_FALSE(opened);
    EXPECT_TRUE(opened.error().message.starts_with("scrimp.json: resolver: "));
    config_.resolver = "static";
    opened = AdvertisedAddress::open(loop_, config_);
    ASSERT_FALSE(opened);
    EXPECT_TRUE(opened.error().message.starts_with("scrimp.json: resolver-config: "));
}

}  // namespace scrimp::app
