#include "app/engines/common/processes.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "base/ascii.h"
#include "runtime/host/memory.h"
#include "runtime/host/process_sockets.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

/// The second number, which is the effective one, in a line such as "Uid:\t0\t33\t0\t0".
std::optional<unsigned> effective_id(const std::string& line, std::string_view label) {
    if (!line.starts_with(label)) return std::nullopt;
    std::istringstream fields(line.substr(label.size()));
    unsigned real = 0;
    unsigned effective = 0;
    if (fields >> real >> effective) return effective;
    return std::nullopt;
}

bool has_other_network(const fs::path& process) {
    // Each network namespace has its own inode for this file, which every user may inspect.
    std::error_code has_ended;
    return !fs::equivalent(process / "net/unix", "/proc/self/net/unix", has_ended);
}

}  // namespace

std::vector<fs::path> find_processes(const std::string& program, NameMatch match) {
    const std::string wanted =
        fs::path(program).filename().string().substr(0, program_name_bytes_max);
    std::vector<fs::path> found;
    std::error_code ignored;
    for (fs::directory_iterator at("/proc", ignored), end; at != end; at.increment(ignored)) {
        std::ifstream comm(at->path() / "comm");
        std::string name;
        if (!std::getline(comm, name)) continue;
        if (match == NameMatch::Prefix ? name.starts_with(wanted) : name == wanted) {
            found.push_back(at->path());
        }
    }
    return found;
}

std::optional<ProcessOwner> owner_of(const fs::path& process) {
    // The folder itself belongs to root if the process forbids tracing.
    std::ifstream in(process / "status");
    std::optional<unsigned> user;
    for (std::string line; std::getline(in, line);) {
        if (const auto found = effective_id(line, "Uid:")) user = found;
        const auto group = effective_id(line, "Gid:");
        if (user && group) return ProcessOwner{.user = *user, .group = *group};
    }
    return std::nullopt;
}

std::vector<std::string> command_line_of(const fs::path& process) {
    std::ifstream in(process / "cmdline", std::ios::binary);
    std::vector<std::string> words;
    for (std::string word; std::getline(in, word, '\0');) words.push_back(word);
    return words;
}

std::set<std::uint32_t> socket_inodes_of(const std::string& program) {
    std::set<std::uint32_t> inodes;
    for (const fs::path& process : find_processes(program)) {
        const auto sockets = runtime::sockets_of_process(process);
        if (!sockets) continue;
        for (const auto& [inode, held] : *sockets) inodes.insert(inode);
    }
    return inodes;
}

std::optional<bool> was_started_with(const std::string& program, std::string_view option,
                                     const std::string& file) {
    const std::vector<fs::path> processes = find_local_processes(program);
    if (processes.empty()) return std::nullopt;
    const std::string folder = fs::path(file).parent_path().string();
    for (const fs::path& process : processes) {
        const std::vector<std::string> words = command_line_of(process);
        for (std::size_t i = 1; i < words.size(); ++i) {
            if (words[i - 1] == option && (words[i] == file || words[i] == folder)) return true;
        }
    }
    return false;
}

std::vector<fs::path> find_local_processes(const std::string& program, NameMatch match) {
    std::vector<fs::path> all = find_processes(program, match);
    std::erase_if(all, has_other_network);
    return all;
}

std::optional<std::uint64_t> proxy_memory_limit(const std::string& pid_file) {
    // The node's own control group is no substitute, because its service has a lower limit.
    constexpr pid_t init = 1;
    pid_t process = 0;
    std::ifstream(pid_file) >> process;
    const runtime::Memory memory;
    return std::min(memory.limit_for(process), memory.limit_for(init));
}

std::optional<runtime::User> worker_user(const std::string& program) {
    for (const auto& process : find_local_processes(program)) {
        auto user = runtime::user_of_process(
            ascii::parse_integer<pid_t>(process.filename().string()).value_or(0));
        if (user && user->id != 0) return user;
    }
    return std::nullopt;
}

}  // namespace scrimp::app
