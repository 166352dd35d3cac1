#include "runtime/host/socket_table.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace scrimp::runtime {
namespace {

/// The kernel puts at most 32 kB into one message of a dump.
constexpr std::size_t answer_bytes_max = 32 * 1024;
/// The kernel answers at once or not at all.
constexpr timeval netlink_timeout{.tv_sec = 1, .tv_usec = 0};
/// The states in which a request may be waiting: all but listening and closed ones.
constexpr std::uint32_t waiting_states =
    1U << TCP_ESTABLISHED | 1U << TCP_SYN_SENT | 1U << TCP_FIN_WAIT1 | 1U << TCP_FIN_WAIT2 |
    1U << TCP_CLOSE_WAIT | 1U << TCP_LAST_ACK | 1U << TCP_CLOSING;

/// The value of idiag_timer for a socket that waits to send a keepalive probe.
constexpr std::uint8_t keepalive_timer = 2;

struct Request {
    nlmsghdr header{};
    inet_diag_req_v2 body{};
};

class Socket {
  public:
    Socket() : descriptor_(socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG)) {
        setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &netlink_timeout, sizeof netlink_timeout);
    }
    ~Socket() {
        if (descriptor_ >= 0) close(descriptor_);
    }
    Socket(const Socket&) = delete;
    Socket& operator=(const Socket&) = delete;

    [[nodiscard]] bool send(const auto& request) const {
        return ::send(descriptor_, &request, sizeof request, 0) == sizeof request;
    }
    [[nodiscard]] std::optional<std::size_t> receive(std::span<char> room) const {
        const ssize_t got = recv(descriptor_, room.data(), room.size(), 0);
        return got < 0 ? std::nullopt : std::optional(static_cast<std::size_t>(got));
    }

  private:
    int descriptor_;
};

Request request_of(std::uint16_t type, int flags) {
    Request request;
    request.header.nlmsg_len = sizeof request;
    request.header.nlmsg_type = type;
    request.header.nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags);
    request.body.sdiag_protocol = IPPROTO_TCP;
    return request;
}

tl::unexpected<Error> failure(const char* what, int number) {
    return fail(std::string(what) + ": " + std::strerror(number));
}

/// Calls `visit` with the message of each socket that matches `request`.
template <class Visit>
Result<void> for_each_socket(const Socket& netlink, const auto& request, const Visit& visit) {
    if (!netlink.send(request)) return failure("cannot ask the kernel for its sockets", errno);
    alignas(nlmsghdr) std::array<char, answer_bytes_max> room;
    while (const std::optional<std::size_t> got = netlink.receive(room)) {
        auto left = static_cast<unsigned>(*got);
        for (auto* header = reinterpret_cast<nlmsghdr*>(room.data()); NLMSG_OK(header, left);
             header = NLMSG_NEXT(header, left)) {
            if (header->nlmsg_type == NLMSG_DONE || header->nlmsg_type == NLMSG_ERROR) {
                // Both begin with 0 or a negative errno value.
                const int error = -*static_cast<const int*>(NLMSG_DATA(header));
                if (error == 0) return {};
                return failure("the kernel does not list its sockets", error);
            }
            visit(header);
        }
    }
    return failure("the kernel does not list its sockets", errno);
}

/// The sockets that match `request` and that `is_wanted` accepts.
template <class IsWanted>
Result<std::vector<inet_diag_msg>> dump(const Socket& netlink, const Request& request,
                                        const IsWanted& is_wanted) {
    std::vector<inet_diag_msg> found;
    const auto take = [&](nlmsghdr* header) {
        const auto* message = static_cast<const inet_diag_msg*>(NLMSG_DATA(header));
        if (is_wanted(*message)) found.push_back(*message);
    };
    return for_each_socket(netlink, request, take).map([&found] { return std::move(found); });
}

