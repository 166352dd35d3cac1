#include "runtime/host/memory.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>

#include "base/lines.h"

namespace scrimp::runtime {
namespace {

namespace fs = std::filesystem;

/// The number after `label`, which begins a line. Without a label, the file's first word.
std::optional<std::uint64_t> number_in(const fs::path& file, std::string_view label = {}) {
    std::ifstream in(file);
    for (std::string line; std::getline(in, line);) {
        if (!line.starts_with(label)) continue;
        std::uint64_t number = 0;
        std::istringstream rest(line.substr(label.size()));
        return rest >> number ? std::optional(number) : std::nullopt;
    }
    return std::nullopt;
}

std::optional<std::uint64_t> kilobytes_in(const fs::path& file, std::string_view label) {
    const auto number = number_in(file, label);
    return number ? std::optional(*number * 1024) : std::nullopt;
}

/// The names that differ between the versions of control groups.
struct GroupFiles {
    std::string_view tree;
    std::string_view limit;
    std::string_view usage;
    std::string_view prefix_in_stat;
};
constexpr GroupFiles groups_1{"sys/fs/cgroup/memory", "memory.limit_in_bytes",
                              "memory.usage_in_bytes", "total_"};
constexpr GroupFiles groups_2{"sys/fs/cgroup", "memory.max", "memory.current", ""};

std::optional<std::uint64_t> limit_of_group(const fs::path& group, const GroupFiles& files) {
    return number_in(group / files.limit);
}

std::optional<std::uint64_t> left_in_group(const fs::path& group, const GroupFiles& files) {
    const auto limit = limit_of_group(group, files);
    auto used = number_in(group / files.usage);
    if (!limit || !used) return std::nullopt;
    for (const char* cache : {"active_file ", "inactive_file "}) {
        const std::string label = std::string(files.prefix_in_stat) + cache;
        *used -= std::min(*used, number_in(group / "memory.stat", label).value_or(0));
    }
    return *limit - std::min(*limit, *used);
}

/// Returns `least`, or the lowest figure that `read` finds in a control group of the process.
std::uint64_t least_in_groups(const fs::path& root, pid_t process, std::uint64_t least,
                              std::optional<std::uint64_t> (*read)(const fs::path&,
                                                                   const GroupFiles&)) {
    std::ifstream in(root / "proc" / std::to_string(process) / "cgroup");
    for (std::string line; std::getline(in, line);) {
        // "4:memory:/a/b", or "0::/a/b" of version 2.
        std::string_view path = line;
        take_until(path, ':');
        const std::string_view controller = take_until(path, ':');
        if (!controller.empty() && controller != "memory") continue;
        const GroupFiles& files = controller.empty() ? groups_2 : groups_1;
        for (fs::path group = fs::path(path).relative_path();; group = group.parent_path()) {
            least = std::min(least, read(root / files.tree / group, files).value_or(least));
            if (group.empty()) break;
        }
    }
    return least;
}

}  // namespace

std::optional<std::uint64_t> Memory::available() const {
    return kilobytes_in(root_ / "proc/meminfo", "MemAvailable:");
}

std::optional<std::uint64_t> Memory::left_for(pid_t process) const {
    const auto free = available();
    if (!free) return std::nullopt;
    const std::uint64_t swap = kilobytes_in(root_ / "proc/meminfo", "SwapFree:").value_or(0);
    return least_in_groups(root_, process, *free + swap, left_in_group);
}

std::optional<std::uint64_t> Memory::limit_for(pid_t process) const {
    const auto total = kilobytes_in(root_ / "proc/meminfo", "MemTotal:");
    if (!total) return std::nullopt;
    return least_in_groups(root_, process, *total, limit_of_group);
}

std::uint64_t Memory::used_by(pid_t process) const {
    const fs::path status = root_ / "proc" / std::to_string(process) / "status";
    return kilobytes_in(status, "RssAnon:").value_or(0) +
           kilobytes_in(status, "VmSwap:").value_or(0);
}

}  // namespace scrimp::runtime
