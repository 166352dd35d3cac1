#include "app/cluster/log_text.h"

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

TEST(GossipWords, tell_of_another_key) {
    EXPECT_EQ(unreadable_text(packets(Reason::Undecryptable, 12), with_keys()),
              "packets from 10.0.0.5:7946 use a different gossip key or label (our keys: cc8cd41c "
              "(encrypts), "
              "9f9f5111): copy this node's keyring file to that machine, and compare "
              "gossip-config.label (12 "
              "times)");
    EXPECT_EQ(unreadable_text({*parse_ip("10.0.0.5"), Reason::Undecryptable, 1}, {}),
              "connections from 10.0.0.5 seem to be encrypted, and this node has no key: set "
              "gossip-config.keyring-file to the file that node has");
}

TEST(GossipWords, tell_of_plaintext_and_of_labels) {
    EXPECT_EQ(
        unreadable_text(packets(Reason::NotEncrypted), with_keys()),
        "packets from 10.0.0.5:7946 are not encrypted, and verify-incoming refuses them: that node "
        "lacks the keyring-file, or has verify-outgoing set to false");
    EXPECT_EQ(unreadable_text(packets(Reason::LabelMismatch), {}),
              "packets from 10.0.0.5:7946 carry a label, and we have none: another cluster, or one "
              "of us needs another gossip-config.label");
    wire::Envelope labelled;
    labelled.label = "prod";
    EXPECT_EQ(
        unreadable_text(packets(Reason::LabelMismatch), labelled),
        "packets from 10.0.0.5:7946 do not carry our label 'prod': another cluster, or one of "
        "us needs another gossip-config.label");
}

swim::Member b7() {
    auto profile = std::make_shared<swim::Profile>();
    profile->name = "b7";
    profile->endpoint = *parse_endpoint("10.0.0.7:9999");
    return {profile};
}

TEST(GossipWords, tell_of_blocked_packets) {
    EXPECT_EQ(blocked_text({b7()}),
              "UDP seems to be blocked between us and b7 at 10.0.0.7:9999: it answers by TCP and "
              "never by UDP; gossip needs both, in both directions, on port 9999 there and on ours "
              "here");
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
