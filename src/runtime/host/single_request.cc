#include "runtime/host/single_request.h"

#include <unistd.h>

#include <array>
#include <cstring>
#include <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "base/strings.h"
#include "runtime/loop/socket_address.h"

namespace scrimp::runtime {
namespace {

using AnyStream = boost::asio::generic::stream_protocol;
using Tcp = boost::asio::ip::tcp;
using SocketError = boost::system::error_code;

/// After a failed accept(2): without descriptors, an immediate retry only uses the processor.
constexpr Duration pause_after_failed_accept = std::chrono::milliseconds{100};

AnyStream::endpoint socket_place(const RequestPlace& place) {
    if (const auto* const address = std::get_if<Endpoint>(&place))
        return socket_endpoint<Tcp>(*address, false);
    return boost::asio::local::stream_protocol::endpoint(std::get<std::string>(place));
}

/// A socket that closes itself when its time is up, which ends every operation on it.
struct TimedSocket {
    explicit TimedSocket(AnyStream::socket opened)
        : socket(std::move(opened)), timer(socket.get_executor(), single_request_longest) {}

    void close() {
        SocketError ignored;
        socket.close(ignored);
    }
    static void limit_time(const std::shared_ptr<TimedSocket>& self) {
        self->timer.async_wait([weak = std::weak_ptr(self)](const SocketError&) {
            if (const auto alive = weak.lock()) alive->close();
        });
    }

    AnyStream::socket socket;
    boost::asio::steady_timer timer;
    Bytes request;
    Bytes answer;
};

}  // namespace

void send_request(boost::asio::io_context& loop, const RequestPlace& to, Bytes request,
                  std::size_t answer_bytes_max, std::function<void(Result<Bytes>)> done) {
    const auto call = std::make_shared<TimedSocket>(AnyStream::socket(loop));
    call->request = std::move(request);
    TimedSocket::limit_time(call);
    call->socket.async_connect(socket_place(to), [=, done = std::move(done)](SocketError error) {
        if (error == boost::asio::error::operation_aborted) error = boost::asio::error::timed_out;
        if (error) return done(fail(lower(error.message())));
        boost::asio::async_write(call->socket, boost::asio::buffer(call->request),
                                 [call](const SocketError&, std::size_t) {});
        boost::asio::async_read(
            call->socket, boost::asio::dynamic_buffer(call->answer, answer_bytes_max),
            [call, done](const SocketError&, std::size_t) { done(std::move(call->answer)); });
    });
}

Result<Bytes> await_answer(const RequestPlace& to, Bytes request, std::size_t answer_bytes_max) {
    boost::asio::io_context loop;
    Result<Bytes> answer;
    send_request(loop, to, std::move(request), answer_bytes_max,
                 [&answer](Result<Bytes> got) { answer = std::move(got); });
    loop.run();
    return answer;
}

struct RequestServer::Connection : TimedSocket {
    using TimedSocket::TimedSocket;

    [[nodiscard]] Endpoint peer() const {
        SocketError error;
        const AnyStream::endpoint from = socket.remote_endpoint(error);
        if (error || from.protocol().family() == AF_UNIX) return {};
        Tcp::endpoint address;
        std::memcpy(address.data(), from.data(), from.size());
        return endpoint_of(address.address(), address.port());
    }

    std::array<std::byte, 4096> received{};
};

RequestServer::RequestServer(boost::asio::io_context& loop)
    : acceptor_(loop), pause_(loop, [this](Instant) { accept(); }) {}

Result<void> RequestServer::listen(const RequestPlace& at) {
    const auto* const address = std::get_if<Endpoint>(&at);
    if (address == nullptr) (void)unlink(std::get<std::string>(at).c_str());
    AnyStream::endpoint place = socket_place(at);
    SocketError error;
    if (address != nullptr && address->is_unspecified()) {
        acceptor_.open(Tcp::v6(), error);
        const bool has_ipv6 = !error;
        if (has_ipv6) acceptor_.set_option(boost::asio::ip::v6_only(false), error);
        place = Tcp::endpoint(has_ipv6 ? Tcp::v6() : Tcp::v4(), address->port);
    }
    if (!acceptor_.is_open()) acceptor_.open(place.protocol(), error);
    if (!error) acceptor_.set_option(boost::asio::socket_base::reuse_address(true), error);
    if (!error) acceptor_.bind(place, error);
    if (!error) acceptor_.listen(boost::asio::socket_base::max_listen_connections, error);
    if (!error) return {};
    SocketError ignored;
    acceptor_.close(ignored);
    return fail("cannot listen on " +
                (address != nullptr ? "TCP " + address->text() : std::get<std::string>(at)) + ": " +
                error.message());
}

void RequestServer::serve(Protocol protocol) {
    protocol_ = std::move(protocol);
    accept();
}

void RequestServer::accept() {
    acceptor_.async_accept(
        lifetime_.guard([this](const SocketError& error, AnyStream::socket socket) {
            if (error) return pause_.arm(now() + pause_after_failed_accept);
            connections_.remove_if([](const auto& each) { return each.expired(); });
            if (connections_.size() == connections_max) {
                connections_.front().lock()->close();
                connections_.pop_front();
            }
            const auto connection = std::make_shared<Connection>(std::move(socket));
            connections_.push_back(connection);
            TimedSocket::limit_time(connection);
            read(connection);
            accept();
        }));
}

void RequestServer::read(const std::shared_ptr<Connection>& connection) {
    const auto take = [this, connection](const SocketError& error, std::size_t count) {
        append(connection->request, ByteView(connection->received).first(count));
        if (error || connection->request.size() > protocol_.request_bytes_max) return;
        if (!protocol_.is_whole(connection->request)) return read(connection);
        connection->answer = protocol_.answer(connection->peer(), connection->request);
        boost::asio::async_write(connection->socket, boost::asio::buffer(connection->answer),
                                 [connection](const SocketError&, std::size_t) {});
    };
    connection->socket.async_read_some(boost::asio::buffer(connection->received),
                                       lifetime_.guard(take));
}

}  // namespace scrimp::runtime
