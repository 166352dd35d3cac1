#include "runtime/gossip/gossip_driver.h"

#include <linux/errqueue.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>

#include "base/assert.h"
#include "base/machine.h"
#include "runtime/loop/socket_address.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using swim::StreamEnd;
using swim::StreamId;

namespace {

/// A peer that sends without pause gets this many reads before others get their turn.
constexpr int reads_per_wakeup = 4;
/// Drains under way at once: as many as the streams that a node keeps by default.
constexpr std::size_t drains_max = 128;
/// The time to flush what was written before the close: memberlist's timeout for one operation.
constexpr Duration flush_longest = std::chrono::seconds{10};
/// The time for the peer to read the rest and close: some round trips.
constexpr Duration linger_longest = std::chrono::seconds{2};

StreamEnd end_of(const error_code& error) {
    if (error == asio::error::eof) return StreamEnd::Closed;
    if (error == asio::error::connection_refused) return StreamEnd::Refused;
    if (error == asio::error::host_unreachable || error == asio::error::network_unreachable ||
        error == asio::error::timed_out) {
        return StreamEnd::Unreachable;
    }
    return StreamEnd::Broken;
}

}  // namespace

StreamTable::Stream::Stream(tcp::socket from)
    : socket(std::move(from)), patience(socket.get_executor()) {}

StreamTable::StreamTable(asio::io_context& loop, const Endpoint& local,
                         std::span<std::byte> scratch, Events events)
    : loop_(loop), local_(local), scratch_(scratch), events_(std::move(events)) {}

void StreamTable::adopt(StreamId id, tcp::socket socket) {
    const auto [place, added] = streams_.try_emplace(id, std::move(socket));
    SCRIMP_ASSERT(added);
    Stream& stream = place->second;
    error_code ignored;
    stream.socket.non_blocking(true, ignored);
    stream.socket.set_option(tcp::no_delay(true), ignored);
    stream.connected = true;
    wait_for_bytes(id, stream);
}

void StreamTable::dial(StreamId id, const Endpoint& to, const Endpoint& local) {
    const auto [place, added] = streams_.try_emplace(id, tcp::socket(loop_));
    SCRIMP_ASSERT(added);
    Stream& stream = place->second;
    const tcp::endpoint target = socket_endpoint<tcp>(to, false);
    error_code error;
    stream.socket.open(target.protocol(), error);
    if (!error) stream.socket.non_blocking(true, error);
    const bool same_family = local.is_ipv4() == to.is_ipv4();
    if (!error && !local.is_unspecified() && same_family) {
        const Endpoint from{.ip = local.ip, .port = 0};
        stream.socket.bind(socket_endpoint<tcp>(from, false), error);
    }
    if (error) return end_soon(id, StreamEnd::Unreachable);
    stream.socket.async_connect(target, lifetime_.guard([this, id](const error_code& failed) {
        if (failed == asio::error::operation_aborted) return;
        Stream* const found = find(id);
        if (found == nullptr) return;
        if (failed) return end(id, end_of(failed));
        error_code ignored;
        found->socket.set_option(tcp::no_delay(true), ignored);
        found->connected = true;
        wait_for_bytes(id, *found);
        flush(id, *found);
        events_.opened(id);
    }));
}

void StreamTable::write(StreamId id, Bytes bytes) {
    Stream* const stream = find(id);
    if (stream == nullptr || stream->closing) return;
    if (stream->outbox.size() - stream->sent + bytes.size() > outbox_bytes_max) {
        return end_soon(id, StreamEnd::Broken);
    }
    if (stream->outbox.empty()) {
        stream->outbox = std::move(bytes);
    } else {
        append(stream->outbox, bytes);
    }
    stream->wrote = true;
    flush(id, *stream);
}

void StreamTable::close(StreamId id) {
    Stream* const stream = find(id);
    if (stream == nullptr || stream->closing) return;
    const bool nothing_to_lose = !stream->connected || !stream->wrote;
    if (nothing_to_lose || closing_ >= drains_max) return drop(id);
    stream->closing = true;
    ++closing_;
    limit_drain(id, *stream, flush_longest);
    flush(id, *stream);
}

void StreamTable::cut_all() {
    streams_.clear();
    closing_ = 0;
}

StreamTable::Stream* StreamTable::find(StreamId id) {
    const auto place = streams_.find(id);
    return place == streams_.end() ? nullptr : &place->second;
}

