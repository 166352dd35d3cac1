// Sends ICMP echo requests through the tunnel, and takes the replies (RFC 792).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/icmp.hpp>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"

namespace scrimp::app {

/// The loop must not run on after the socket is destroyed.
class EchoSocket {
  public:
    /// The headers of IPv4 and ICMP alone.
    static constexpr std::size_t packet_bytes_min = 28;

    using Answered = std::function<void(const Endpoint& from, std::size_t packet_bytes)>;

    EchoSocket(boost::asio::io_context& loop, Answered answered);

    /// `own`: this machine's address in the tunnel. Needs CAP_NET_RAW.
    [[nodiscard]] Result<void> open(const Endpoint& own);
    /// A request that cannot be sent is lost.
    void send(const Endpoint& to, std::size_t packet_bytes);

  private:
    void receive();

    boost::asio::ip::icmp::socket socket_;
    boost::asio::ip::icmp::endpoint from_;
    Answered answered_;
    std::uint16_t identifier_;  ///< Tells our replies from those for `ping`.
    Bytes buffer_;
};

}  // namespace scrimp::app
