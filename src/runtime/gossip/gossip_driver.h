// Connects a swim::Node to the network: a UDP socket and a TCP acceptor on the same port, and one
// timer. It decides nothing.
//
// A wildcard address, 0.0.0.0 as well as [::], listens on IPv4 and IPv6 with one socket, as Go
// programs do. If the kernel has no IPv6, 0.0.0.0 means IPv4 alone. Packets are sent at once or
// dropped, since queued gossip would be out of date. If a host answers with "port unreachable", the
// node learns it from the kernel's error queue.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/loop/timer.h"
#include "swim/node.h"
#include "swim/types.h"

namespace scrimp::runtime {

// The TCP connections behind a Node's StreamIds. It decides nothing.
//
// There is no read buffer per peer: one scratch buffer serves all reads. Bytes wait in an outbox
// only while the socket does not accept them. When the node closes a stream, its outbox is flushed
// and our side is shut down. Then what the peer still sends is read and dropped for a while,
// because closing a socket with unread bytes makes the kernel discard what the peer has not read
// yet. The number and duration of such drains are limited; beyond that, streams are cut.

/// The limit of unsent bytes per stream: one complete push/pull state of the largest size that a
/// peer accepts (20 MiB), with its encryption. A peer that exceeds it does not read.
inline constexpr std::size_t outbox_bytes_max = 21 * std::size_t{1024 * 1024};

/// The loop may run on after the table is destroyed.
class StreamTable {
  public:
    /// Never called from within dial, write or close.
    struct Events {
        std::function<void(swim::StreamId)> opened;
        std::function<void(swim::StreamId, ByteView)> bytes;
        std::function<void(swim::StreamId, swim::StreamEnd)> closed;
    };

    /// Dialled streams start from `local` if it is a specific address. `scratch` must outlive the
    /// table; its size limits one read.
    StreamTable(boost::asio::io_context& loop, const Endpoint& local, std::span<std::byte> scratch,
                Events events);

    void adopt(swim::StreamId id, boost::asio::ip::tcp::socket socket);
    void dial(swim::StreamId id, const Endpoint& to) { dial(id, to, local_); }
    void dial(swim::StreamId id, const Endpoint& to, const Endpoint& local);
    void write(swim::StreamId id, Bytes bytes);
    void close(swim::StreamId id);
    /// Closes all streams at once, without draining. No event follows, not even for data under way.
    void cut_all();

  private:
    struct Stream {
        explicit Stream(boost::asio::ip::tcp::socket from);
        boost::asio::ip::tcp::socket socket;
        boost::asio::steady_timer patience;
        Bytes outbox;
        std::size_t sent = 0;  ///< How much of the outbox is sent.
        bool connected = false;
        bool wrote = false;
        bool waits_for_room = false;
        bool closing = false;    ///< The node has closed the stream.
        bool peer_done = false;  ///< The peer has shut down its side.
    };

    [[nodiscard]] Stream* find(swim::StreamId id);
    void wait_for_bytes(swim::StreamId id, Stream& stream);
    void read(swim::StreamId id);
    void flush(swim::StreamId id, Stream& stream);
    void wait_for_room(swim::StreamId id, Stream& stream);
    void start_drain(swim::StreamId id, Stream& stream);
    void limit_drain(swim::StreamId id, Stream& stream, Duration longest);
    void end_soon(swim::StreamId id, swim::StreamEnd end);
    void end(swim::StreamId id, swim::StreamEnd end);
    void drop(swim::StreamId id);

    boost::asio::io_context& loop_;
    Endpoint local_;
    std::span<std::byte> scratch_;
    Events events_;
    std::map<swim::StreamId, Stream> streams_;
    std::size_t closing_ = 0;
    Lifetime lifetime_;
};

/// The largest UDP payload, and the limit for one read from a stream.
inline constexpr std::size_t receive_buffer_bytes = 64 * 1024;

/// Another protocol on the TCP port of gossip: one request of a fixed size, and one answer. The
/// node's allowed networks, limits and timeout hold for its connections too.
struct SideProtocol {
    std::byte mark{};  ///< The first byte of a request. No stream of memberlist may begin with it.
    std::size_t request_bytes = 0;
    std::function<Bytes(const Endpoint& from, ByteView request)> answer{};
};

/// A member that is reached at another address than it announces, on the same port.
struct Alias {
    Endpoint announced;
    Endpoint reached;
};
[[nodiscard]] Endpoint reached_at(std::span<const Alias> aliases, Endpoint announced);

/// The loop may run on after the driver is destroyed. `Heard` must not destroy it.
class GossipDriver {
  public:
    /// Receives the node's actions for the layer above: member events, user messages, name
    /// conflicts, and the ends of joins, calls and leaves. It may call any function below except
    /// start().
    using Heard = std::function<void(Instant, const swim::Action&)>;

    /// Binds both sockets. With `bind.port` 0 the kernel chooses a port that is free for both. The
    /// error is a sentence with the address. `may_be_absent`: no interface needs to have it yet.
    [[nodiscard]] static Result<std::unique_ptr<GossipDriver>> open(boost::asio::io_context& loop,
                                                                    const Endpoint& bind,
                                                                    bool may_be_absent = false);