void StreamTable::wait_for_bytes(StreamId id, Stream& stream) {
    stream.socket.async_wait(tcp::socket::wait_read,
                             lifetime_.guard([this, id](const error_code& error) {
                                 if (error != asio::error::operation_aborted) read(id);
                             }));
}

void StreamTable::read(StreamId id) {
    for (int turn = 0; turn < reads_per_wakeup; ++turn) {
        Stream* const stream = find(id);
        if (stream == nullptr) return;
        error_code error;
        const std::size_t bytes =
            stream->socket.read_some(asio::buffer(scratch_.data(), scratch_.size()), error);
        if (error == asio::error::would_block || error == asio::error::try_again) break;
        if (error) return end(id, end_of(error));
        if (!stream->closing) events_.bytes(id, scratch_.first(bytes));
    }
    if (Stream* const stream = find(id)) wait_for_bytes(id, *stream);
}

void StreamTable::flush(StreamId id, Stream& stream) {
    if (!stream.connected || stream.waits_for_room) return;
    while (stream.sent < stream.outbox.size()) {
        error_code error;
        stream.sent += stream.socket.write_some(
            asio::buffer(stream.outbox.data() + stream.sent, stream.outbox.size() - stream.sent),
            error);
        if (error == asio::error::would_block || error == asio::error::try_again) {
            return wait_for_room(id, stream);
        }
        if (error) return end_soon(id, end_of(error));
    }
    stream.outbox = Bytes();
    stream.sent = 0;
    if (stream.closing) start_drain(id, stream);
}

void StreamTable::wait_for_room(StreamId id, Stream& stream) {
    stream.waits_for_room = true;
    stream.socket.async_wait(tcp::socket::wait_write,
                             lifetime_.guard([this, id](const error_code& failed) {
                                 if (failed == asio::error::operation_aborted) return;
                                 if (Stream* const found = find(id)) {
                                     found->waits_for_room = false;
                                     flush(id, *found);
                                 }
                             }));
}

void StreamTable::start_drain(StreamId id, Stream& stream) {
    if (stream.peer_done) return drop(id);
    error_code error;
    stream.socket.shutdown(tcp::socket::shutdown_send, error);
    if (error) return drop(id);
    limit_drain(id, stream, linger_longest);
}

void StreamTable::limit_drain(StreamId id, Stream& stream, Duration longest) {
    stream.patience.expires_after(longest);
    stream.patience.async_wait(lifetime_.guard([this, id](const error_code& error) {
        if (error != asio::error::operation_aborted) drop(id);
    }));
}

void StreamTable::end_soon(StreamId id, StreamEnd how) {
    asio::post(loop_, lifetime_.guard([this, id, how] { end(id, how); }));
}

void StreamTable::end(StreamId id, StreamEnd how) {
    Stream* const stream = find(id);
    if (stream == nullptr) return;
    const bool closing = stream->closing;
    const bool still_sending = !stream->outbox.empty();
    if (how == StreamEnd::Closed && still_sending && (closing || closing_ < drains_max)) {
        // The peer has finished sending but still reads: it gets the rest of our answer.
        stream->peer_done = true;
        stream->closing = true;
        if (!closing) {
            ++closing_;
            limit_drain(id, *stream, flush_longest);
        }
    } else {
        drop(id);
    }
    if (!closing) events_.closed(id, how);
}

void StreamTable::drop(StreamId id) {
    const auto place = streams_.find(id);
    if (place == streams_.end()) return;
    if (place->second.closing) --closing_;
    streams_.erase(place);
}

namespace {

/// Room for the error and the address of the host that sent it, in either family. The kernel adds
/// nothing else by default.
constexpr std::size_t control_bytes =
    CMSG_SPACE(sizeof(sock_extended_err) + sizeof(sockaddr_in6)) * 2;

std::optional<Endpoint> endpoint_of_sockaddr(const sockaddr_storage& address) {
    if (address.ss_family == AF_INET) {
        sockaddr_in v4{};
        std::memcpy(&v4, &address, sizeof v4);
        const ByteView ip = std::as_bytes(std::span(&v4.sin_addr, 1));
        return endpoint_from_bytes(ip, ntohs(v4.sin_port)).value();
    }
    if (address.ss_family != AF_INET6) return std::nullopt;
    sockaddr_in6 v6{};
    std::memcpy(&v6, &address, sizeof v6);
    const ByteView ip = std::as_bytes(std::span(&v6.sin6_addr, 1));
    return endpoint_from_bytes(ip, ntohs(v6.sin6_port)).value();
}

/// Only a host without a listener causes ECONNREFUSED; routers and our own kernel report other
/// errors.
bool is_refusal(const cmsghdr& part) {
    const bool tells = (part.cmsg_level == IPPROTO_IP && part.cmsg_type == IP_RECVERR) ||
                       (part.cmsg_level == IPPROTO_IPV6 && part.cmsg_type == IPV6_RECVERR);
    if (!tells || part.cmsg_len < CMSG_LEN(sizeof(sock_extended_err))) return false;
    sock_extended_err error{};
    std::memcpy(&error, CMSG_DATA(&part), sizeof error);
    const bool by_icmp =
        error.ee_origin == SO_EE_ORIGIN_ICMP || error.ee_origin == SO_EE_ORIGIN_ICMP6;
    return by_icmp && error.ee_errno == ECONNREFUSED;
}

}  // namespace

