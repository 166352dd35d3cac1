#include "runtime/drivers/peer_calls.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>

#include "runtime/loop/kernel_random.h"

namespace scrimp::runtime {

PeerCalls::PeerCalls(boost::asio::io_context& loop, std::string self, Send send)
    : loop_(loop),
      self_(std::move(self)),
      send_(std::move(send)),
      timer_(loop, [this](Instant now) { give_up(now); }) {}

void PeerCalls::send(const std::string& member, service::PeerCall call) {
    if (member != self_) return send_(member, service::encode_call(call));
    boost::asio::post(loop_, [this, call = std::move(call)] { handle_call(call); });
}

void PeerCalls::call(const std::string& member, const std::string& topic, Json body, Done done,
                     Duration longest) {
    // 52 random bits, which JSON holds exactly. 0 asks for no answer.
    const auto number = done ? static_cast<std::int64_t>(kernel_seed() >> 12U) + 1 : 0;
    if (done) {
        open_[number] = {member, now() + longest, std::move(done)};
        timer_.arm(now());
    }
    send(member, {topic, self_, number, false, std::move(body)});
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
