#include "runtime/drivers/peer_calls.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>

#include "runtime/loop/kernel_random.h"
#include "service/sites/snapshot.h"

namespace scrimp::runtime {

std::int64_t random_call_number() {
    return static_cast<std::int64_t>(kernel_seed() >> 12U) + 1;
}

PeerCalls::PeerCalls(boost::asio::io_context& loop, std::string self, Send send)
    : loop_(loop),
      self_(std::move(self)),
      send_(std::move(send)),
      timer_(loop, [this](Instant now) { give_up(now); }) {}

void PeerCalls::send(const std::string& member, service::PeerCall call) {
    if (member == self_) {
        boost::asio::post(loop_, [this, call = std::move(call)] { handle_call(call); });
    } else if (members_.contains(member)) {
        send_(member, service::encode_call(call));
    }
}

void PeerCalls::call(const std::string& member, const std::string& topic, Json body, Done done,
                     Duration longest) {
    const std::int64_t number = done ? random_call_number() : 0;  // 0 asks for no answer.
    if (done) {
        open_[number] = {member, now() + longest, std::move(done)};
        timer_.arm(now());
    }
    send(member, {topic, self_, number, false, std::move(body)});
}

void PeerCalls::call_all(const std::map<std::string, Json>& bodies, const std::string& topic,
                         const Each& each, const std::function<void()>& done, Duration longest) {
    if (bodies.empty()) return done();
    const auto open = std::make_shared<std::size_t>(bodies.size());
    for (const auto& [member, body] : bodies) {
        const auto take = [name = member, each, done, open](const Json* answer) {
            each(name, answer);
            if (--*open == 0) done();
        };
        call(member, topic, body, take, longest);
    }
}

void PeerCalls::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    members_.erase(profile.name);
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed) return;
    if (service::role_of(profile.metadata) != service::Role::Unknown) members_.insert(profile.name);
}

void PeerCalls::handle_call(const service::PeerCall& call) {
    if (call.is_answer) {
        const auto open = open_.find(call.number);
        if (open == open_.end() || open->second.member != call.from) return;
        return open_.extract(open).mapped().done(&call.body);
    }
    const auto handler = handlers_.find(call.topic);
    if (handler == handlers_.end()) return;
    handler->second(call.from, call.body,
                    [this, to = call.from, topic = call.topic, number = call.number](Json body) {
                        if (number != 0) send(to, {topic, self_, number, true, std::move(body)});
                    });
}

void PeerCalls::give_up(Instant now) {
    std::vector<Done> late;
    Instant next = never;
    std::erase_if(open_, [&](const auto& each) {
        const Open& open = each.second;
        open.until <= now ? late.push_back(open.done) : void(next = std::min(next, open.until));
        return open.until <= now;
    });
    timer_.arm(next);
    for (const Done& done : late) done(nullptr);
}

}  // namespace scrimp::runtime