namespace asio = boost::asio;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;

namespace {

/// Datagrams handled before streams and timers get their turn.
constexpr int packets_per_wakeup = 32;
/// Refusals handled per wake-up, as many as packets.
constexpr int refusals_per_wakeup = 32;
/// The socket's receive buffer, for packets that arrive while we are busy; memberlist's size.
constexpr int kernel_buffer_bytes = 2 * 1024 * 1024;
/// The delay after a failed accept(2): without descriptors or memory, an immediate retry only uses
/// the processor.
constexpr Duration accept_pause = std::chrono::milliseconds{100};
/// A port that the kernel chooses for TCP may be taken for UDP, so several are tried.
constexpr int free_port_tries = 16;

bool is_wildcard(const Endpoint& bind) {
    return bind.is_unspecified();
}

struct BindOptions {
    bool dual = false;           ///< An IPv6 socket takes IPv4 too.
    bool may_be_absent = false;  ///< No interface needs to have the address yet.
};

template <class Socket, class Address>
void open_and_bind(Socket& socket, const Address& address, BindOptions options, error_code& error) {
    socket.open(address.protocol(), error);
    if (const int on = 1; !error && options.may_be_absent) {
        static_cast<void>(
            setsockopt(socket.native_handle(), IPPROTO_IP, IP_FREEBIND, &on, sizeof on));
    }
    if (!error && address.protocol().family() == AF_INET6) {
        socket.set_option(asio::ip::v6_only(!options.dual), error);
    }
    if constexpr (std::is_same_v<Socket, tcp::acceptor>) {
        // Connections of a previous process may still occupy the port.
        if (!error) socket.set_option(asio::socket_base::reuse_address(true), error);
    }
    if (!error) socket.bind(address, error);
    if (!error) socket.non_blocking(true, error);
}

tl::unexpected<Error> cannot_listen(std::string_view what, const Endpoint& bind,
                                    const error_code& error) {
    return fail("cannot listen for gossip on " + std::string(what) + " " + bind.text() + ": " +
                error.message());
}

void enlarge_kernel_buffer(udp::socket& socket) {
    for (int bytes = kernel_buffer_bytes; bytes > 0; bytes /= 2) {
        error_code error;
        socket.set_option(asio::socket_base::receive_buffer_size(bytes), error);
        if (!error) return;
    }
}

struct Sockets {
    tcp::acceptor acceptor;
    udp::socket packets;
};

/// `v6` chooses the family; an IPv6 wildcard also accepts IPv4.
Result<Sockets> bind_both(asio::io_context& loop, const Endpoint& bind, bool v6,
                          bool may_be_absent) {
    const BindOptions options{v6 && is_wildcard(bind), may_be_absent};
    Endpoint target = bind;
    if (options.dual) target.ip = {};
    for (int attempt = 1;; ++attempt) {
        Sockets sockets{tcp::acceptor(loop), udp::socket(loop)};
        error_code error;
        open_and_bind(sockets.acceptor, socket_endpoint<tcp>(target, v6), options, error);
        if (!error) sockets.acceptor.listen(asio::socket_base::max_listen_connections, error);
        if (error) return cannot_listen("TCP", bind, error);
        Endpoint packets_at = target;
        packets_at.port = sockets.acceptor.local_endpoint(error).port();
        open_and_bind(sockets.packets, socket_endpoint<udp>(packets_at, v6), options, error);
        if (!error) return sockets;
        if (bind.port != 0 || attempt == free_port_tries) return cannot_listen("UDP", bind, error);
    }
}

}  // namespace

