#include "service/sites/snapshot.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "service/queries/list_fixture_test.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

SnapshotMember member(const std::string& name, std::string_view address, Bytes metadata) {
    return {
        .member_name = name, .endpoint = *parse_ip(address, 9999), .metadata = std::move(metadata)};
}

bool same(const SnapshotMember& a, const SnapshotMember& b) {
    return a.member_name == b.member_name && a.endpoint == b.endpoint && a.metadata == b.metadata;
}

const Bytes balancer = encode_metadata(Role::LoadBalancer, {})->bytes;
const Bytes backend =
    encode_metadata(Role::Backend, {{.name = *Name::parse("shop"),
                                     .listen_port = 443,
                                     .application_port = 8080,
                                     .protocol = Protocol::Http,
                                     .domains = {*Domain::parse("shop.example")}}})
        ->bytes;

TEST(Snapshot, comes_back_whole_with_balancers_first) {
    const std::vector<SnapshotMember> members = {
        member("b2", "fd00::7", backend), member("stranger", "10.0.0.3", {}),
        member("b1", "10.0.0.2", backend), member("lb", "10.0.0.1", balancer)};
    const auto back = parse_snapshot(render_snapshot(members));
    ASSERT_TRUE(back) << back.error().message;
    ASSERT_EQ(back->size(), 4u);
    EXPECT_TRUE(same((*back)[0], members[3]));
    EXPECT_TRUE(same((*back)[1], members[2]));
    EXPECT_TRUE(same((*back)[2], members[0]));
    EXPECT_TRUE(same((*back)[3], members[1]));
}

TEST(Snapshot, finds_the_role_of_alternating_and_malformed_metadata) {
    const Bytes backend = encode_metadata(Role::Backend, {}).value().bytes;
    const Bytes balancer = encode_metadata(Role::LoadBalancer, {}).value().bytes;
    for (int round = 0; round < 2; ++round) {
        EXPECT_EQ(role_of(backend), Role::Backend);
        EXPECT_EQ(role_of(ByteView(backend).first(5)), Role::Unknown);
        EXPECT_EQ(role_of(balancer), Role::LoadBalancer);
        EXPECT_EQ(decode_metadata(backend).value().role, Role::Backend);
        EXPECT_FALSE(decode_metadata(ByteView(backend).first(5)));
    }
}

TEST(Snapshot, is_a_text_that_a_person_can_read) {
    EXPECT_EQ(render_snapshot({member("lb", "10.0.0.1", {})}),
              "{\"members\":[{\"address\":\"10.0.0.1\",\"metadata\":\"\",\"name\":\"lb\","
              "\"port\":9999,\"role\":\"unknown\"}],\"version\":1}\n");
    EXPECT_NE(render_snapshot({member("b", "10.0.0.1", backend)}).find("\"role\":\"backend\""),
              std::string::npos);
}

TEST(Snapshot, restores_a_registry) {
    Registry registry;
    registry.restore(Instant{},
                     *parse_snapshot(render_snapshot(
                         {member("lb", "10.0.0.1", balancer), member("b1", "10.0.0.2", backend)})));
    ASSERT_EQ(registry.table().routes.size(), 1u);
    EXPECT_EQ(registry.table().routes[0].upstreams[0].endpoint.text(), "10.0.0.2:8080");
}

TEST(Snapshot, has_who_held_a_domain_hold_it_after_a_restart) {
    const auto serves = [](std::string_view name) {
        Application shop{.name = *Name::parse(name),
                         .listen_port = 443,
                         .application_port = 8080,
                         .protocol = Protocol::Http,
                         .domains = {*Domain::parse("shop.example")}};
        return encode_metadata(Role::Backend, {std::move(shop)})->bytes;
    };
    std::vector<SnapshotMember> members = {member("b9", "10.0.0.9", serves("shop")),
                                           member("b1", "10.0.0.1", serves("market"))};
    members[1].waiting = {"market"};  // The lesser, which wins a tie that nobody has held.
    Registry registry;
    registry.restore(Instant{}, *parse_snapshot(render_snapshot(members)));
    ASSERT_EQ(registry.table().routes.size(), 1u);
    EXPECT_EQ(registry.table().routes[0].upstreams[0].endpoint.text(), "10.0.0.9:8080");
    members[1].waiting.clear();
    note_waiting(registry.facts(), registry.table(), members);
    EXPECT_EQ(members[0].waiting, std::vector<std::string>{});
    EXPECT_EQ(members[1].waiting, std::vector<std::string>{"market"});
}

TEST(Snapshot, holds_each_list_once_and_gives_it_to_all_who_announce_it) {
    const LongList list("pool");
    const auto text = std::make_shared<const std::string>(list.text);
    std::vector<SnapshotMember> members = {member("b1", "10.0.0.1", list.metadata),
                                           member("b2", "10.0.0.2", list.metadata),
                                           member("b3", "10.0.0.3", backend)};
    for (SnapshotMember& each : members) each.list_text = text;
    const std::string memory = render_snapshot(members);
    EXPECT_LE(memory.size(), 2 * list.text.size());
    const auto back = parse_snapshot(memory);
    ASSERT_TRUE(back);
    ASSERT_EQ(back->size(), 3u);
    EXPECT_EQ(*(*back)[0].list_text, list.text);
    EXPECT_EQ((*back)[0].list_text, (*back)[1].list_text);
    EXPECT_EQ((*back)[2].list_text, nullptr);
    EXPECT_EQ(lists_of(*back).size(), 1u);

    Registry registry;
    registry.restore(Instant{}, *back);
    EXPECT_EQ(registry.table().routes.size(), 101u);
}

