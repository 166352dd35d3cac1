// One request and one answer on a connection of its own, by TCP or a Unix socket. The request says
// where it ends, and the answer ends with the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <variant>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

/// An address, or the path of a Unix socket.
using RequestPlace = std::variant<Endpoint, std::string>;

/// The time of a whole exchange, on both sides.
inline constexpr Duration single_request_longest = std::chrono::seconds{5};

/// Calls `done` once, from the loop. The error is a few words, and means that there was no
/// connection. An answer may be incomplete.
void send_request(boost::asio::io_context& loop, const RequestPlace& to, Bytes request,
                  std::size_t answer_bytes_max, std::function<void(Result<Bytes>)> done);
/// The same, and blocks.
[[nodiscard]] Result<Bytes> await_answer(const RequestPlace& to, Bytes request,
                                         std::size_t answer_bytes_max);

class RequestServer {
  public:
    /// A further one closes the oldest, so clients that send nothing keep nobody out for long.
    static constexpr std::size_t connections_max = 64;

    struct Protocol {
        std::size_t request_bytes_max = 0;
        std::function<bool(ByteView)> is_whole{};
        /// `from` is unspecified on a Unix socket.
        std::function<Bytes(const Endpoint& from, ByteView request)> answer{};
    };

    explicit RequestServer(boost::asio::io_context& loop);

    /// An unspecified address stands for all of both families. A file at a path is replaced.
    /// After a failure, it can be called again.
    [[nodiscard]] Result<void> listen(const RequestPlace& at);
    /// Call once. Clients wait until then, and are served once listen() has succeeded.
    void serve(Protocol protocol);

  private:
    struct Connection;

    void accept();
    void read(const std::shared_ptr<Connection>& connection);

    boost::asio::basic_socket_acceptor<boost::asio::generic::stream_protocol> acceptor_;
    Protocol protocol_;
    std::list<std::weak_ptr<Connection>> connections_;
    DeadlineTimer pause_;
    Lifetime lifetime_;
};

}  // namespace scrimp::runtime