Endpoint reached_at(std::span<const Alias> aliases, Endpoint announced) {
    for (const Alias& each : aliases) {
        if (each.announced.ip == announced.ip) return {each.reached.ip, announced.port};
    }
    return announced;
}

Result<GossipDriver::Listener> GossipDriver::open_listener(asio::io_context& loop,
                                                           const Endpoint& bind,
                                                           bool may_be_absent) {
    const bool only_v4_asked = bind.is_ipv4() && !is_wildcard(bind);
    Result<Sockets> sockets = bind_both(loop, bind, !only_v4_asked, may_be_absent);
    if (!sockets && bind.is_ipv4() && is_wildcard(bind)) {
        sockets = bind_both(loop, bind, false, may_be_absent);
    }
    if (!sockets) return tl::unexpected(sockets.error());
    enlarge_kernel_buffer(sockets->packets);
    ask_for_refusals(sockets->packets.native_handle());
    error_code ignored;
    const udp::endpoint local = sockets->packets.local_endpoint(ignored);
    return Listener{{bind.ip, local.port()},
                    std::move(sockets->packets),
                    std::move(sockets->acceptor),
                    asio::steady_timer(loop),
                    local.protocol() == udp::v6()};
}

Result<std::unique_ptr<GossipDriver>> GossipDriver::open(asio::io_context& loop,
                                                         const Endpoint& bind, bool may_be_absent) {
    Result<Listener> listener = open_listener(loop, bind, may_be_absent);
    if (!listener) return tl::unexpected(listener.error());
    return std::unique_ptr<GossipDriver>(new GossipDriver(loop, std::move(*listener)));
}

GossipDriver::GossipDriver(asio::io_context& loop, Listener listener)
    : loop_(loop),
      // Not initialised, since pages that are never written use no memory.
      buffer_(std::make_unique_for_overwrite<std::byte[]>(receive_buffer_bytes)),
      timer_(loop, [this](Instant when) {
          node_->handle_deadline(when);
          run_actions();
      }) {
    listeners_.push_back(std::move(listener));
    streams_ = make_stream_table();
}

Result<void> GossipDriver::listen_also(const Endpoint& address, const Network& network) {
    SCRIMP_ASSERT(node_ == nullptr);
    if (is_wildcard(bound()) || bound().ip == address.ip) return {};
    Result<Listener> listener = open_listener(loop_, {address.ip, bound().port}, true);
    if (!listener) return tl::unexpected(listener.error());
    listener->serves = network;
    listeners_.push_back(std::move(*listener));
    return {};
}

GossipDriver::Listener& GossipDriver::listener_for(const Endpoint& to) {
    const auto found = std::ranges::find_if(listeners_, [&to](const Listener& each) {
        return each.serves && each.serves->contains(to);
    });
    return found == listeners_.end() ? listeners_.front() : *found;
}

Endpoint GossipDriver::announced_as(Endpoint reached) const {
    for (const Alias& each : aliases_) {
        if (each.reached.ip == reached.ip) return {each.announced.ip, reached.port};
    }
    return reached;
}

std::unique_ptr<StreamTable> GossipDriver::make_stream_table() {
    StreamTable::Events events{.opened =
                                   [this](swim::StreamId id) {
                                       node_->handle_stream_opened(now(), id);
                                       run_actions();
                                   },
                               .bytes =
                                   [this](swim::StreamId id, ByteView bytes) {
                                       if (!take_side_bytes(id, bytes)) {
                                           node_->handle_stream_bytes(now(), id, bytes);
                                       }
                                       run_actions();
                                   },
                               .closed =
                                   [this](swim::StreamId id, swim::StreamEnd end) {
                                       side_requests_.erase(id);
                                       node_->handle_stream_closed(now(), id, end);
                                       run_actions();
                                   }};
    return std::make_unique<StreamTable>(
        loop_, bound(), std::span(buffer_.get(), receive_buffer_bytes), std::move(events));
}

void GossipDriver::start(swim::Node& node, Heard heard) {
    SCRIMP_ASSERT(!pumping_);
    const bool first = std::exchange(node_, &node) == nullptr;
    heard_ = std::move(heard);
    if (first) {
        for (Listener& listener : listeners_) {
            wait_for_packets(listener);
            accept(listener);
        }
    } else {
        // Another node numbers its streams from one again. Pending callbacks of the old streams
        // must find their own table, which is empty now.
        streams_->cut_all();
        side_requests_.clear();
        asio::post(loop_, [old = std::exchange(streams_, make_stream_table())] {});
    }
    run_actions();
}

