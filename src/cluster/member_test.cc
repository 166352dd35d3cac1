#include "cluster/member.h"

#include <gtest/gtest.h>

#include <csignal>
#include <optional>
#include <thread>

#include <boost/asio/io_context.hpp>

#include "runtime/loop/loop_test.h"

namespace scrimp::cluster {
namespace {

using runtime::run_until;

Options local(const std::string& name) {
    return {.name = name, .port = 0, .bind = "127.0.0.1", .profile = Profile::Local};
}

/// A member on the test's loop, with what it heard.
struct Heard {
    Heard(boost::asio::io_context& loop, const Options& options)
        : member(Member::open(loop, options).value()) {
        member->on_event([this](const Event& event) {
            events += event.text() + " " + event.member.metadata + "\n";
        });
        member->on_message([this](std::string_view text) { messages += std::string(text) + "\n"; });
        member->on_warning([this](const std::string& text) { warnings += text + "\n"; });
    }
    [[nodiscard]] std::string address() const { return member->self().address; }
    [[nodiscard]] bool heard(const std::string& event) const {
        return events.find(event) != std::string::npos;
    }

    std::string events;
    std::string messages;
    std::string warnings;
    std::optional<Member> member;
};

struct ClusterMember : testing::Test {
    static Options joining(const std::string& name, const Heard& seed) {
        Options options = local(name);
        options.seeds = {seed.address()};
        return options;
    }

    boost::asio::io_context loop;
};

TEST_F(ClusterMember, finds_the_others_and_shares_metadata_and_messages) {
    Heard a(loop, local("a"));
    Options options = joining("b", a);
    options.metadata = "blue";
    Heard b(loop, options);
    ASSERT_TRUE(run_until(loop, [&] { return a.heard("joined b") && b.heard("joined a"); }));
    EXPECT_TRUE(a.heard("joined b " + b.address() + " blue")) << a.events;
    EXPECT_EQ(a.member->members().size(), 2U);

    EXPECT_TRUE(b.member->set_metadata("green"));
    EXPECT_TRUE(a.member->send("b", "by stream"));
    EXPECT_TRUE(a.member->send_best_effort("b", "by packet"));
    EXPECT_TRUE(a.member->broadcast("to all"));
    EXPECT_FALSE(a.member->send("nobody", ""));
    EXPECT_TRUE(run_until(loop,
                          [&] {
                              return a.heard("updated b " + b.address() + " green") &&
                                     b.messages.find("by stream") != std::string::npos &&
                                     b.messages.find("by packet") != std::string::npos &&
                                     b.messages.find("to all") != std::string::npos;
                          }))
        << a.events << b.messages;

    bool left = false;
    b.member->leave([&] { left = true; });
    EXPECT_TRUE(run_until(loop, [&] { return left && a.heard("left b"); })) << a.events;
}

TEST_F(ClusterMember, may_go_while_the_loop_runs_on) {
    Heard a(loop, local("a"));
    Heard b(loop, joining("b", a));
    ASSERT_TRUE(run_until(loop, [&] { return a.heard("joined b"); }));
    b.member.reset();
    EXPECT_TRUE(run_until(loop, [&] { return a.heard("failed b"); })) << a.events;
}

TEST_F(ClusterMember, asks_a_seed_until_it_is_there) {
    Heard late(loop, local("late"));
    const std::string seed = late.address();
    late.member.reset();
    Options options = local("early");
    options.seeds = {seed};
    Heard early(loop, options);
    ASSERT_TRUE(run_until(loop, [&] { return !early.warnings.empty(); }));
    EXPECT_NE(early.warnings.find("no seed answers"), std::string::npos) << early.warnings;
    options = local("late");
    options.port = static_cast<std::uint16_t>(std::stoi(seed.substr(seed.rfind(':') + 1)));
    Heard again(loop, options);
    EXPECT_TRUE(run_until(loop, [&] { return early.heard("joined late"); })) << early.warnings;
}

TEST_F(ClusterMember, says_that_another_has_no_key) {
    Options options = local("sealed");
    options.keys = {"AAAAAAAAAAAAAAAAAAAAAA=="};
    Heard sealed(loop, options);
    Heard plain(loop, joining("plain", sealed));
    EXPECT_TRUE(run_until(loop,
                          [&] {
                              return !plain.warnings.empty() &&
                                     sealed.warnings.find("is not encrypted") != std::string::npos;
                          }))
        << sealed.warnings << plain.warnings;
    EXPECT_EQ(sealed.member->members().size(), 1U);
}

TEST_F(ClusterMember, refuses_wrong_options_in_a_sentence) {
    const auto refusal = [&](const Options& options) {
        const auto member = Member::open(loop, options);
        return member ? "" : member.error().message;
    };
    EXPECT_EQ(refusal({.seeds = {"a b"}, .port = 0}).rfind("seed 'a b': ", 0), 0U);
    EXPECT_EQ(refusal({.metadata = std::string(513, 'x'), .port = 0}),
              "metadata of 513 bytes exceeds 512");
    EXPECT_EQ(refusal({.port = 0, .bind = "localhost"}), "bind: 'localhost' is not an IP address");
    EXPECT_EQ(refusal({.port = 0, .advertise = "::"}),
              "advertise: other members cannot connect to ::");
    Options taken = local("b");
    Heard a(loop, local("a"));
    taken.port =
        static_cast<std::uint16_t>(std::stoi(a.address().substr(a.address().rfind(':') + 1)));
    EXPECT_NE(refusal(taken).find("cannot listen"), std::string::npos);
}

TEST(ClusterMemberAlone, runs_until_another_thread_stops_it) {
    Member member = Member::open(local("alone")).value();
    bool worked = false;
    std::thread other([&] {
        member.post([&] { worked = true; });
        member.stop();
    });
    member.run();
    other.join();
    EXPECT_TRUE(worked);
}

TEST(ClusterMemberAlone, leaves_on_a_signal) {
    Member member = Member::open(local("alone")).value();
    member.post([] { std::raise(SIGTERM); });
    member.run();
    EXPECT_FALSE(member.broadcast("too late"));
}

}  // namespace
}  // namespace scrimp::cluster