/// Whether the Unix socket in this message has the path or the inode. The server may have bound
/// another path to the same file, through a symbolic link or in a container.
bool is_bound_to(nlmsghdr* header, const std::string& path, std::optional<std::uint32_t> inode) {
    auto* attribute =
        reinterpret_cast<rtattr*>(static_cast<unix_diag_msg*>(NLMSG_DATA(header)) + 1);
    auto left = static_cast<unsigned>(header->nlmsg_len - NLMSG_LENGTH(sizeof(unix_diag_msg)));
    for (; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left)) {
        const void* const data = RTA_DATA(attribute);
        if (attribute->rta_type == UNIX_DIAG_VFS &&
            static_cast<const unix_diag_vfs*>(data)->udiag_vfs_ino == inode)
            return true;
        if (attribute->rta_type != UNIX_DIAG_NAME) continue;
        const std::string_view name(static_cast<const char*>(data), RTA_PAYLOAD(attribute));
        if (name.substr(0, name.find('\0')) == path) return true;
    }
    return false;
}

/// Returns the first number of the attribute, or 0.
std::uint32_t unix_attribute_in(nlmsghdr* header, unsigned type) {
    auto* attribute =
        reinterpret_cast<rtattr*>(static_cast<unix_diag_msg*>(NLMSG_DATA(header)) + 1);
    auto left = static_cast<unsigned>(header->nlmsg_len - NLMSG_LENGTH(sizeof(unix_diag_msg)));
    for (; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left)) {
        if (attribute->rta_type == type)
            return *static_cast<const std::uint32_t*>(RTA_DATA(attribute));
    }
    return 0;
}

/// Returns the inode of the socket at the other end, or 0.
std::uint32_t unix_peer_in(nlmsghdr* header) {
    return unix_attribute_in(header, UNIX_DIAG_PEER);
}

/// Returns what `read` finds in each socket that is bound to `path` and has this state.
Result<std::vector<std::uint32_t>> unix_peers(const std::string& path, unsigned state,
                                              std::uint32_t (*read)(nlmsghdr*) = unix_peer_in) {
    struct {
        nlmsghdr header{};
        unix_diag_req body{};
    } request;
    request.header = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP).header;
    request.header.nlmsg_len = sizeof request;
    request.body.sdiag_family = AF_UNIX;
    request.body.udiag_states = 1U << state;
    request.body.udiag_show = UDIAG_SHOW_NAME | UDIAG_SHOW_VFS | UDIAG_SHOW_PEER | UDIAG_SHOW_RQLEN;
    struct stat file{};
    std::optional<std::uint32_t> inode;
    if (stat(path.c_str(), &file) == 0) inode = static_cast<std::uint32_t>(file.st_ino);
    std::vector<std::uint32_t> peers;
    const auto take = [&](nlmsghdr* header) {
        if (is_bound_to(header, path, inode)) peers.push_back(read(header));
    };
    return for_each_socket(Socket(), request, take).map([&peers] { return std::move(peers); });
}

Result<std::size_t> count_unix_sockets(const std::string& path, unsigned state) {
    return unix_peers(path, state).map([](const auto& peers) { return peers.size(); });
}

Request connections_request(const Endpoint& to) {
    Request request = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
    request.body.sdiag_family = to.is_ipv4() ? AF_INET : AF_INET6;
    request.body.idiag_states = waiting_states;
    request.body.id.idiag_dport = htons(to.port);  // The kernel filters by port.
    return request;
}

bool leads_to(const inet_diag_msg& connection, const Endpoint& to) {
    const Bytes wanted = to.ip_bytes();
    return connection.id.idiag_dport == htons(to.port) &&
           std::memcmp(connection.id.idiag_dst, wanted.data(), wanted.size()) == 0;
}

/// The kernel's tcp_info. The C library declares too few of its members, and <linux/tcp.h>
/// conflicts with the library's header.
struct TcpInfo {
    std::array<std::byte, offsetof(tcp_info, tcpi_last_data_sent)> unused_state;
    std::uint32_t last_data_sent;
    std::uint32_t last_ack_sent;
    std::uint32_t last_data_recv;
    std::uint32_t last_ack_recv;
    std::array<std::byte, 68> unused_metrics;
    std::uint64_t bytes_received;
    std::array<std::byte, 20> unused_counters;
    std::uint32_t data_segs_out;
};
static_assert(offsetof(TcpInfo, bytes_received) == 128);