Result<void> GossipDriver::join(std::span<const Endpoint> seeds) {
    Result<void> started = node_->join(now(), seeds);
    run_actions();
    return started;
}

void GossipDriver::reconnect(std::span<const Endpoint> endpoints) {
    node_->reconnect(now(), endpoints);
    run_actions();
}

Result<void> GossipDriver::push_pull_with(const Endpoint& peer) {
    Result<void> begun = node_->push_pull_with(now(), peer);
    run_actions();
    return begun;
}

void GossipDriver::ask_name(const std::string& name, const Endpoint& endpoint) {
    node_->ask_name(now(), name, endpoint);
    run_actions();
}

Result<void> GossipDriver::force_leave(std::string_view name) {
    Result<void> told = node_->force_leave(now(), name);
    run_actions();
    return told;
}

void GossipDriver::leave() {
    node_->leave(now());
    run_actions();
}

Result<void> GossipDriver::set_metadata(ByteView metadata) {
    Result<void> taken = node_->set_metadata(now(), metadata);
    run_actions();
    return taken;
}

void GossipDriver::set_envelope(wire::Envelope envelope) {
    node_->set_envelope(now(), std::move(envelope));
    run_actions();
}

Result<void> GossipDriver::introduce_to(std::string_view name) {
    Result<void> taken = node_->introduce_to(now(), name);
    run_actions();
    return taken;
}

Result<void> GossipDriver::broadcast(ByteView payload) {
    Result<void> taken = node_->broadcast(now(), payload);
    run_actions();
    return taken;
}

Result<void> GossipDriver::send_best_effort(std::string_view name, ByteView payload) {
    Result<void> taken = node_->send_best_effort(now(), name, payload);
    run_actions();
    return taken;
}

Result<void> GossipDriver::send_reliable(std::string_view name, ByteView payload) {
    Result<void> taken = node_->send_reliable(now(), name, payload);
    run_actions();
    return taken;
}

void GossipDriver::wait_for_packets(Listener& listener) {
    listener.packets.async_wait(udp::socket::wait_read,
                                lifetime_.guard([this, &listener](const error_code& error) {
                                    if (error != asio::error::operation_aborted)
                                        receive_packets(listener);
                                }));
}

bool GossipDriver::is_ignored(const Endpoint& from) {
    const auto is_it = [&from](const Endpoint& each) {
        return each.ip == from.ip && (from.port == 0 || each.port == from.port);
    };
    if (std::ranges::none_of(ignored_, is_it)) return false;
    const bool is_member = std::ranges::any_of(node_->members(), [&](const swim::Member& member) {
        return member.profile != node_->self().profile && is_it(member.profile->endpoint);
    });
    if (is_member && from.port != 0) std::erase(ignored_, from);
    return !is_member;
}

void GossipDriver::receive_packets(Listener& listener) {
    receive_refusals(listener);
    for (int taken = 0; taken < packets_per_wakeup; ++taken) {
        udp::endpoint from;
        error_code error;
        const std::size_t bytes = listener.packets.receive_from(
            asio::buffer(buffer_.get(), receive_buffer_bytes), from, 0, error);
        if (error == asio::error::would_block || error == asio::error::try_again) break;
        if (error) continue;  // A late error of an earlier packet; UDP does not promise delivery.
        const Endpoint sender = announced_as(endpoint_of(from.address(), from.port()));
        if (is_ignored(sender)) continue;
        node_->handle_packet(now(), sender, std::span(buffer_.get(), bytes));
        run_actions();
    }
    wait_for_packets(listener);
}

void GossipDriver::receive_refusals(Listener& listener) {
    for (int taken = 0; taken < refusals_per_wakeup; ++taken) {
        const std::optional<Refused> refused = take_refusal(listener.packets.native_handle());
        if (!refused) return;
        if (!refused->by) continue;
        node_->handle_packet_refused(now(), announced_as(*refused->by));
        run_actions();
    }
}

void GossipDriver::send_packet(const swim::SendPacket& packet) {
    const Endpoint reached = reached_at(aliases_, packet.to);
    Listener& listener = listener_for(reached);
    if (!listener.sends_v6 && !reached.is_ipv4()) return;
    const auto to = socket_endpoint<udp>(reached, listener.sends_v6);
    error_code error;
    listener.packets.send_to(asio::buffer(packet.payload), to, 0, error);
    // send_to also reports, once, that an earlier packet to any host was refused. This packet was
    // not sent then, so it is sent again.
    if (error && error != asio::error::would_block) {
        listener.packets.send_to(asio::buffer(packet.payload), to, 0, error);
    }
}

