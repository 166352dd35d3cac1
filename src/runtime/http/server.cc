#include "runtime/http/server.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "runtime/loop/socket_address.h"
#include "text/url.h"

namespace scrimp::runtime {
namespace {

namespace http = boost::beast::http;
using boost::system::error_code;

/// Splits a target such as "/v1/routes?format=text" into path and query. The error is a sentence.
Result<void> take_target(std::string_view target, admin::Request& request) {
    auto path = percent_decoded(take_until(target, '?'));
    if (!path || !path->starts_with('/')) return fail("the path of the request is malformed");
    request.path = *std::move(path);
    const auto query = parse_query(target);
    if (!query) return fail("the query of the request is malformed");
    request.query.insert(query->begin(), query->end());
    return {};
}

admin::Response parse_error_response(const error_code& error) {
    if (error == http::error::header_limit) {
        return admin::problem(
            431, "the header has more than " + std::to_string(http_head_bytes_max) + " bytes");
    }
    if (error == http::error::body_limit) {
        return admin::problem(
            413, "the body has more than " + std::to_string(http_body_bytes_max) + " bytes");
    }
    return admin::problem(400, "this is not an HTTP request: " + error.message());
}

}  // namespace

struct HttpRequestReader::State {
    http::request_parser<http::string_body> parser;
    std::string pending;  ///< Received but not parsed yet.
    admin::Request request;
    admin::Response refusal;

    Progress refuse(admin::Response why) {
        refusal = std::move(why);
        return Progress::Refused;
    }

    Progress conclude() {
        const auto& message = parser.get();
        if (message.method() == http::verb::get) {
            request.method = admin::Method::Get;
        } else if (message.method() == http::verb::post) {
            request.method = admin::Method::Post;
        } else {
            return refuse(admin::problem(501, "only GET and POST are known here"));
        }
        const auto target = message.target();
        const Result<void> taken = take_target({target.data(), target.size()}, request);
        if (!taken) return refuse(admin::problem(400, taken.error().message));
        for (const auto& field : message) {
            const auto name = field.name_string();
            const auto value = field.value();
            request.headers.emplace(lower(std::string_view(name.data(), name.size())),
                                    std::string(value.data(), value.size()));
        }
        request.body = std::move(parser.get().body());
        return Progress::Done;
    }
};

HttpRequestReader::HttpRequestReader() : state_(std::make_unique<State>()) {
    state_->parser.header_limit(http_head_bytes_max);
    state_->parser.body_limit(http_body_bytes_max);
    state_->parser.eager(false);  // Parses the headers first, since they say how the body is sent.
}

HttpRequestReader::~HttpRequestReader() = default;

HttpRequestReader::Progress HttpRequestReader::take(std::string_view bytes) {
    State& state = *state_;
    state.pending += bytes;
    while (!state.pending.empty() && !state.parser.is_done()) {
        error_code error;
        const std::size_t taken = state.parser.put(
            boost::asio::const_buffer(state.pending.data(), state.pending.size()), error);
        state.pending.erase(0, taken);
        if (error == http::error::need_more) return Progress::More;
        if (error) return state.refuse(parse_error_response(error));
        // Beast 1.81 aborts on some chunked bodies that arrive in pieces. No client of ours sends
        // chunks.
        if (state.parser.is_header_done() && state.parser.chunked()) {
            return state.refuse(admin::problem(
                501, "a request body needs a Content-Length; chunked encoding is not supported"));
        }
    }
    return state.parser.is_done() ? state.conclude() : Progress::More;
}

const admin::Request& HttpRequestReader::request() const {
    return state_->request;
}

const admin::Response& HttpRequestReader::refusal() const {
    return state_->refusal;
}

namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

/// Restricts what a browser does with a response: no guessed types, no frames, no use by other
/// sites.
constexpr std::string_view for_browsers =
    "X-Content-Type-Options: nosniff\r\n"
    "X-Frame-Options: DENY\r\n"
    "Referrer-Policy: no-referrer\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n";
/// The default policy; a response that needs more than text sets its own.
constexpr std::string_view policy_header = "Content-Security-Policy";
constexpr std::string_view policy_default = "default-src 'none'; frame-ancestors 'none'";

/// The status line and headers, without the empty line that ends them.
std::string head_text(const admin::Response& response) {
    std::string head = "HTTP/1.1 " + std::to_string(response.status) + " ";
    head.append(admin::title_of(response.status)).append("\r\n");
    const auto add = [&head](std::string_view name, std::string_view value) {
        head.append(name).append(": ").append(value).append("\r\n");
    };
    add("Content-Type", response.content_type);
    add("Cache-Control", "no-store");
    add("Connection", "close");
    if (response.degraded) add("Scrimplb-State", "degraded");
    head += for_browsers;
    if (!response.headers.contains(std::string(policy_header))) add(policy_header, policy_default);
    for (const auto& [name, value] : response.headers) add(name, value);
    return head;
}

/// Records what the kernel knows about the client: its user ID on a Unix socket, its address over
/// TCP.
void identify(HttpConnection::Socket& socket, admin::Request& request) {
    error_code gone;
    if (socket.local_endpoint(gone).protocol().family() == AF_UNIX) {
        ucred user{};
        socklen_t size = sizeof user;
        if (::getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &user, &size) == 0) {
            request.user = user.uid;
        }
        return;
    }
    const auto peer = socket.remote_endpoint(gone);
    tcp::endpoint from;
    if (gone || peer.size() > from.capacity()) return;
    std::memcpy(from.data(), peer.data(), peer.size());
    request.from = endpoint_of(from.address(), from.port());
}