TEST(Snapshot, believes_no_list_that_is_not_what_the_metadata_says) {
    const LongList list("b");
    std::string changed = list.text;
    changed[changed.find("443")] = '5';
    SnapshotMember one = member("b1", "10.0.0.1", list.metadata);
    one.list_text = std::make_shared<const std::string>(changed);
    const auto back = parse_snapshot(render_snapshot({one}));
    ASSERT_TRUE(back);
    ASSERT_EQ(back->size(), 1u);
    EXPECT_EQ((*back)[0].list_text, nullptr);
    for (const char* lists : {"7", "[7,null,[],\"\"]", "{}"}) {
        EXPECT_TRUE(
            parse_snapshot(std::string(R"({"version":1,"members":[],"lists":)") + lists + "}"));
    }
}

TEST(Snapshot, leaves_out_lists_that_are_too_long_together_or_not_plain) {
    std::vector<SnapshotMember> many;
    for (int i = 0; i < 4; ++i) {
        // Four lists of 1.5 MB, of which two fit; quotes take two bytes each.
        const std::string text =
            "[" + std::string(1'500'000 + static_cast<std::size_t>(i), '"') + "]";
        SnapshotMember one = member(
            "b" + std::to_string(i), "10.0.0.1",
            pack(R"({"type":"backend","count":9,"digest":")" + digest_of(text).text() + "\"}"));
        one.list_text = std::make_shared<const std::string>(text);
        many.push_back(one);
    }
    const std::string control("[\0\xff]", 4);
    SnapshotMember odd = member(
        "a", "10.0.0.1",
        pack(R"({"type":"backend","count":9,"digest":")" + digest_of(control).text() + "\"}"));
    odd.list_text = std::make_shared<const std::string>(control);
    many.push_back(odd);
    const std::string memory = render_snapshot(many);
    EXPECT_LE(memory.size(), memory_bytes_max);
    const auto back = parse_snapshot(memory);
    ASSERT_TRUE(back);
    EXPECT_EQ(back->size(), 5u);
    EXPECT_EQ(lists_of(*back).size(), 2u);
    EXPECT_EQ(back->front().list_text, nullptr);
}

TEST(Snapshot, forgets_members_it_could_not_write_down_plainly) {
    SnapshotMember no_port = member("b1", "10.0.0.1", backend);
    no_port.endpoint.port = 0;
    EXPECT_TRUE(parse_snapshot(render_snapshot({member("b\n", "10.0.0.1", backend),
                                                member("\xff", "10.0.0.1", backend),
                                                member("", "10.0.0.1", backend),
                                                member(std::string(256, 'x'), "10.0.0.1", backend),
                                                member("big", "10.0.0.1", Bytes(513)), no_port}))
                    ->empty());
}

TEST(Snapshot, is_bounded_both_ways) {
    std::vector<SnapshotMember> many;
    many.reserve(remembered_max + 11);
    for (std::size_t i = 0; i < remembered_max + 10; ++i) {
        many.push_back(member("b" + std::to_string(i), "10.0.0.1", Bytes(512)));
    }
    many.push_back(member("lb", "10.0.0.1", balancer));
    const std::string text = render_snapshot(many);
    EXPECT_LE(text.size(), memory_bytes_max);
    const auto back = parse_snapshot(text);
    ASSERT_TRUE(back);
    EXPECT_EQ(back->size(), remembered_max);
    EXPECT_EQ(back->front().member_name, "lb");
    EXPECT_FALSE(parse_snapshot(std::string(memory_bytes_max + 1, ' ')));
}

TEST(Snapshot, leaves_out_a_member_at_fault_and_refuses_what_is_no_memory) {
    const auto back = parse_snapshot(
        R"({"version":1,"members":[7,{},{"name":"a"},
            {"name":"b","address":"10.0.0.256","port":1,"metadata":""},
            {"name":"c","address":"0.0.0.0","port":1,"metadata":""},
            {"name":"d","address":"10.0.0.1","port":0,"metadata":""},
            {"name":"e","address":"10.0.0.1","port":1,"metadata":"0"},
            {"name":"f","address":"10.0.0.1","port":1,"metadata":"00","later":true}]})");
    ASSERT_TRUE(back);
    ASSERT_EQ(back->size(), 1u);
    EXPECT_EQ((*back)[0].member_name, "f");
    for (const char* text : {"", "{}", "[]", R"({"version":2,"members":[]})", R"({"version":1})",
                             R"({"version":1,"members":{}})", R"({"version":1,"members":[)"}) {
        EXPECT_FALSE(parse_snapshot(text)) << text;
    }
}

TEST(Snapshot, keeps_its_stamp) {
    SnapshotStamp stamp;
    ASSERT_TRUE(
        parse_snapshot(stamped(render_snapshot({}), {1'790'000'100, "abc"}), nullptr, &stamp));
    EXPECT_EQ(stamp.at, 1'790'000'100);
    EXPECT_EQ(stamp.cluster, "abc");
}

}  // namespace
}  // namespace scrimp::service
