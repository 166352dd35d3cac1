#include "app/containers/connections.h"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <memory>
#include <system_error>

#include "base/backoff.h"
#include "base/strings.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

/// A container on this machine answers within a millisecond.
constexpr Duration probe_longest = std::chrono::milliseconds{100};
constexpr Backoff probe_backoff{std::chrono::milliseconds{500}, std::chrono::seconds{30}};

/// Returns an errno value, or 0.
int connect_until(int descriptor, const addrinfo& address, Instant until) {
    if (connect(descriptor, address.ai_addr, address.ai_addrlen) != 0 && errno != EINPROGRESS)
        return errno;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - runtime::now()).count();
    pollfd polled{descriptor, POLLOUT, 0};
    if (poll(&polled, 1, std::max(static_cast<int>(left), 1)) <= 0) return ETIMEDOUT;
    int error = 0;
    socklen_t size = sizeof error;
    return getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

/// The error is an errno value.
Result<runtime::UnixStream, int> connect_tcp(const std::string& host, const std::string& port,
                                             Instant until) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* list = nullptr;
    int error = ENXIO;
    if (getaddrinfo(host.c_str(), port.c_str(), &hints, &list) != 0) return tl::unexpected(error);
    const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owned(list, &freeaddrinfo);
    for (const addrinfo* each = list; each != nullptr; each = each->ai_next) {
        runtime::UnixStream stream(
            socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), until);
        error = stream.descriptor() < 0 ? errno : connect_until(stream.descriptor(), *each, until);
        if (error == 0) return stream;
    }
    return tl::unexpected(error);
}

}  // namespace

Result<runtime::UnixStream> connect_to_engine(std::string_view server, Instant until) {
    server = trimmed(server, "/");
    const std::size_t colon = server.ends_with(']') ? std::string_view::npos : server.rfind(':');
    const std::string port(colon == std::string_view::npos ? "2375" : server.substr(colon + 1));
    auto stream = connect_tcp(std::string(trimmed(server.substr(0, colon), "[]")), port, until);
    if (!stream) return fail(std::generic_category().message(stream.error()));
    return *std::move(stream);
}

std::string AddressChooser::choose(const std::vector<std::string>& addresses, std::uint16_t port) {
    Choice& choice = choices_[{addresses, port}];
    choice.is_asked = true;
    if (runtime::now() < choice.retry_at) return choice.address;
    std::string reached;
    for (const std::string& address : addresses) {
        const auto stream = connect_tcp(address, std::to_string(port),
                                        runtime::now() + probe_longest / std::ssize(addresses));
        if (stream) {
            choice.retry_at = never;
            return choice.address = address;
        }
        if (reached.empty() && stream.error() == ECONNREFUSED) reached = address;
    }
    choice.pause = probe_backoff.after(choice.pause);
    choice.retry_at = runtime::now() + choice.pause;
    return choice.address = reached.empty() ? addresses.front() : reached;
}

Instant AddressChooser::end_round() {
    std::erase_if(choices_, [](const auto& each) { return !each.second.is_asked; });
    Instant next = never;
    for (auto& [key, choice] : choices_) {
        choice.is_asked = false;
        next = std::min(next, choice.retry_at);
    }
    return next;
}

}  // namespace scrimp::app
