// Finds the sockets of another process in /proc, and acts on them. That needs the right to trace
// the process, which root has. Borrowing a socket also needs Linux 5.6.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>

#include "base/result.h"
#include "runtime/host/descriptor.h"

namespace scrimp::runtime {

struct HeldSocket {
    pid_t process = 0;
    int descriptor = 0;
};
using SocketsByInode = std::map<std::uint32_t, HeldSocket>;

/// `process` is a folder in /proc. Returns nothing if this user may not see the process's files. A
/// process that has ended has no sockets.
[[nodiscard]] std::optional<SocketsByInode> sockets_of_process(
    const std::filesystem::path& process);

/// Returns milliseconds since the machine has booted, in steps of ten, or 0 if the process has
/// ended.
[[nodiscard]] std::uint64_t process_started_at(const std::filesystem::path& process);

/// Duplicates the socket into this process. Fails if the descriptor no longer has this inode.
[[nodiscard]] Result<Descriptor> borrow_socket(std::uint32_t inode, const HeldSocket& held);

[[nodiscard]] bool uses_keepalive(const Descriptor& socket);
/// Ends both directions of the connection, for all processes that hold the socket.
void shut_down_socket(const Descriptor& socket);

}  // namespace scrimp::runtime
