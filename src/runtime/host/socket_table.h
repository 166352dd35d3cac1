// The kernel's table of sockets, by sock_diag(7), as `ss` uses it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"

namespace scrimp::runtime {

struct TcpListener {
    Endpoint address;
    std::uint32_t inode = 0;  ///< As in the links of /proc/PID/fd.
};

/// All listening sockets of this network namespace. The cost does not grow with the number of
/// connections, unlike that of /proc/net/tcp. Fails if the kernel lacks sock_diag, or forbids it.
[[nodiscard]] Result<std::vector<TcpListener>> tcp_listeners();

/// This machine's established connections to `to`.
[[nodiscard]] Result<std::size_t> count_connections(const Endpoint& to);

/// Says how a proxy's WebSockets and event streams differ from its other connections.
enum class LongLived : std::uint8_t {
    HasKeepalive,  ///< Only they use TCP keepalive.
    IsSilent,      ///< The server has sent last, and nothing has happened for five seconds.
};

struct ConnectionCounts {
    std::size_t all = 0;
    std::size_t long_lived = 0;
    std::uint64_t bytes_received = 0;  ///< By all of them together.
};
[[nodiscard]] Result<ConnectionCounts> classify_connections(const Endpoint& to, LongLived sign);

/// The connections of this network namespace to the Unix socket at `path`, whether the server has
/// accepted them or not.
[[nodiscard]] Result<std::size_t> count_unix_connections(const std::string& path);

/// The client's side of a connection. For a Unix socket, the kernel reports only the inode.
struct OutgoingConnection {
    std::uint32_t inode = 0;
    std::optional<std::uint32_t> user{};
    std::optional<bool> has_keepalive{};  ///< Unknown while another of TCP's timers is running.
    bool has_unread_data = false;
    std::uint64_t bytes_received = 0;
    Duration since_sent{};
    Duration since_received{};
    Duration since_acknowledged{};
    std::uint32_t segments_sent = 0;  ///< Only those with data.
    bool has_server_closed = false;
};
/// Returns the connections to `to` that a process still holds, including half-closed ones.
[[nodiscard]] Result<std::vector<OutgoingConnection>> list_connections(const Endpoint& to);
/// Calls `visit` with the peer of every TCP connection that a process still holds.
[[nodiscard]] Result<void> visit_connections(
    const std::function<void(const Endpoint&, const OutgoingConnection&)>& visit);
/// Returns the connections to the Unix socket at `path` that the server has accepted.
[[nodiscard]] Result<std::vector<OutgoingConnection>> list_unix_connections(
    const std::string& path);
/// Calls one of those two. `address` is an IP address with a port, or an absolute path.
[[nodiscard]] Result<std::vector<OutgoingConnection>> list_connections_to(
    const std::string& address);
/// Returns the remote ports of all TCP connections, with one walk through the kernel's table.
[[nodiscard]] Result<std::set<std::uint16_t>> connected_ports();

/// Whether a process is known to listen on the Unix socket at `path`. One in another network
/// namespace is found only if this process may connect to it.
[[nodiscard]] bool has_unix_listener(const std::string& path);
/// Returns the sorted inodes of the connections that the listener at `path` has accepted, if
/// further ones are waiting to be accepted.
[[nodiscard]] std::vector<std::uint32_t> connections_before_backlog(const std::string& path);

/// Closes this machine's connections to a host that no longer answers, and returns their number.
///
/// nginx may have sent a request to that host over a kept-alive connection. It then waits for
/// proxy_read_timeout, a minute, and no directive or reload shortens that. When the kernel closes
/// the connection, nginx sees an error at once and still has time to try another backend.
///
/// Both ends of each connection see an error and receive no further byte. Sockets that listen at
/// `to` stay open. Fails, in a sentence, and closes nothing without CAP_NET_ADMIN, or without Linux
/// 4.9 and CONFIG_INET_DIAG_DESTROY, which Debian sets.
///
/// Cost: the kernel walks its table of connections once; some milliseconds with 100,000 of them.
[[nodiscard]] Result<std::size_t> destroy_connections(const Endpoint& to);

/// As above, but closes only the sockets with these inodes, and none that a listener has accepted.
[[nodiscard]] Result<std::size_t> destroy_outgoing_connections(
    const Endpoint& to, const std::set<std::uint32_t>& inodes);

/// The server's side of a connection.
struct IncomingConnection {
    Endpoint peer{};
    std::uint32_t inode = 0;
    std::uint32_t user = 0;
};
/// Returns the TCP connections that processes have accepted at these ports.
[[nodiscard]] Result<std::vector<IncomingConnection>> list_incoming_connections(
    const std::set<std::uint16_t>& ports);
/// Closes the TCP connections with these inodes. Fails like destroy_connections().
[[nodiscard]] Result<std::size_t> destroy_incoming_connections(
    const std::set<std::uint32_t>& inodes);

}  // namespace scrimp::runtime
