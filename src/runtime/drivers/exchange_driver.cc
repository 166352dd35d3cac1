#include "runtime/drivers/exchange_driver.h"

#include <utility>

#include "base/machine.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

ExchangeDriver::ExchangeDriver(boost::asio::io_context& loop, service::Exchange& exchange,
                               ExchangeCallbacks callbacks)
    : exchange_(exchange), callbacks_(std::move(callbacks)), timer_(loop, [this](Instant when) {
          exchange_.handle_deadline(when);
          run_actions();
      }) {}

void ExchangeDriver::set_own_list(std::string list_text) {
    exchange_.set_own_list(now(), std::move(list_text));
    run_actions();
}

void ExchangeDriver::handle_event(const swim::MemberEvent& event) {
    exchange_.handle_event(now(), event);
    run_actions();
}

void ExchangeDriver::handle_message(ByteView payload) {
    exchange_.handle_message(now(), payload);
    run_actions();
}

void ExchangeDriver::stop() {
    running_ = false;
    timer_.arm(never);
}

void ExchangeDriver::run_actions() {
    if (pumping_ || !running_) return;  // A callback called back: the loop below goes on.
    pumping_ = true;
    while (const std::optional<service::ExchangeAction> action = exchange_.poll_action()) {
        perform(*action);
    }
    pumping_ = false;
    timer_.arm(exchange_.next_deadline());
}

void ExchangeDriver::perform(const service::ExchangeAction& action) {
    std::visit(
        Overloaded{[this](const service::BroadcastMessage& message) {
                       callbacks_.broadcast(message.payload);
                   },
                   [this](const service::SendMessage& message) {
                       callbacks_.send(message.member, message.payload);
                   },
                   [this](const service::ListLearned& learned) { callbacks_.learned(learned); },
                   [this](const service::ListMissing& missing) { callbacks_.missing(missing); }},
        action);
}

}  // namespace scrimp::runtime
