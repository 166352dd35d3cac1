// An HTTP server on a Unix socket or over TCP: one request per connection. A handler gives the
// response, whole or line by line.
//
// The file mode protects a Unix socket: 0660, or 0666 if everybody may ask. Over TCP a callback
// decides whether a request is authorised. Limits: connections, new connections a second, the size
// of a request, the time to receive it and to take the response, and unsent bytes. Only a response
// of lines may last.
//
// When all places are taken, a new connection replaces one that has not sent an authorised request.
// So idle unauthorised clients cannot keep an operator out.
//
// No keep-alive: a connection costs microseconds, and its end marks the end of the response. No
// TLS: a proxy or ssh provides it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "admin/http/http.h"
#include "base/endpoint.h"
#include "base/time.h"

namespace scrimp::runtime {

// The interface through which a handler answers one HTTP request.

/// A handler keeps it until it has answered. If the last reference goes away before the answer has
/// ended, the answer ends then. Calls after the end do nothing.
class HttpReply {
  public:
    virtual ~HttpReply() = default;
    /// Sends a complete response.
    virtual void send(const admin::Response& response) = 0;
    /// Starts a response of lines with status 200; line() and end() follow.
    virtual void begin_lines(std::string_view content_type) = 0;
    /// Sends `text` and a newline. A client that does not read is disconnected.
    virtual void line(std::string_view text) = 0;
    virtual void end() = 0;
    /// Whether the client has disconnected.
    [[nodiscard]] virtual bool gone() const = 0;
};

/// Answers one request, at once or later.
using HttpHandler = std::function<void(const admin::Request&, std::shared_ptr<HttpReply>)>;

// Parses one HTTP/1 request incrementally, with Boost.Beast, which only this module uses. Requests
// beyond the limits and malformed ones are refused with the matching status.

/// The limit for request line and headers; our own requests need a tenth of it.
inline constexpr std::size_t http_head_bytes_max = 8 * std::size_t{1024};
/// The limit for the body; our own requests have a small JSON object with a sentence from an
/// operator.
inline constexpr std::size_t http_body_bytes_max = 64 * std::size_t{1024};

class HttpRequestReader {
  public:
    enum class Progress : std::uint8_t { More, Done, Refused };

    HttpRequestReader();
    ~HttpRequestReader();

    /// Parses received bytes. Must not be called after Done or Refused. Bytes after a complete
    /// request are ignored.
    [[nodiscard]] Progress take(std::string_view bytes);
    /// The request, after Done.
    [[nodiscard]] const admin::Request& request() const;
    /// The response to send, after Refused.
    [[nodiscard]] const admin::Response& refusal() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};

// One connection of an HTTP server, over TCP or a Unix socket: one request, one response.
//
// Closing a socket with unread bytes makes the kernel discard what the client has not read yet,
// over TCP even the response. So after the response we shut down our side, read and drop what still
// arrives, and close when the client does or after http_goodbye_longest.

/// Authorised connections: operators, their scripts and a few that wait for a drain. Each costs
/// some kilobytes.
inline constexpr std::size_t http_connections_max = 16;
/// The same for a socket at which the proxy's requests wait.
inline constexpr std::size_t http_proxy_connections_max = 600;
/// Additional connections that have not sent an authorised request yet, at some hundred bytes each.
/// At the rate at which a server accepts them, each has 60 ms to send its request.
inline constexpr std::size_t http_newcomers_max = 256;
/// The time limit for receiving a request; clients have it ready when they connect.
inline constexpr Duration http_request_longest = std::chrono::seconds{5};
/// The longest time in which the client takes no byte. It ends a pager that was left open.
inline constexpr Duration http_write_longest = std::chrono::seconds{30};
/// The limit of unsent response bytes, for all connections of a server together: twice a table of
/// 100,000 upstreams.
inline constexpr std::size_t http_waiting_bytes_max = 32 * std::size_t{1024 * 1024};
/// The time for the client to close after the response has been sent.
inline constexpr Duration http_goodbye_longest = std::chrono::seconds{2};
/// How much is read and dropped after a request: twice the largest body that is accepted.
inline constexpr std::size_t http_ignored_bytes_max = 2 * http_body_bytes_max;

class HttpConnection;

/// State shared by the connections of one server.
struct HttpServerState {
    HttpHandler handler;
    /// Whether a request is authorised.
    std::function<bool(const admin::Request&)> trusts;
    std::vector<HttpConnection*> connections{};  ///< The oldest first.
    std::size_t waiting_bytes = 0;
    std::size_t places = http_connections_max;  ///< For authorised connections.

