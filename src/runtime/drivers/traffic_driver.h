// Brings what the proxy tells of its requests to a proxy::TrafficCounts: lines that it sends to a
// socket of ours, or its answers to a question that is repeated.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/generic/datagram_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "base/result.h"
#include "base/time.h"
#include "proxy/generator/traffic.h"
#include "runtime/drivers/rollout_driver.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

/// Pause between two questions.
inline constexpr Duration traffic_question_pause = std::chrono::seconds{5};

/// The loop must not run on after the driver is destroyed.
class TrafficDriver {
  public:
    /// `traffic` must outlive the driver.
    TrafficDriver(boost::asio::io_context& loop, const proxy::TrafficSource& source,
                  proxy::TrafficCounts& traffic);
    ~TrafficDriver();
    TrafficDriver(const TrafficDriver&) = delete;
    TrafficDriver& operator=(const TrafficDriver&) = delete;

    /// Takes lines at a new socket: a path, or an address with a UDP port. Every user may write
    /// there, since the proxy has one of its own. Lines that come faster than they are read are
    /// lost, and the proxy never waits.
    [[nodiscard]] Result<void> listen(const std::string& where);
    /// Asks the question of the source at the proxy's socket, again and again. An answer that fails
    /// is left out.
    void ask(const std::string& socket_path);
    /// Removes the socket's file and its link, so that the proxy sends no more lines. Those under
    /// way are read.
    void close();

    /// Returns the time since which the proxy has reported every request that began, and no line
    /// was lost. It is `never` unless the lines arrive at a Unix socket.
    [[nodiscard]] Instant complete_since() const { return is_sample_ ? never : complete_since_; }
    /// Whether any line has arrived, which proves that the proxy can reach the socket.
    [[nodiscard]] bool has_lines() const { return has_lines_; }

  private:
    [[nodiscard]] Result<void> open(const boost::asio::generic::datagram_protocol::endpoint& where);
    /// Waits for the next line.
    void wait();
    void read_lines();
    /// Reads what is there, and returns the number of lines.
    std::size_t read_group();
    /// Has the proxy tell of each request, or of a sample.
    void follow_volume(std::size_t lines);
    void check_volume();
    /// Points the link (proxy/generator/traffic.h) to what the proxy is to tell.
    [[nodiscard]] Result<void> set_link() const;
    void ask_again();

    boost::asio::io_context& loop_;
    std::string_view question_;
    std::unique_ptr<proxy::TrafficReader> reader_;
    proxy::TrafficCounts& traffic_;
    int socket_ = -1;
    std::string path_;  ///< Of our socket, or of the proxy's.
    /// Watches the socket while no lines come. A watched socket wakes this process for each line.
    boost::asio::posix::stream_descriptor watch_;
    Duration pause_{};  ///< Between two readings of lines.
    proxy::TrafficVolume volume_;
    bool is_sample_ = false;  ///< What the link says.
    bool has_lines_ = false;
    std::size_t queue_max_ = 0;  ///< If so many lines are waiting, further ones may have been lost.
    Instant complete_since_ = never;
    std::unique_ptr<UnixRequest> asked_;
    DeadlineTimer timer_;
    DeadlineTimer look_;  ///< Armed while the link asks for a sample.
};

}  // namespace scrimp::runtime