void GossipDriver::dial(const swim::DialStream& dial) {
    const Endpoint reached = reached_at(aliases_, dial.to);
    streams_->dial(dial.stream, reached, listener_for(reached).bound);
}

void GossipDriver::accept(Listener& listener) {
    listener.acceptor.async_accept(
        lifetime_.guard([this, &listener](const error_code& error, tcp::socket socket) {
            if (error == asio::error::operation_aborted) return;
            if (error) return accept_later(listener);
            error_code gone;
            const tcp::endpoint from = socket.remote_endpoint(gone);
            const Endpoint peer = announced_as(endpoint_of(from.address(), from.port()));
            if (!gone && !is_ignored({.ip = peer.ip})) {
                const swim::StreamId id = node_->handle_stream_accepted(now(), peer);
                if (side_.answer) side_requests_[id] = {peer, {}};
                streams_->adopt(id, std::move(socket));
                run_actions();
            }
            accept(listener);
        }));
}

bool GossipDriver::take_side_bytes(swim::StreamId id, ByteView bytes) {
    const auto found = side_requests_.find(id);
    if (found == side_requests_.end() || bytes.empty()) return false;
    auto& [peer, request] = found->second;
    if (request.empty() && bytes.front() != side_.mark) {
        side_requests_.erase(found);
        return false;
    }
    append(request, bytes.first(std::min(bytes.size(), side_.request_bytes - request.size())));
    if (request.size() < side_.request_bytes) return true;
    streams_->write(id, side_.answer(peer, request));
    streams_->close(id);
    side_requests_.erase(found);
    node_->handle_stream_closed(now(), id, swim::StreamEnd::Closed);
    return true;
}

void GossipDriver::accept_later(Listener& listener) {
    listener.accept_pause.expires_after(accept_pause);
    listener.accept_pause.async_wait(lifetime_.guard([this, &listener](const error_code& error) {
        if (!error) accept(listener);
    }));
}

void GossipDriver::run_actions() {
    if (pumping_) return;  // Called from heard_: the outer loop below goes on.
    pumping_ = true;
    while (std::optional<swim::Action> action = node_->poll_action()) perform(*action);
    pumping_ = false;
    timer_.arm(node_->next_deadline());
}

void GossipDriver::perform(swim::Action& action) {
    std::visit(Overloaded{[this](const swim::SendPacket& packet) { send_packet(packet); },
                          [this](const swim::DialStream& stream) { dial(stream); },
                          [this](swim::WriteStream& write) {
                              streams_->write(write.stream, std::move(write.bytes));
                          },
                          [this](const swim::CloseStream& close) {
                              side_requests_.erase(close.stream);
                              streams_->close(close.stream);
                          },
                          [&](const auto&) { heard_(now(), action); }},
               action);
}

void ask_for_refusals(int socket) {
    const int on = 1;
    // A socket for both families needs both options. An IPv4 socket refuses the second, which does
    // no harm.
    static_cast<void>(setsockopt(socket, IPPROTO_IP, IP_RECVERR, &on, sizeof on));
    static_cast<void>(setsockopt(socket, IPPROTO_IPV6, IPV6_RECVERR, &on, sizeof on));
}

std::optional<Refused> take_refusal(int socket) {
    sockaddr_storage sent_to{};
    // The kernel also returns the packet's own payload, which is not needed.
    std::array<std::byte, 1> payload{};
    iovec data{payload.data(), payload.size()};
    alignas(cmsghdr) std::array<std::byte, control_bytes> control{};
    msghdr message{};
    message.msg_name = &sent_to;
    message.msg_namelen = sizeof sent_to;
    message.msg_iov = &data;
    message.msg_iovlen = 1;
    message.msg_control = control.data();
    message.msg_controllen = control.size();
    if (recvmsg(socket, &message, MSG_ERRQUEUE | MSG_DONTWAIT) < 0) return std::nullopt;
    Refused refused;
    for (cmsghdr* part = CMSG_FIRSTHDR(&message); part != nullptr;
         part = CMSG_NXTHDR(&message, part)) {
        if (is_refusal(*part)) refused.by = endpoint_of_sockaddr(sent_to);
    }
    return refused;
}

}  // namespace scrimp::runtime
