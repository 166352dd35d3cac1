#include "app/cluster/log_text.h"

#include <algorithm>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

using wire::Reason;

wire::Envelope with_keys() {
    wire::Envelope envelope;
    EXPECT_TRUE(envelope.keys.add(Bytes(16, std::byte{1})));
    EXPECT_TRUE(envelope.keys.add(to_bytes("0123456789abcdef")));
    return envelope;
}

swim::PeerUnreadable packets(Reason reason, std::uint64_t times = 1) {
    return {*parse_endpoint("10.0.0.5:7946"), reason, times};
}

/// Whether the problem has the right code, and its text contains each of `parts`.
testing::AssertionResult is_unreadable_with(const Problem& problem,
                                            std::initializer_list<std::string_view> parts) {
    const auto has = [&problem](std::string_view part) {
        return problem.text().find(part) != std::string::npos;
    };
    const bool is_right = problem.code() == "gossip-unreadable" && std::ranges::all_of(parts, has);
    return testing::AssertionResult(is_right) << problem.code() << ": " << problem.text();
}

TEST(GossipWords, tell_of_another_key) {
    const swim::PeerUnreadable other_key = packets(Reason::Undecryptable, 12);
    EXPECT_TRUE(is_unreadable_with(unreadable_problem(other_key, with_keys()),
                                   {"10.0.0.5:7946", "keyring file", "gossip-config.label"}));
    EXPECT_TRUE(unreadable_text(other_key, with_keys())
                    .ends_with("cc8cd41c (encrypts), 9f9f5111 (12 times)"));
    EXPECT_TRUE(is_unreadable_with(
        unreadable_problem({*parse_ip("10.0.0.5"), Reason::Undecryptable, 1}, {}),
        {"Connections from 10.0.0.5 ", "no key", "gossip-config.keyring-file"}));
}

TEST(GossipWords, tell_of_plaintext_and_of_labels) {
    EXPECT_TRUE(is_unreadable_with(unreadable_problem(packets(Reason::NotEncrypted), with_keys()),
                                   {"10.0.0.5:7946", "verify-incoming", "verify-outgoing"}));
    EXPECT_TRUE(is_unreadable_with(unreadable_problem(packets(Reason::LabelMismatch), {}),
                                   {"this node has none", "gossip-config.label"}));
    wire::Envelope labelled;
    labelled.label = "prod";
    EXPECT_TRUE(is_unreadable_with(unreadable_problem(packets(Reason::LabelMismatch), labelled),
                                   {"'prod'", "gossip-config.label"}));
}

swim::Member b7() {
    auto profile = std::make_shared<swim::Profile>();
    profile->name = "b7";
    profile->endpoint = *parse_endpoint("10.0.0.7:9999");
    return {profile};
}

TEST(GossipWords, tell_of_blocked_packets) {
    EXPECT_EQ(blocked_text({b7()}),
              "UDP seems to be blocked between us and b7 at 10.0.0.7:9999: it responds over TCP "
              "but never over UDP; gossip needs both, in both directions, on port 9999 of that "
              "node and on this node's gossip port");
}

TEST(GossipWords, of_a_conflict_have_both_addresses) {
    const swim::NameConflict conflict{b7(), *parse_endpoint("10.0.0.8:9999")};
    for (const std::string own_name : {"b1", "b7"}) {
        const Problem problem = conflict_problem(conflict, own_name);
        EXPECT_EQ(problem.code(), "name-conflict");
        EXPECT_EQ(problem.subject, "b7");
        EXPECT_NE(problem.cause.find("10.0.0.7:9999"), std::string::npos);
        EXPECT_NE(problem.cause.find("10.0.0.8:9999"), std::string::npos);
        EXPECT_EQ(problem.cause.starts_with("This node"), own_name == "b7");
    }
}

}  // namespace
}  // namespace scrimp::app