/// The handler's end of a connection. The connection itself lives until everything is sent.
class Responder : public HttpReply {
  public:
    explicit Responder(std::shared_ptr<HttpConnection> connection)
        : connection_(std::move(connection)) {}
    ~Responder() override { finish(); }
    Responder(const Responder&) = delete;
    Responder& operator=(const Responder&) = delete;

    void send(const admin::Response& response) override {
        if (begun_) return;
        begun_ = true;
        if (!connection_->has_room(response.body.size())) {
            return send_whole(admin::problem(503, "too many answers wait to be read; try again"));
        }
        send_whole(response);
    }
    void begin_lines(std::string_view content_type) override {
        if (begun_) return;
        begun_ = true;
        connection_->write(head_text({.content_type = std::string(content_type)}) + "\r\n", false);
    }
    void line(std::string_view text) override {
        if (begun_ && !ended_) connection_->write(std::string(text) + '\n', false);
    }
    void end() override {
        if (begun_) finish();
    }
    [[nodiscard]] bool gone() const override { return !connection_->is_open(); }

  private:
    void send_whole(const admin::Response& response) {
        std::string text = head_text(response);
        // A 304 has no body. Its Content-Length would be that of the response it stands for.
        if (response.status != 304) {
            text += "Content-Length: " + std::to_string(response.body.size()) + "\r\n";
        }
        connection_->write(text + "\r\n" + response.body, true);
        ended_ = true;
    }
    void finish() {
        if (!begun_) return send(admin::problem(500, "the request was not handled"));
        if (!std::exchange(ended_, true)) connection_->write("", true);
    }

    std::shared_ptr<HttpConnection> connection_;
    bool begun_ = false;
    bool ended_ = false;
};

}  // namespace

void HttpServerState::make_place() {
    if (connections.size() < places + http_newcomers_max) return;
    // One always exists, since at most `places` connections do not give way.
    (*std::ranges::find_if(connections, &HttpConnection::gives_way))->give_up();
}

bool HttpServerState::is_full() const {
    const auto kept = std::ranges::count_if(
        connections, [](const HttpConnection* each) { return !each->gives_way(); });
    return static_cast<std::size_t>(kept) >= places;
}

HttpConnection::HttpConnection(std::shared_ptr<HttpServerState> room, Socket socket)
    : room_(std::move(room)), socket_(std::move(socket)), patience_(socket_.get_executor()) {
    room_->connections.push_back(this);
}

HttpConnection::~HttpConnection() {
    room_->waiting_bytes -= outbox_.size() + sending_.size();
    std::erase(room_->connections, this);
}

void HttpConnection::begin() {
    error_code ignored;
    socket_.non_blocking(true, ignored);
    limit(http_request_longest);
    read();
}

void HttpConnection::limit(Duration longest) {
    patience_.expires_after(longest);
    patience_.async_wait([self = shared_from_this()](const error_code& error) {
        if (!error) self->give_up();
    });
}

/// Waits before it reads, so that an idle connection needs no buffer.
void HttpConnection::read() {
    socket_.async_wait(Socket::wait_read, [self = shared_from_this()](const error_code& error) {
        error ? self->give_up() : self->take_bytes();
    });
}

void HttpConnection::take_bytes() {
    std::array<char, 4096> chunk;
    error_code error;
    const std::size_t bytes = socket_.read_some(boost::asio::buffer(chunk), error);
    if (error == boost::asio::error::would_block) return read();
    if (error) {
        client_ended_ = true;
        // A client that shuts down its side counts as gone, but a response that is already being
        // sent is completed.
        return is_flushing_ && is_last_ ? void() : give_up();
    }
    if (!has_asked_) {
        handle_bytes({chunk.data(), bytes});
    } else if ((ignored_ += bytes) > http_ignored_bytes_max) {
        return give_up();
    }
    if (is_open()) read();
}

