#include "runtime/drivers/peer_calls.h"

#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "runtime/loop/loop_test.h"
#include "service/application/metadata.h"

namespace scrimp::runtime {
namespace {

swim::MemberEvent event_of(swim::Change change, const std::string& name, const Bytes& metadata) {
    swim::MemberEvent event{};
    event.change = change;
    event.member.profile = std::make_shared<swim::Profile>(
        swim::Profile{.name = name, .endpoint = {}, .metadata = metadata});
    return event;
}

Bytes backend_metadata() {
    return service::encode_metadata(service::Role::Backend, {})->bytes;
}

TEST(PeerCalls, sends_only_to_living_members_that_run_this_program) {
    boost::asio::io_context loop;
    std::vector<std::string> receivers;
    PeerCalls calls(loop, "lb", [&](const std::string& to, ByteView) { receivers.push_back(to); });
    calls.handle_event(event_of(swim::Change::Joined, "b1", backend_metadata()));
    calls.handle_event(event_of(swim::Change::Joined, "gone", backend_metadata()));
    calls.handle_event(event_of(swim::Change::Left, "gone", backend_metadata()));
    calls.handle_event(event_of(swim::Change::Joined, "serf", to_bytes("role=web")));
    for (const char* member : {"b1", "gone", "serf", "stranger"}) calls.call(member, "news", {});
    EXPECT_EQ(receivers, std::vector<std::string>{"b1"});
}

TEST(PeerCalls, call_all_ends_once_after_each_answer_or_timeout) {
    boost::asio::io_context loop;
    PeerCalls calls(loop, "lb", [](const std::string&, ByteView) {});
    calls.serve("echo", [](const auto&, const Json& body, const auto& reply) { reply(body); });
    std::vector<std::string> seen;
    const auto each = [&](const std::string& member, const Json* body) {
        seen.push_back(member + (body == nullptr ? " timed out" : " answered"));
    };
    const auto done = [&] { seen.emplace_back("done"); };
    calls.call_all({}, "echo", each, done);
    EXPECT_EQ(std::exchange(seen, {}), std::vector<std::string>{"done"});
    calls.call_all({{"b1", 1}, {"lb", 2}}, "echo", each, done, std::chrono::milliseconds{500});
    loop.poll();
    ASSERT_TRUE(run_until(loop, [&] { return seen.size() >= 3; }));
    EXPECT_EQ(seen, (std::vector<std::string>{"lb answered", "b1 timed out", "done"}));
}

}  // namespace
}  // namespace scrimp::runtime