    /// Makes room for one more connection. If there is none, the oldest connection that gives_way()
    /// is closed.
    void make_place();
    /// Whether connections that do not give way use all places.
    [[nodiscard]] bool is_full() const;
};

class HttpConnection : public std::enable_shared_from_this<HttpConnection> {
  public:
    using Socket = boost::asio::generic::stream_protocol::socket;

    HttpConnection(std::shared_ptr<HttpServerState> room, Socket socket);
    ~HttpConnection();
    HttpConnection(const HttpConnection&) = delete;
    HttpConnection& operator=(const HttpConnection&) = delete;

    /// Starts reading. From now on the connection keeps itself alive.
    void begin();
    /// Queues bytes for sending; closes if too many wait already. `last`: nothing follows.
    void write(std::string_view bytes, bool last);
    /// Closes at once, whatever is under way.
    void give_up();
    [[nodiscard]] bool is_open() const { return socket_.is_open(); }
    [[nodiscard]] bool has_room(std::size_t bytes) const {
        return room_->waiting_bytes + bytes <= http_waiting_bytes_max;
    }
    /// Whether it may be closed to make room for a new one: it has not sent a complete, authorised
    /// request yet, or its response has been sent.
    [[nodiscard]] bool gives_way() const { return !is_trusted_ || has_ended_; }

  private:
    void read();
    void take_bytes();
    void handle_bytes(std::string_view bytes);
    void flush();
    void end();
    void limit(Duration longest);

    std::shared_ptr<HttpServerState> room_;
    Socket socket_;
    boost::asio::steady_timer patience_;
    HttpRequestReader reader_;
    std::size_t ignored_ = 0;  ///< Bytes received after the request.
    std::string outbox_;
    std::string sending_;   ///< The buffer of the write under way; must not change.
    std::size_t sent_ = 0;  ///< How much of `sending_` is sent.
    bool has_asked_ = false;
    bool is_trusted_ = false;
    bool is_flushing_ = false;
    bool is_last_ = false;       ///< Nothing follows the outbox.
    bool client_ended_ = false;  ///< The client has shut down its side.
    bool has_ended_ = false;     ///< We have shut down our side.
};

/// The size of sun_path (unix(7)) without its final zero.
inline constexpr std::size_t socket_path_bytes_max = 107;

/// Who may connect to the Unix socket.
enum class HttpAccess : std::uint8_t {
    Operators,  ///< Mode 0660.
    Everybody,  ///< Mode 0666, with a rate limit: unknown clients must not keep the event loop from
                ///< gossip.
    Proxy,      ///< Mode 0666, with http_proxy_connections_max places and the rate limit of TCP.
};
/// A socket for everybody pauses for a second after so many connections, which limits unknown
/// clients to some 2 % of a core. Further connections wait in the kernel's queue.
inline constexpr std::size_t http_pace_max = 200;
/// Over TCP the pauses are short, because operators wait in the same queue. At 4,000 connections a
/// second, each of the 4,096 that Linux queues is accepted within about a second.
inline constexpr std::size_t http_tcp_pace_max = 40;
inline constexpr Duration http_tcp_pause = std::chrono::milliseconds{10};

/// The loop must not run on after the server is destroyed.
class HttpServer {
  public:
    using Handler = HttpHandler;
    /// Whether a request is authorised. A connection without an authorised request may be closed to
    /// make room for a new one.
    using Trust = std::function<bool(const admin::Request&)>;

    /// Creates a Unix socket at `path`, and replaces one that no process listens on. Fails, in a
    /// sentence without the path, if another process listens there or the socket cannot be created.
    [[nodiscard]] static Result<std::unique_ptr<HttpServer>> listen(
        boost::asio::io_context& loop, const std::string& path, Handler handler,
        HttpAccess who = HttpAccess::Operators);
    /// Listens over TCP at `where`; port 0 lets the kernel choose. Fails, in a sentence without the
    /// address, if it is not available.
    [[nodiscard]] static Result<std::unique_ptr<HttpServer>> listen(boost::asio::io_context& loop,
                                                                    const Endpoint& where,
                                                                    Trust trusts, Handler handler);
    /// Closes all connections, answered or not, and removes the socket's file.
    ~HttpServer();

    /// The TCP port that the server listens on.
    [[nodiscard]] std::uint16_t port() const;

  private:
    struct Door;
    explicit HttpServer(std::shared_ptr<Door> door);

    std::shared_ptr<Door> door_;
};

}  // namespace scrimp::runtime
