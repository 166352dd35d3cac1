#include "runtime/drivers/upstream_sockets.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "runtime/loop/socket_address.h"

namespace scrimp::runtime {

using boost::asio::ip::tcp;
using boost::system::error_code;
using service::PortAnswer;

namespace {

constexpr std::size_t tries_max = 3;
constexpr Duration between_tries = port_patience / 4;

/// Empty if the error is on our side and says nothing about the port.
std::optional<PortAnswer> answer_of(const error_code& error) {
    if (!error) return PortAnswer::Open;
    if (error == boost::asio::error::connection_refused ||
        error == boost::asio::error::connection_reset) {
        return PortAnswer::Refused;
    }
    if (error == boost::asio::error::host_unreachable ||
        error == boost::asio::error::network_unreachable) {
        return PortAnswer::Unreachable;
    }
    if (error == boost::asio::error::timed_out) return PortAnswer::Silent;
    return std::nullopt;
}

/// Whether the connection is established although its handler has not run yet: the event loop may
/// have been blocked for longer than the timeout.
bool is_connected(tcp::socket& socket) {
    if (!socket.is_open()) return false;
    pollfd watched{.fd = socket.native_handle(), .events = POLLOUT, .revents = 0};
    return ::poll(&watched, 1, 0) == 1 && (watched.revents & (POLLERR | POLLHUP)) == 0;
}

}  // namespace

struct PortProber::Probe {
    Probe(boost::asio::io_context& loop, service::ProbePort what)
        : asked(std::move(what)), timer(loop) {}

    service::ProbePort asked;
    boost::asio::steady_timer timer;
    std::vector<tcp::socket> sockets;  ///< One for each attempt so far.
    bool over = false;
};

PortProber::PortProber(boost::asio::io_context& loop, Done done)
    : loop_(loop), done_(std::move(done)) {}

PortProber::~PortProber() {
    for (const std::shared_ptr<Probe>& probe : running_) probe->over = true;
}

void PortProber::probe(const service::ProbePort& probe) {
    probe.is_urgent ? waiting_.push_front(probe) : waiting_.push_back(probe);
    begin();
}

void PortProber::begin() {
    while (!waiting_.empty() && running_.size() < port_probes_max) {
        auto probe = std::make_shared<Probe>(loop_, std::move(waiting_.front()));
        waiting_.pop_front();
        probe->sockets.reserve(tries_max);  // Sockets must not move while they connect.
        running_.insert(probe);
        try_once(probe);
    }
}

void PortProber::try_once(const std::shared_ptr<Probe>& probe) {
    const bool is_last = probe->sockets.size() == tries_max;
    if (is_last) {
        for (tcp::socket& socket : probe->sockets) {
            if (is_connected(socket)) return finish(probe, PortAnswer::Open);
        }
        return finish(probe, PortAnswer::Silent);
    }
    tcp::socket& socket = probe->sockets.emplace_back(loop_);
    const Duration rest = port_patience - between_tries * (tries_max - 1);
    probe->timer.expires_after(probe->sockets.size() == tries_max ? rest : between_tries);
    probe->timer.async_wait([this, probe](const error_code& error) {
        if (!error && !probe->over) try_once(probe);
    });
    socket.async_connect(socket_endpoint<tcp>(probe->asked.endpoint, false),
                         [this, probe](const error_code& error) {
                             if (probe->over) return;
                             // An error on our side must not count against the upstream.
                             finish(probe, answer_of(error).value_or(PortAnswer::Open));
                         });
}

void PortProber::finish(const std::shared_ptr<Probe>& probe, PortAnswer answer) {
    probe->over = true;
    probe->timer.cancel();
    for (tcp::socket& socket : probe->sockets) {
        error_code ignored;
        socket.close(ignored);
    }
    running_.erase(probe);
    done_(probe->asked, answer);
    begin();
}

namespace {

/// The kernel puts at most 32 kB into one message of a dump.
constexpr std::size_t answer_bytes_max = 32 * 1024;
/// The kernel answers at once or not at all.
constexpr timeval answer_longest{.tv_sec = 1, .tv_usec = 0};
/// The states in which a request may be waiting: all but listening and closed ones.
constexpr std::uint32_t waiting_states =
    1U << TCP_ESTABLISHED | 1U << TCP_SYN_SENT | 1U << TCP_FIN_WAIT1 | 1U << TCP_FIN_WAIT2 |
    1U << TCP_CLOSE_WAIT | 1U << TCP_LAST_ACK | 1U << TCP_CLOSING;

struct Request {
    nlmsghdr header{};
    inet_diag_req_v2 body{};
};

class Socket {
  public:
    Socket() : descriptor_(socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG)) {
        setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &answer_longest, sizeof answer_longest);
    }
    ~Socket() {
        if (descriptor_ >= 0) close(descriptor_);
    }
    Socket(const Socket&) = delete;
    Socket& operator=(const Socket&) = delete;

    [[nodiscard]] bool send(const Request& request) const {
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

/// The connections to `to`.
Result<std::vector<inet_diag_msg>> connections(const Socket& netlink, const Endpoint& to,
                                               std::uint8_t family) {
    Request request = request_of(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);
    request.body.sdiag_family = family;
    request.body.idiag_states = waiting_states;
    request.body.id.idiag_dport = htons(to.port);  // The kernel filters by port.
    if (!netlink.send(request)) return failure("the kernel takes no question", errno);
    const Bytes wanted = to.ip_bytes();
    std::vector<inet_diag_msg> found;
    alignas(nlmsghdr) std::array<char, answer_bytes_max> room;
    while (const std::optional<std::size_t> got = netlink.receive(room)) {
        auto left = static_cast<unsigned>(*got);
        for (auto* header = reinterpret_cast<nlmsghdr*>(room.data()); NLMSG_OK(header, left);
             header = NLMSG_NEXT(header, left)) {
            if (header->nlmsg_type == NLMSG_DONE) return found;
            if (header->nlmsg_type == NLMSG_ERROR) {
                const auto* error = static_cast<const nlmsgerr*>(NLMSG_DATA(header));
                return failure("the kernel does not tell its connections", -error->error);
            }
            const auto* message = static_cast<const inet_diag_msg*>(NLMSG_DATA(header));
            const bool is_wanted =
                message->id.idiag_dport == htons(to.port) &&
                std::memcmp(message->id.idiag_dst, wanted.data(), wanted.size()) == 0;
            if (is_wanted) found.push_back(*message);
        }
    }
    return failure("the kernel does not tell its connections", errno);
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

}  // namespace

Result<std::size_t> destroy_connections(const Endpoint& to) {
    const auto family = static_cast<std::uint8_t>(to.is_ipv4() ? AF_INET : AF_INET6);
    const Socket netlink;
    const auto found = connections(netlink, to, family);
    if (!found) return tl::unexpected(found.error());
    std::size_t severed = 0;
    for (const inet_diag_msg& connection : *found) {
        const int error = destroy(netlink, connection);
        if (error == 0) ++severed;
        if (error == EPERM) {
            return fail("connections cannot be ended without the right to (CAP_NET_ADMIN)");
        }
        if (error == EOPNOTSUPP) return fail("this kernel ends no connections of others");
        // Other errors mean that the connection has closed meanwhile.
    }
    return severed;
}

}  // namespace scrimp::runtime