TcpInfo tcp_info_in(nlmsghdr* header) {
    auto* const message = static_cast<inet_diag_msg*>(NLMSG_DATA(header));
    TcpInfo info{};
    auto* attribute = reinterpret_cast<rtattr*>(message + 1);
    auto left = static_cast<unsigned>(header->nlmsg_len - NLMSG_LENGTH(sizeof *message));
    for (; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left)) {
        if (attribute->rta_type != INET_DIAG_INFO) continue;
        std::memcpy(&info, RTA_DATA(attribute),
                    std::min<std::size_t>(sizeof info, RTA_PAYLOAD(attribute)));
    }
    return info;
}

OutgoingConnection connection_in(nlmsghdr* header) {
    using std::chrono::milliseconds;
    const auto* const message = static_cast<const inet_diag_msg*>(NLMSG_DATA(header));
    const TcpInfo info = tcp_info_in(header);
    OutgoingConnection connection{.inode = message->idiag_inode,
                                  .user = message->idiag_uid,
                                  .has_unread_data = message->idiag_rqueue > 0,
                                  .bytes_received = info.bytes_received,
                                  .since_sent = milliseconds(info.last_data_sent),
                                  .since_received = milliseconds(info.last_data_recv),
                                  .since_acknowledged = milliseconds(info.last_ack_recv),
                                  .segments_sent = info.data_segs_out,
                                  .has_server_closed = message->idiag_state == TCP_CLOSE_WAIT};
    if (message->idiag_timer == 0 || message->idiag_timer == keepalive_timer)
        connection.has_keepalive = message->idiag_timer == keepalive_timer;
    return connection;
}

bool is_long_lived(const inet_diag_msg* message, const TcpInfo& info, LongLived sign) {
    constexpr std::uint32_t silent_milliseconds = 5000;
    if (info.bytes_received == 0) return false;  // The response has not begun.
    if (sign == LongLived::HasKeepalive) return message->idiag_timer == keepalive_timer;
    // Within one tick of the kernel's clock, the order is certain only for the first request.
    const bool has_server_sent_last =
        info.last_data_recv < info.last_data_sent || info.data_segs_out == 1;
    return has_server_sent_last && message->idiag_rqueue == 0 &&
           info.last_data_recv >= silent_milliseconds;
}

/// Returns 0 or an errno value.
int destroy(const Socket& netlink, const inet_diag_msg& connection) {
    Request request = request_of(SOCK_DESTROY, NLM_F_ACK);
    request.body.sdiag_family = connection.idiag_family;
    request.body.id = connection.id;
    if (!netlink.send(request)) return errno;
    alignas(nlmsghdr) std::array<char, 1024> room;
    const std::optional<std::size_t> got = netlink.receive(room);
    if (!got) return errno;
    const auto* header = reinterpret_cast<const nlmsghdr*>(room.data());
    if (!NLMSG_OK(header, *got) || header->nlmsg_type != NLMSG_ERROR) return EPROTO;
    return -static_cast<const nlmsgerr*>(NLMSG_DATA(header))->error;
}

/// Returns the connections of both address families that `is_wanted` accepts.
Result<std::vector<inet_diag_msg>> dump_connections(const auto& is_wanted) {
    std::vector<inet_diag_msg> all;
    for (const int family : {AF_INET, AF_INET6}) {
        Request request = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
        request.body.sdiag_family = static_cast<std::uint8_t>(family);
        request.body.idiag_states = waiting_states;
        const auto found = dump(Socket(), request, is_wanted);
        if (!found) return tl::unexpected(found.error());
        all.insert(all.end(), found->begin(), found->end());
    }
    return all;
}

Result<std::size_t> destroy_all(const std::vector<inet_diag_msg>& connections) {
    const Socket netlink;
    std::size_t severed = 0;
    for (const inet_diag_msg& connection : connections) {
        const int error = destroy(netlink, connection);
        if (error == 0) ++severed;
        if (error == EPERM) {
            return fail("closing them needs CAP_NET_ADMIN");
        }
        if (error == EOPNOTSUPP) {
            return fail("this kernel cannot close connections of other processes");
        }
        // Other errors mean that the connection has closed meanwhile.
    }
    return severed;
}

