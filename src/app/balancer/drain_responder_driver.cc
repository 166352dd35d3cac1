#include "app/balancer/drain_responder_driver.h"

#include <utility>

#include "runtime/loop/timer.h"

namespace scrimp::app {

DrainResponderDriver::DrainResponderDriver(boost::asio::io_context& loop,
                                           const std::string& node_name,
                                           const service::Registry& registry, Served served,
                                           Send send)
    : registry_(registry),
      served_(std::move(served)),
      send_(std::move(send)),
      responder_(runtime::now(), node_name),
      timer_(loop, [this](Instant now) {
          responder_.handle_deadline(now);
          check_served_table();
      }) {}

void DrainResponderDriver::handle_question(const service::ServingQuestion& question) {
    responder_.handle_question(runtime::now(), question);
    check_served_table();
}

void DrainResponderDriver::check_served_table() {
    const Instant now = runtime::now();
    // A member returns to rotation only with a new table. While a table is due, revision_with() is
    // empty, which says nothing about the member.
    if (std::exchange(looked_at_, registry_.table().revision) != registry_.table().revision) {
        for (const auto& [member, digest] : responder_.placed()) {
            if (registry_.revision_with(member, digest)) continue;
            responder_.handle_displaced(now, member);
        }
    }
    responder_.handle_served(now, served_());
    for (const auto& [member, digest] : responder_.unplaced()) {
        const auto revision = registry_.revision_with(member, digest);
        if (revision) responder_.handle_placed(now, member, digest, *revision);
    }
    while (const auto action = responder_.poll_action()) {
        send_(action->member, action->payload);
    }
    timer_.arm(responder_.next_deadline());
}

}  // namespace scrimp::app