void HttpConnection::handle_bytes(std::string_view bytes) {
    const HttpRequestReader::Progress progress = reader_.take(bytes);
    if (progress == HttpRequestReader::Progress::More) return;
    has_asked_ = true;
    patience_.cancel();
    const auto answer = std::make_shared<Responder>(shared_from_this());
    if (progress == HttpRequestReader::Progress::Refused) return answer->send(reader_.refusal());
    admin::Request request = reader_.request();
    identify(socket_, request);
    request.trusted = room_->trusts(request);
    if (request.trusted && room_->is_full()) {
        return answer->send(admin::problem(503, "too many requests are in progress; try again"));
    }
    is_trusted_ = request.trusted;
    room_->handler(request, answer);
}

void HttpConnection::write(std::string_view bytes, bool last) {
    is_last_ = is_last_ || last;
    if (!is_open()) return;
    if (!has_room(bytes.size())) return give_up();
    outbox_ += bytes;
    room_->waiting_bytes += bytes.size();
    if (!is_flushing_) flush();
}

void HttpConnection::flush() {
    if (sent_ == sending_.size()) {
        room_->waiting_bytes -= sending_.size();
        sending_ = std::exchange(outbox_, {});
        sent_ = 0;
    }
    is_flushing_ = !sending_.empty();
    if (!is_flushing_) {
        patience_.cancel();
        if (is_last_) end();
        return;
    }
    limit(http_write_longest);
    socket_.async_write_some(
        boost::asio::buffer(sending_.data() + sent_, sending_.size() - sent_),
        [self = shared_from_this()](const error_code& error, std::size_t bytes) {
            if (error) return self->give_up();
            self->sent_ += bytes;
            self->flush();
        });
}

/// Called when everything is sent.
void HttpConnection::end() {
    if (client_ended_) return give_up();
    has_ended_ = true;
    error_code ignored;
    socket_.shutdown(Socket::shutdown_send, ignored);
    limit(http_goodbye_longest);
}

void HttpConnection::give_up() {
    patience_.cancel();
    // A handler may still hold the reply. The closed connection must not take a new client's place.
    std::erase(room_->connections, this);
    error_code ignored;
    socket_.close(ignored);
}

namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;
using AnyStream = boost::asio::generic::stream_protocol;
using LocalEndpoint = boost::asio::local::stream_protocol::endpoint;
using Acceptor = boost::asio::basic_socket_acceptor<AnyStream>;

/// The pause of a Unix socket for everybody, after http_pace_max connections.
constexpr Duration pace_pause = std::chrono::seconds{1};

/// The delay before the next accept(2) after a failure, such as a lack of descriptors.
constexpr Duration accept_retry = std::chrono::milliseconds{100};

/// The rate limit: a pause after so many connections. 0: no limit.
struct Pace {
    std::size_t connections = 0;
    Duration pause{};
};

Pace pace_of(HttpAccess who) {
    if (who == HttpAccess::Operators) return {};
    return who == HttpAccess::Proxy ? Pace{http_tcp_pace_max, http_tcp_pause}
                                    : Pace{http_pace_max, pace_pause};
}

/// Detects within half a minute that a client has vanished without closing, for example a suspended
/// laptop. It could hold one of the few places for clients that follow events.
void notice_if_it_vanishes(HttpConnection::Socket& socket) {
    const auto set = [&](int level, int option, int value) {
        ::setsockopt(socket.native_handle(), level, option, &value, sizeof value);
    };
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
    set(IPPROTO_TCP, TCP_KEEPIDLE, 15);
    set(IPPROTO_TCP, TCP_KEEPINTVL, 5);
    set(IPPROTO_TCP, TCP_USER_TIMEOUT, 30'000);
}

}  // namespace

struct HttpServer::Door : std::enable_shared_from_this<HttpServer::Door> {
    Door(boost::asio::io_context& loop, Trust trusts, Handler handler, Pace how)
        : acceptor(loop),
          pause(loop),
          room(std::make_shared<HttpServerState>(
              HttpServerState{.handler = std::move(handler), .trusts = std::move(trusts)})),
          pace(how) {}

    void accept();
    void accept_after(Duration duration);
    void admit(HttpConnection::Socket socket);
    void close();

    Acceptor acceptor;
    boost::asio::steady_timer pause;
    std::shared_ptr<HttpServerState> room;
    Pace pace;
    std::size_t admitted = 0;  ///< Since the last pause.
    std::string path{};        ///< The file of a Unix socket; empty over TCP.
    bool open = true;
};

