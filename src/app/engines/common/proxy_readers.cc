#include "app/engines/common/proxy_readers.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

namespace scrimp::app {
namespace {

constexpr mode_t group_reads = 0640;

}  // namespace

runtime::FileReaders readers_among(std::span<const ProcessOwner> owners, uid_t self) {
    runtime::FileReaders readers{.mode = group_reads};
    for (const ProcessOwner& owner : owners) {
        if (owner.user == 0 || owner.user == self) continue;
        if (readers.group.value_or(owner.group) != owner.group) return runtime::everybody;
        readers.group = owner.group;
    }
    return readers;
}

FindReaders find_proxy_readers(const std::string& program, bool starts_without_workers,
                               std::function<std::optional<ProcessOwner>()> configured) {
    return [program, starts_without_workers, configured = std::move(configured),
            known = std::optional<runtime::FileReaders>()]() mutable {
        if (known) return *known;
        std::vector<ProcessOwner> owners;
        auto processes = find_local_processes(program);
        // The operator may run the proxy in a container.
        if (processes.empty()) processes = find_processes(program);
        for (const auto& process : processes) {
            if (const auto owner = owner_of(process)) owners.push_back(*owner);
        }
        const bool lacks_workers =
            owners.empty() || (starts_without_workers && owners.size() == 1 && owners[0].user == 0);
        if (const auto owner = lacks_workers ? configured() : std::nullopt)
            owners.push_back(*owner);
        const runtime::FileReaders found = readers_among(owners, geteuid());
        if (found.group && !lacks_workers) known = found;
        return found;
    };
}

runtime::FileReaders readers_of_unknown_proxy(const std::string& target) {
    struct stat found{};
    if (::stat(target.c_str(), &found) == 0) {
        if ((found.st_mode & S_IROTH) != 0) return runtime::everybody;
    } else if (::stat(std::filesystem::path(target).parent_path().c_str(), &found) != 0) {
        return {.mode = group_reads};
    }
    // Root can read the file in any case.
    return {.mode = group_reads,
            .group = found.st_gid == 0 ? std::nullopt : std::optional(found.st_gid)};
}

}  // namespace scrimp::app
