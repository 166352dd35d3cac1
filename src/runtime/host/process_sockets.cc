#include "runtime/host/process_sockets.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>

#include "base/ascii.h"
#include "base/lines.h"

namespace scrimp::runtime {

std::optional<SocketsByInode> sockets_of_process(const std::filesystem::path& process) {
    namespace fs = std::filesystem;
    const auto number_of = [](const fs::path& path) {
        return ascii::parse_integer<int>(path.filename().string()).value_or(0);
    };
    SocketsByInode sockets;
    std::error_code error;  // Processes end and close their sockets at any time.
    for (fs::directory_iterator at(process / "fd", error), end; at != end; at.increment(error)) {
        const std::string link = fs::read_symlink(at->path(), error);
        if (error == std::errc::permission_denied) break;
        std::string_view rest = link;
        if (!skip(rest, "socket:[")) continue;
        if (const auto inode = ascii::parse_integer<std::uint32_t>(take_until(rest, ']')))
            sockets[*inode] = {number_of(process), number_of(at->path())};
    }
    if (error == std::errc::permission_denied) return std::nullopt;
    return sockets;
}

std::uint64_t process_started_at(const std::filesystem::path& process) {
    constexpr int start_time_field = 22;
    constexpr std::uint64_t tick_milliseconds = 10;  // _SC_CLK_TCK is 100 on every Linux.
    std::ifstream in(process / "stat");
    std::string line;
    std::getline(in, line);
    // The second field is the process's name in parentheses, which may contain any character.
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    std::string skipped;
    for (int field = 3; field < start_time_field; ++field) fields >> skipped;
    std::uint64_t ticks = 0;
    fields >> ticks;
    return ticks * tick_milliseconds;
}

Result<Descriptor> borrow_socket(std::uint32_t inode, const HeldSocket& held) {
    const Descriptor process(static_cast<int>(syscall(SYS_pidfd_open, held.process, 0)));
    Descriptor socket(process.valid() ? static_cast<int>(syscall(SYS_pidfd_getfd, process.number(),
                                                                 held.descriptor, 0))
                                      : -1);
    if (!socket.valid())
        return fail(std::string("it cannot access the proxy's socket: ") + std::strerror(errno));
    struct stat found{};
    if (fstat(socket.number(), &found) != 0 || !S_ISSOCK(found.st_mode) || found.st_ino != inode)
        return fail("the proxy has closed the socket");
    return socket;
}

bool uses_keepalive(const Descriptor& socket) {
    int is_on = 0;
    socklen_t size = sizeof is_on;
    return getsockopt(socket.number(), SOL_SOCKET, SO_KEEPALIVE, &is_on, &size) == 0 && is_on != 0;
}

void shut_down_socket(const Descriptor& socket) {
    ::shutdown(socket.number(), SHUT_RDWR);
}

}  // namespace scrimp::runtime
