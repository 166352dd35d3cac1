// Runs the service::RequestQueue, and tells it which requests and which workers have ended.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/datagram_protocol.hpp>

#include "base/result.h"
#include "runtime/loop/timer.h"
#include "service/upstreams/request_queue.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class SlotDriver {
  public:
    /// `ended` also receives the value for proxy::epoch_header.
    using Ended = std::function<void(const service::SlotDecision&, const std::string& epoch)>;
    /// Counts the proxy's connections to the backends of a SlotRequest::site.
    using Count = std::function<std::size_t(const std::string& site)>;

    SlotDriver(boost::asio::io_context& loop, Ended ended, Count count);
    /// Removes the socket's file.
    ~SlotDriver();
    SlotDriver(const SlotDriver&) = delete;
    SlotDriver& operator=(const SlotDriver&) = delete;

    /// Receives the proxy's reports at a new socket. Without it, no request waits.
    [[nodiscard]] Result<void> listen(const std::string& path);
    /// See RequestQueue::handle_request().
    void handle_request(service::HoldId id, service::SlotRequest request, std::size_t waiting_max);
    /// See RequestQueue::shorten_longest_queue().
    void shorten_longest_queue(std::size_t spared);
    [[nodiscard]] std::size_t waiting() const { return queue_.waiting(); }

  private:
    void receive();
    void find_exited_workers();
    void run_actions();

    Ended ended_;
    service::RequestQueue queue_;
    std::uint64_t epoch_;
    /// True if the worker's next report will be lost, because the worker is still connected to the
    /// socket of an earlier node.
    std::map<std::uint32_t, bool> workers_;
    boost::asio::local::datagram_protocol::socket socket_;
    std::string path_;
    std::array<char, 256> line_{};
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
