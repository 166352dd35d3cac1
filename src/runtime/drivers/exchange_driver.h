// Sends the messages of a service::Exchange to the cluster and runs its timer. It decides nothing,
// and it reaches the network only through callbacks.
#pragma once

#include <functional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "runtime/loop/timer.h"
#include "service/queries/exchange.h"

namespace scrimp::runtime {

/// Called for the exchange's actions. A message that cannot be sent counts as lost: the exchange
/// retries by itself.
struct ExchangeCallbacks {
    std::function<void(ByteView payload)> broadcast;
    std::function<void(const std::string& member, ByteView payload)> send;
    std::function<void(const service::ListLearned&)> learned;
    std::function<void(const service::ListMissing&)> missing;
};

class ExchangeDriver {
  public:
    /// `exchange` must outlive the driver. Its state may be restored before the first call below,
    /// and may be read at any time. All calls that make it act must go through this driver.
    ExchangeDriver(boost::asio::io_context& loop, service::Exchange& exchange,
                   ExchangeCallbacks callbacks);

    /// Each calls the exchange's function of the same name and carries out the resulting actions.
    void set_own_list(std::string list_text);
    void handle_event(const swim::MemberEvent& event);
    void handle_message(ByteView payload);
    /// Nothing is sent from now on.
    void stop();

  private:
    void run_actions();
    void perform(const service::ExchangeAction& action);

    service::Exchange& exchange_;
    ExchangeCallbacks callbacks_;
    DeadlineTimer timer_;
    bool pumping_ = false;
    bool running_ = true;
};

}  // namespace scrimp::runtime