    /// The address that we listen on, with the actual port.
    [[nodiscard]] const Endpoint& bound() const { return listeners_.front().bound; }
    /// Listens at an IPv4 address too, which may not exist yet, and sends to `network` from there.
    /// Nothing is needed if bound() covers it. Call before start().
    [[nodiscard]] Result<void> listen_also(const Endpoint& address, const Network& network);
    /// The node knows only the announced addresses.
    void set_aliases(std::vector<Alias> aliases) { aliases_ = std::move(aliases); }

    /// Starts listening, sending and the node's timer. `node` must live until the next start() or
    /// the end of the driver, and nothing else may call it. A further call replaces the node: the
    /// sockets stay, and the previous node's streams are closed.
    void start(swim::Node& node, Heard heard);

    /// Drops what comes from the members of a cluster that this node has left, which may still try
    /// to reach it. One that turns out to be a member of the present cluster is heard again.
    void ignore(std::vector<Endpoint> former_members) { ignored_ = std::move(former_members); }

    void serve(SideProtocol protocol) { side_ = std::move(protocol); }

    /// Each calls the node's function of the same name and carries out the resulting actions.
    [[nodiscard]] Result<void> join(std::span<const Endpoint> seeds);
    void reconnect(std::span<const Endpoint> endpoints);
    [[nodiscard]] Result<void> push_pull_with(const Endpoint& peer);
    void ask_name(const std::string& name, const Endpoint& endpoint);
    [[nodiscard]] Result<void> force_leave(std::string_view name);
    void leave();
    [[nodiscard]] Result<void> set_metadata(ByteView metadata);
    void set_envelope(wire::Envelope envelope);
    [[nodiscard]] Result<void> introduce_to(std::string_view name);
    [[nodiscard]] Result<void> broadcast(ByteView payload);
    [[nodiscard]] Result<void> send_best_effort(std::string_view name, ByteView payload);
    [[nodiscard]] Result<void> send_reliable(std::string_view name, ByteView payload);

  private:
    struct Listener {
        Endpoint bound;
        boost::asio::ip::udp::socket packets;
        boost::asio::ip::tcp::acceptor acceptor;
        boost::asio::steady_timer accept_pause;
        bool sends_v6;
        std::optional<Network> serves{};  ///< The first one serves all other addresses.
    };

    [[nodiscard]] static Result<Listener> open_listener(boost::asio::io_context& loop,
                                                        const Endpoint& bind, bool may_be_absent);
    GossipDriver(boost::asio::io_context& loop, Listener listener);

    [[nodiscard]] Listener& listener_for(const Endpoint& to);
    [[nodiscard]] Endpoint announced_as(Endpoint reached) const;
    [[nodiscard]] std::unique_ptr<StreamTable> make_stream_table();
    /// With port 0, `from` is the address of a connection.
    [[nodiscard]] bool is_ignored(const Endpoint& from);
    void wait_for_packets(Listener& listener);
    void receive_packets(Listener& listener);
    /// Reports to the node which hosts have refused packets.
    void receive_refusals(Listener& listener);
    void send_packet(const swim::SendPacket& packet);
    void dial(const swim::DialStream& dial);
    void accept(Listener& listener);
    void accept_later(Listener& listener);
    /// Returns whether the bytes are of the side protocol.
    [[nodiscard]] bool take_side_bytes(swim::StreamId id, ByteView bytes);
    /// Carries out the node's actions until there are no more, then arms the timer.
    void run_actions();
    void perform(swim::Action& action);

    boost::asio::io_context& loop_;
    std::unique_ptr<std::byte[]> buffer_;
    std::list<Listener> listeners_;
    std::vector<Alias> aliases_;
    std::unique_ptr<StreamTable> streams_;
    DeadlineTimer timer_;
    swim::Node* node_ = nullptr;
    std::vector<Endpoint> ignored_;
    SideProtocol side_;
    /// Accepted streams that have sent nothing yet, or a part of a request of the side protocol.
    std::map<swim::StreamId, std::pair<Endpoint, Bytes>> side_requests_;
    Heard heard_;
    bool pumping_ = false;
    Lifetime lifetime_;
};

// Refused packets: a host without a listener on the port answers with ICMP or ICMPv6 "port
// unreachable". Linux keeps these answers in the socket's error queue if IP_RECVERR is set. A
// socket for both families needs the option of each. Source: ip(7), ipv6(7).

/// Makes the kernel keep refusals of this UDP socket's packets for take_refusal(). Kernels without
/// this are no error: the failure detector then notices later.
void ask_for_refusals(int socket);

struct Refused {
    /// Where the packet was sent. Empty if the error was not a refusal by the host itself (no
    /// route, packet too large).
    std::optional<Endpoint> by;
};
/// Takes the next error from the queue; empty if there is none. Never blocks.
[[nodiscard]] std::optional<Refused> take_refusal(int socket);

}  // namespace scrimp::runtime