void HttpServer::Door::accept() {
    acceptor.async_accept(
        [self = shared_from_this()](const error_code& error, HttpConnection::Socket socket) {
            if (!self->open) return;
            if (error) return self->accept_after(accept_retry);
            self->admit(std::move(socket));
            if (++self->admitted != self->pace.connections) return self->accept();
            self->admitted = 0;
            self->accept_after(self->pace.pause);
        });
}

void HttpServer::Door::accept_after(Duration duration) {
    pause.expires_after(duration);
    pause.async_wait([self = shared_from_this()](const error_code& cancelled) {
        if (!cancelled && self->open) self->accept();
    });
}

void HttpServer::Door::admit(HttpConnection::Socket socket) {
    room->make_place();
    if (path.empty()) notice_if_it_vanishes(socket);
    std::make_shared<HttpConnection>(room, std::move(socket))->begin();
}

void HttpServer::Door::close() {
    open = false;
    pause.cancel();
    error_code ignored;
    acceptor.close(ignored);
    if (!path.empty()) ::unlink(path.c_str());
    const std::vector<HttpConnection*> all = room->connections;
    for (HttpConnection* const connection : all) connection->give_up();
}

namespace {

/// Whether a process listens at `where`.
bool is_listened_on(boost::asio::io_context& loop, const LocalEndpoint& where) {
    boost::asio::local::stream_protocol::socket probe(loop);
    error_code error;
    probe.connect(where, error);
    return !error;
}

std::string words_of(int error) {
    return std::generic_category().message(error);
}

}  // namespace

Result<std::unique_ptr<HttpServer>> HttpServer::listen(boost::asio::io_context& loop,
                                                       const std::string& path, Handler handler,
                                                       HttpAccess who) {
    if (path.empty() || path.size() > socket_path_bytes_max) {
        return fail("a socket's path has 1 to " + std::to_string(socket_path_bytes_max) +
                    " bytes, this one has " + std::to_string(path.size()));
    }
    struct stat found{};
    const LocalEndpoint where(path);
    if (::lstat(path.c_str(), &found) == 0) {
        if (!S_ISSOCK(found.st_mode)) return fail("the path exists and is not a socket");
        if (is_listened_on(loop, where)) return fail("another process listens there");
        ::unlink(path.c_str());
    }
    const mode_t mode = who == HttpAccess::Operators ? 0660 : 0666;
    const auto everybody = [](const admin::Request&) { return true; };
    auto door = std::make_shared<Door>(loop, everybody, std::move(handler), pace_of(who));
    if (who == HttpAccess::Proxy) door->room->places = http_proxy_connections_max;
    door->path = path;
    error_code error;
    door->acceptor.open(AnyStream(where.protocol()), error);
    // bind(2) creates the file with the socket's mode less the umask, so it is never more open than
    // `mode`.
    if (!error && ::fchmod(door->acceptor.native_handle(), mode) != 0) return fail(words_of(errno));
    if (!error) door->acceptor.bind(where, error);
    if (!error && ::chmod(path.c_str(), mode) != 0) return fail(words_of(errno));
    if (!error) door->acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
    if (error) return fail(error.message());
    door->accept();
    return std::unique_ptr<HttpServer>(new HttpServer(std::move(door)));
}

Result<std::unique_ptr<HttpServer>> HttpServer::listen(boost::asio::io_context& loop,
                                                       const Endpoint& where, Trust trusts,
                                                       Handler handler) {
    auto door = std::make_shared<Door>(loop, std::move(trusts), std::move(handler),
                                       Pace{http_tcp_pace_max, http_tcp_pause});
    const auto address = socket_endpoint<tcp>(where, !where.is_ipv4());
    error_code error;
    door->acceptor.open(AnyStream(address.protocol()), error);
    // Connections of a previous process may still occupy the port.
    if (!error) door->acceptor.set_option(boost::asio::socket_base::reuse_address(true), error);
    if (!error) door->acceptor.bind(address, error);
    if (!error) door->acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
    if (error) return fail(error.message());
    door->accept();
    return std::unique_ptr<HttpServer>(new HttpServer(std::move(door)));
}

HttpServer::HttpServer(std::shared_ptr<Door> door) : door_(std::move(door)) {}

std::uint16_t HttpServer::port() const {
    error_code ignored;
    const auto bound = door_->acceptor.local_endpoint(ignored);
    // The port is at the same offset in sockaddr_in and sockaddr_in6.
    return ntohs(reinterpret_cast<const sockaddr_in*>(bound.data())->sin_port);
}

HttpServer::~HttpServer() {
    door_->close();
}

}  // namespace scrimp::runtime