Result<std::size_t> destroy_selected(const Endpoint& to, const auto& is_selected) {
    const auto is_wanted = [&](const inet_diag_msg& each) {
        return leads_to(each, to) && is_selected(each);
    };
    return dump(Socket(), connections_request(to), is_wanted).and_then(destroy_all);
}

}  // namespace

Result<std::vector<TcpListener>> tcp_listeners() {
    const Socket netlink;
    std::vector<TcpListener> listeners;
    for (const int family : {AF_INET, AF_INET6}) {
        Request request = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
        request.body.sdiag_family = static_cast<std::uint8_t>(family);
        request.body.idiag_states = 1U << TCP_LISTEN;
        const auto found = dump(netlink, request, [](const inet_diag_msg&) { return true; });
        if (!found) return tl::unexpected(found.error());
        for (const inet_diag_msg& each : *found) {
            const ByteView ip =
                std::as_bytes(std::span(each.id.idiag_src)).first(family == AF_INET ? 4 : 16);
            const auto address = endpoint_from_bytes(ip, ntohs(each.id.idiag_sport));
            if (address) listeners.push_back({*address, each.idiag_inode});
        }
    }
    return listeners;
}

Result<std::size_t> count_connections(const Endpoint& to) {
    return classify_connections(to, LongLived::IsSilent).map(&ConnectionCounts::all);
}

Result<ConnectionCounts> classify_connections(const Endpoint& to, LongLived sign) {
    Request request = connections_request(to);
    request.body.idiag_states = 1U << TCP_ESTABLISHED;
    request.body.idiag_ext = 1U << (INET_DIAG_INFO - 1);
    ConnectionCounts counts;
    const auto take = [&](nlmsghdr* header) {
        const auto* const message = static_cast<const inet_diag_msg*>(NLMSG_DATA(header));
        if (!leads_to(*message, to)) return;
        const TcpInfo info = tcp_info_in(header);
        ++counts.all;
        counts.bytes_received += info.bytes_received;
        if (is_long_lived(message, info, sign)) ++counts.long_lived;
    };
    return for_each_socket(Socket(), request, take).map([&counts] { return counts; });
}

Result<std::size_t> count_unix_connections(const std::string& path) {
    return count_unix_sockets(path, TCP_ESTABLISHED);
}

Result<std::vector<OutgoingConnection>> list_connections(const Endpoint& to) {
    Request request = connections_request(to);
    request.body.idiag_ext = 1U << (INET_DIAG_INFO - 1);
    std::vector<OutgoingConnection> all;
    const auto take = [&](nlmsghdr* header) {
        const auto* const message = static_cast<const inet_diag_msg*>(NLMSG_DATA(header));
        if (leads_to(*message, to) && message->idiag_inode != 0)
            all.push_back(connection_in(header));
    };
    return for_each_socket(Socket(), request, take).map([&all] { return std::move(all); });
}

Result<void> visit_connections(
    const std::function<void(const Endpoint&, const OutgoingConnection&)>& visit) {
    const auto take = [&visit](nlmsghdr* header) {
        const auto* const message = static_cast<const inet_diag_msg*>(NLMSG_DATA(header));
        const ByteView ip = std::as_bytes(std::span(message->id.idiag_dst))
                                .first(message->idiag_family == AF_INET ? 4 : 16);
        const auto peer = endpoint_from_bytes(ip, ntohs(message->id.idiag_dport));
        if (peer && message->idiag_inode != 0) visit(*peer, connection_in(header));
    };
    const Socket netlink;
    for (const int family : {AF_INET, AF_INET6}) {
        Request request = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
        request.body.sdiag_family = static_cast<std::uint8_t>(family);
        // A connection that is still being opened has not carried a request.
        request.body.idiag_states = waiting_states & ~(1U << TCP_SYN_SENT);
        request.body.idiag_ext = 1U << (INET_DIAG_INFO - 1);
        if (auto listed = for_each_socket(netlink, request, take); !listed) return listed;
    }
    return {};
}

