#include "runtime/host/systemd.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "base/ascii.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

/// Longer than any real WatchdogSec, and far below what overflows a Duration.
constexpr std::int64_t longest_usec = std::chrono::microseconds{std::chrono::hours{24}}.count();

std::optional<std::int64_t> number_in_variable(const char* variable) {
    const char* const value = std::getenv(variable);
    if (value == nullptr) return std::nullopt;
    return ascii::parse_integer<std::int64_t>(value);
}

/// Half of WatchdogSec; zero if there is no watchdog, or if it watches another process.
Duration period_asked() {
    const std::optional<std::int64_t> patience = number_in_variable("WATCHDOG_USEC");
    if (!patience || *patience < 2 || *patience > longest_usec) return Duration::zero();
    if (number_in_variable("WATCHDOG_PID").value_or(::getpid()) != ::getpid())
        return Duration::zero();
    return std::chrono::microseconds{*patience / 2};
}

/// SD_LISTEN_FDS_START: the first descriptor after the standard ones.
constexpr int first_passed_descriptor = 3;

}  // namespace

bool is_supervised() {
    return std::getenv("NOTIFY_SOCKET") != nullptr;
}

void notify_supervisor(std::string_view state) {
    const char* const named = std::getenv("NOTIFY_SOCKET");
    if (named == nullptr) return;
    const std::string_view path(named);
    sockaddr_un address{};
    if (path.empty() || path.size() >= sizeof(address.sun_path)) return;
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path, path.data(), path.size());
    if (path.front() == '@') address.sun_path[0] = '\0';  // An abstract socket.
    const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (socket < 0) return;
    const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
    static_cast<void>(::sendto(socket, state.data(), state.size(), MSG_NOSIGNAL | MSG_DONTWAIT,
                               reinterpret_cast<const sockaddr*>(&address), length));
    ::close(socket);
}

void notify_reloading(Instant now) {
    const auto since =
        std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch());
    // systemd requires both fields in one message.
    notify_supervisor("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(since.count()));
}

Watchdog::Watchdog(boost::asio::io_context& loop)
    : timer_(loop, [this](Instant now) { notify_systemd(now); }), period_(period_asked()) {
    if (period_ > Duration::zero()) notify_systemd(runtime::now());
}

void Watchdog::notify_systemd(Instant now) {
    notify_supervisor("WATCHDOG=1");
    timer_.arm(now + period_);
}

Result<int> passed_socket() {
    const char* const pid = std::getenv("LISTEN_PID");
    const char* const count = std::getenv("LISTEN_FDS");
    if (pid == nullptr || count == nullptr || pid != std::to_string(getpid())) {
        return fail("no socket was passed; it is started by systemd's scrimplb-activate.socket");
    }
    if (std::strcmp(count, "1") != 0) return fail("expected one socket, not " + std::string(count));
    int listens = 0;
    socklen_t size = sizeof listens;
    const int socket = first_passed_descriptor;
    if (getsockopt(socket, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size) != 0 || listens == 0) {
        return fail("the descriptor that was passed is not a listening socket");
    }
    fcntl(socket, F_SETFD, FD_CLOEXEC);
    // Programs that we start must not believe that they were socket-activated.
    for (const char* name : {"LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES"}) unsetenv(name);
    return socket;
}

void hold_back_signals() {
    sigset_t held;
    sigemptyset(&held);
    for (const int signal : {SIGTERM, SIGINT}) sigaddset(&held, signal);
    sigprocmask(SIG_BLOCK, &held, nullptr);
}

bool is_asked(int socket, std::chrono::nanoseconds longest) {
    const auto whole = std::chrono::floor<std::chrono::seconds>(longest);
    sigset_t none;
    sigemptyset(&none);
    while (true) {
        pollfd file{.fd = socket, .events = POLLIN, .revents = 0};
        const timespec patience{.tv_sec = whole.count(), .tv_nsec = (longest - whole).count()};
        const int ready = ppoll(&file, 1, &patience, &none);
        if (ready >= 0 || errno != EINTR) return ready > 0;
    }
}

}  // namespace scrimp::runtime
