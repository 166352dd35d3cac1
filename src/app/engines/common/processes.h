// Finds running processes by their name, in /proc.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/host/scoped_user.h"

namespace scrimp::app {

/// The kernel cuts a process's name after so many bytes.
inline constexpr std::size_t program_name_bytes_max = 15;

/// The effective user and group of a process.
struct ProcessOwner {
    uid_t user = 0;
    gid_t group = 0;
};

enum class NameMatch : bool { Whole, Prefix };

/// The folders of the processes that have the file name of `program`. Only names are read: the
/// command line of another program can block for as long as its disk hangs.
[[nodiscard]] std::vector<std::filesystem::path> find_processes(const std::string& program,
                                                                NameMatch match = NameMatch::Whole);

/// Returns the processes of `program` in this machine's own network, and none in a container's.
[[nodiscard]] std::vector<std::filesystem::path> find_local_processes(
    const std::string& program, NameMatch match = NameMatch::Whole);
/// Returns the bytes of memory that the process named in `pid_file` may use. While that process
/// does not run, it returns the limit of the machine or the container.
[[nodiscard]] std::optional<std::uint64_t> proxy_memory_limit(const std::string& pid_file);
/// Returns the user of a proxy's workers, if they run and are not root's.
[[nodiscard]] std::optional<runtime::User> worker_user(const std::string& program);

/// Nothing if the process has ended.
[[nodiscard]] std::optional<ProcessOwner> owner_of(const std::filesystem::path& process);

/// Empty if the process has ended.
[[nodiscard]] std::vector<std::string> command_line_of(const std::filesystem::path& process);

/// The inodes of the sockets that processes of `program` hold, as far as this user may see them.
[[nodiscard]] std::set<std::uint32_t> socket_inodes_of(const std::string& program);

/// Whether a process of `program` has `file` or its directory as the value of `option`. Nothing if
/// there is no such process. One in a container with a network of its own does not count.
[[nodiscard]] std::optional<bool> was_started_with(const std::string& program,
                                                   std::string_view option,
                                                   const std::string& file);

}  // namespace scrimp::app