Result<std::vector<OutgoingConnection>> list_unix_connections(const std::string& path) {
    return unix_peers(path, TCP_ESTABLISHED).map([](const auto& peers) {
        std::vector<OutgoingConnection> all;
        for (const std::uint32_t inode : peers) {
            if (inode != 0) all.push_back({.inode = inode});
        }
        return all;
    });
}

Result<std::vector<OutgoingConnection>> list_connections_to(const std::string& address) {
    if (address.starts_with('/')) return list_unix_connections(address);
    const auto endpoint = parse_endpoint(address);
    if (!endpoint) return fail("the target must be an IP address with a port, or a path");
    return list_connections(*endpoint);
}

Result<std::set<std::uint16_t>> connected_ports() {
    std::set<std::uint16_t> ports;
    const auto take = [&ports](nlmsghdr* header) {
        ports.insert(ntohs(static_cast<const inet_diag_msg*>(NLMSG_DATA(header))->id.idiag_dport));
    };
    for (const int family : {AF_INET, AF_INET6}) {
        Request request = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
        request.body.sdiag_family = static_cast<std::uint8_t>(family);
        request.body.idiag_states = waiting_states;
        const Result<void> listed = for_each_socket(Socket(), request, take);
        if (!listed) return tl::unexpected(listed.error());
    }
    return ports;
}

std::vector<std::uint32_t> connections_before_backlog(const std::string& path) {
    const auto backlogs = unix_peers(path, TCP_LISTEN, [](nlmsghdr* header) {
        return unix_attribute_in(header, UNIX_DIAG_RQLEN);
    });
    if (!backlogs || std::ranges::count(*backlogs, 0U) == std::ssize(*backlogs)) return {};
    auto inodes = unix_peers(path, TCP_ESTABLISHED, [](nlmsghdr* header) -> std::uint32_t {
                      return static_cast<unix_diag_msg*>(NLMSG_DATA(header))->udiag_ino;
                  }).value_or(std::vector<std::uint32_t>());
    std::ranges::sort(inodes);
    return inodes;
}

bool has_unix_listener(const std::string& path) {
    if (count_unix_sockets(path, TCP_LISTEN).value_or(0) > 0) return true;
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    const int probe = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (probe < 0) return false;
    const bool is_connected =
        connect(probe, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    close(probe);
    return is_connected;
}

Result<std::size_t> destroy_connections(const Endpoint& to) {
    return destroy_selected(to, [](const inet_diag_msg&) { return true; });
}

Result<std::size_t> destroy_outgoing_connections(const Endpoint& to,
                                                 const std::set<std::uint32_t>& inodes) {
    const auto listeners = tcp_listeners();
    if (!listeners) return tl::unexpected(listeners.error());
    return destroy_selected(to, [&](const inet_diag_msg& connection) {
        const auto has_accepted_it = [&](const TcpListener& listener) {
            return listener.address.port == ntohs(connection.id.idiag_sport);
        };
        return inodes.contains(connection.idiag_inode) &&
               std::ranges::none_of(*listeners, has_accepted_it);
    });
}

Result<std::vector<IncomingConnection>> list_incoming_connections(
    const std::set<std::uint16_t>& ports) {
    const auto found = dump_connections([&ports](const inet_diag_msg& each) {
        return each.idiag_inode != 0 && ports.contains(ntohs(each.id.idiag_sport));
    });
    if (!found) return tl::unexpected(found.error());
    std::vector<IncomingConnection> all;
    for (const inet_diag_msg& each : *found) {
        const ByteView ip = std::as_bytes(std::span(each.id.idiag_dst))
                                .first(each.idiag_family == AF_INET ? 4 : 16);
        const auto peer = endpoint_from_bytes(ip, ntohs(each.id.idiag_dport));
        if (peer) all.push_back({*peer, each.idiag_inode, each.idiag_uid});
    }
    return all;
}

Result<std::size_t> destroy_incoming_connections(const std::set<std::uint32_t>& inodes) {
    return dump_connections(
               [&inodes](const inet_diag_msg& each) { return inodes.contains(each.idiag_inode); })
        .and_then(destroy_all);
}

}  // namespace scrimp::runtime
