#include "app/cluster/public_members.h"

#include <string>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"
#include "runtime/host/state_layout.h"
#include "service/sites/snapshot.h"

namespace scrimp::app {
namespace {

class PublicMembers : public testing::Test {
  protected:
    PublicMembers() {
        config_.load_balancer = true;
        config_.node_name = "lb1";
        config_.state_dir = scratch_.path().string();
    }
    /// What an older version leaves behind.
    void remember(const char* address) {
        const std::string text = service::render_snapshot(
            {{.member_name = "b1", .endpoint = *parse_ip(address, 9999), .metadata = {}}});
        ASSERT_TRUE(runtime::replace_file(
            runtime::state::members.path(config_.state_dir, config_.node_name), text));
    }
    /// Whether public members are accepted after a start.
    [[nodiscard]] bool start(const std::vector<Network>& allowed = {}) const {
        Config config = config_;
        config.gossip.plaintext_networks = private_networks();
        config.gossip.allowed_networks = allowed;
        decide_public_members(config);
        return config.gossip.plaintext_networks.empty();
    }

    ScratchDirectory scratch_;
    Config config_;
};

TEST_F(PublicMembers, are_refused_by_a_new_balancer_whatever_it_remembers_later) {
    config_.state_dir += "/new";
    EXPECT_FALSE(start());
    remember("203.0.113.9");
    EXPECT_FALSE(start()) << "a neighbour, or from a time with a key";
}

TEST_F(PublicMembers, are_accepted_where_an_older_version_did_so) {
    remember("203.0.113.9");
    EXPECT_TRUE(start());
    remember("10.0.0.9");
    EXPECT_TRUE(start()) << "its backends may be down just now";
    EXPECT_FALSE(start({*parse_network("203.0.113.0/24")})) << "the list says more";
    remember("203.0.113.9");
    EXPECT_FALSE(start()) << "the list was removed again";
}

TEST_F(PublicMembers, are_refused_where_an_older_version_knew_private_ones_only) {
    remember("10.0.0.9");
    EXPECT_FALSE(start());
}

}  // namespace
}  // namespace scrimp::app
