// Guards survive an upgrade from the version before there were closed places. `recorded` is what a
// balancer of that version remembered of three backends, written by its own code:
//
//   b1  shop at shop.example/, admin at shop.example/admin with "allow": 10.0.0.0/8
//   b2  vault at vault.example with "allow": 10.1.0.0/16, in maintenance; other, which waits for
//       shop.example
//   b3  all at *.example
#include <gtest/gtest.h>

#include <memory>

#include "service/application/access_control.h"
#include "service/routing/closed_places_test.h"
#include "service/routing/registry.h"
#include "service/sites/snapshot.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using swim::Change;

constexpr std::string_view recorded =
    R"({"members":[{"address":"10.0.0.1","metadata":"1f8b08000000000002ff9d8e4b0ac3300c44efa275)"
    R"(9a0fcd22e42ac50bd536c4d4b644226843c8ddabb8b4d0658b567a33d2cc06b2b28711ae686f3e3ba8009963)"
    R"(b02881f202e365838ce970a04b21ab1ec3223e9f986651daf7e7ef9bb73074ca7926214b51f7498495384a18)"
    R"(ca635826e2da3f3071f460d48c3215a1794529c218e97ea0aeadcb340398bdfa743a5efc50a9fdbf92c69afd)"
    R"(09e625b0a12e010000","name":"b1","port":9999,"role":"backend"},{"address":"10.0.0.2","met)"
    R"(adata":"1f8b08000000000002ff9590d10ac2300c457f45f23ceba64364bf227b885da0c5ae296b748eb17f)"
    R"(b71d88fa243ee6dee49e70679029103470417d25df41011882b31ac5b28fd09c67f0d8e70d164343f29d8d42)"
    R"(7e1b7890a4d6f5e1fbe6659cb21e0616d6ecd26c4442523aeed1aec1100d07450fec83236897b680d18a31e4)"
    R"(ba4fec1d6f4efec0ee7f61d7c03737a538c76376aa5255aa54e5ae3a663d0a4afe205f26347a4d2969208cec)"
    R"(7363d3c6606a6c6997270fb3ed1746010000","name":"b2","port":9999,"role":"backend","waiting")"
    R"(:["other","vault"]},{"address":"10.0.0.3","metadata":"1f8b08000000000002ff558c310ec2400c)"
    R"(04ffb225021aae88f21594c2b958ca09dfd94a5c80a2fc3d0e1205e5ceecee06ff18a3c748f9c56dc2156426)"
    R"(2593176d2bfae78646f56c90485829ab73bb992e1e2ca5c7ffe227ba14dc1675cd2a9167770b3269a5f2bdc5)"
    R"(e5ce6faa268c611ff603cd063f0688000000","name":"b3","port":9999,"role":"backend"}],"versio)"
    R"(n":1})";

class Upgrade : public testing::Test {
  protected:
    void SetUp() override {
        RoutingMemory routing;
        const auto members = parse_snapshot(recorded, &routing);
        ASSERT_TRUE(members) << members.error().message;
        ASSERT_EQ(members->size(), 3U);
        EXPECT_TRUE(routing.closed.empty());
        members_ = *members;
        registry_.handle_clock(now_, 1'790'000'000);
        registry_.restore(now_, members_);
    }
    void hear(Change change, std::size_t at) {
        auto profile = std::make_shared<swim::Profile>();
        profile->name = members_[at].member_name;
        profile->endpoint = members_[at].endpoint;
        profile->metadata = members_[at].metadata;
        swim::Member member;
        member.profile = std::move(profile);
        now_ += 1s;
        registry_.handle_event(now_, {.change = change, .member = member});
        registry_.handle_deadline(now_);
    }
    /// Empty: 503.
    std::string who(const std::string& host, const std::string& path = "/") const {
        const Application* const found = answering(registry_.table(), host, path);
        if (found == nullptr) return "";
        return found->name.text() + (has_guard(*found->options) ? ", guarded" : "");
    }

    std::vector<SnapshotMember> members_;
    Registry registry_;
    Instant now_ = Instant{} + 1h;
};

TEST_F(Upgrade, announces_to_balancers_of_that_version_what_they_know) {
    for (const SnapshotMember& member : members_) {
        const auto told = decode_metadata(member.metadata);
        ASSERT_TRUE(told);
        const auto now =
            encode_metadata(Role::Backend, told->applications, {.conditions = told->conditions});
        ASSERT_TRUE(now);
        // Guarded applications have moved to the list that balancers of the original do not read.
        if (std::ranges::none_of(told->applications, [](const Application& each) {
                return has_guard(*each.options);
            })) {
            EXPECT_EQ(now->bytes, member.metadata) << member.member_name;
        }
        EXPECT_EQ(decode_metadata(now->bytes)->applications, told->applications)
            << member.member_name;
    }
}

TEST_F(Upgrade, keeps_each_place_with_its_guard) {
    const auto expect_all = [&](const char* when) {
        EXPECT_EQ(who("shop.example"), "shop") << when;
        EXPECT_EQ(who("shop.example", "/admin/x"), "admin, guarded") << when;
        EXPECT_EQ(who("vault.example"), "") << when;
        EXPECT_EQ(who("blog.example"), "all") << when;
    };
    expect_all("before the cluster has spoken");
    for (std::size_t i = 0; i < members_.size(); ++i) hear(Change::Joined, i);
    expect_all("once all are back");
}

TEST_F(Upgrade, closes_the_places_of_backends_that_went_meanwhile) {
    hear(Change::Joined, 2);
    hear(Change::Failed, 0);
    hear(Change::Left, 1);
    EXPECT_EQ(who("shop.example", "/admin/x"), "");
    EXPECT_EQ(who("vault.example"), "");
    EXPECT_EQ(who("blog.example"), "all");
}

}  // namespace
}  // namespace scrimp::service
