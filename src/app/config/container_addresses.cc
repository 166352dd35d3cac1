#include "app/config/container_addresses.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <utility>

#include "runtime/host/files.h"
#include "service/application/application.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// The largest of these files is a container's routing table.
constexpr std::size_t evidence_bytes_max = std::size_t{1} << 20;

std::string watcher_lock_path(const std::filesystem::path& container_file) {
    return container_file.parent_path() / ("." + container_file.filename().string() + ".lock");
}

struct flock whole_file_lock() {
    struct flock lock{};
    lock.l_type = F_WRLCK;
    lock.l_whence = SEEK_SET;
    return lock;
}

/// The ID of the process that holds the lock, which is 0 if it is in another PID namespace.
std::optional<pid_t> lock_holder(const std::string& container_file) {
    const int descriptor = open(watcher_lock_path(container_file).c_str(), O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return std::nullopt;
    struct flock lock = whole_file_lock();
    lock.l_type = F_RDLCK;  // Only a writer's lock conflicts with it.
    const bool is_held = fcntl(descriptor, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    close(descriptor);
    return is_held ? std::optional(lock.l_pid) : std::nullopt;
}

/// Fails if the file exists, but cannot be read.
Result<bool> check_evidence(const AddressEvidence& evidence) {
    return runtime::read_file(evidence.path, evidence_bytes_max).map([&evidence](const auto& text) {
        return text && text->find(evidence.text) != std::string::npos;
    });
}

}  // namespace

void WatcherLock::hold(const std::string& container_file) {
    struct stat status{};
    if (descriptor_ >= 0 && fstat(descriptor_, &status) == 0 && status.st_nlink > 0) return;
    release();
    descriptor_ = open(watcher_lock_path(container_file).c_str(),
                       O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, runtime::everybody.mode);
    if (descriptor_ < 0) return;
    fchmod(descriptor_, runtime::everybody.mode);
    struct flock lock = whole_file_lock();
    if (fcntl(descriptor_, F_SETLK, &lock) != 0) release();
}

void WatcherLock::release() {
    if (descriptor_ >= 0) close(std::exchange(descriptor_, -1));
}

bool evidence_holds(const AddressEvidence& evidence) {
    return check_evidence(evidence).value_or(false);
}

bool has_address(const ContainerEntry& entry) {
    return std::ranges::any_of(entry.applications, [](const Json& keys) {
        return value_at(keys, "application-port") != service::discard_port;
    });
}

std::set<std::string> unverified_containers(const AddressCheck& check) {
    const std::optional<pid_t> watcher = lock_holder(check.path);
    // With hidepid, or in another container, missing evidence proves nothing.
    if (watcher && access(("/proc/" + std::to_string(*watcher) + "/cgroup").c_str(), R_OK) != 0)
        return {};
    const auto has_ended = [&watcher](const AddressEvidence& each) {
        return !check_evidence(each).value_or(watcher.has_value());
    };
    std::set<std::string> unverified;
    for (const auto& [id, evidence] : check.evidence) {
        if ((!watcher && evidence.empty()) || std::ranges::any_of(evidence, has_ended))
            unverified.insert(id);
    }
    return unverified;
}

AddressCheck withdraw_unverified(ContainerFile& file, const std::string& path) {
    AddressCheck check{.path = path};
    for (const ContainerEntry& entry : file.containers) {
        if (file.uses_lock && has_address(entry)) check.evidence[entry.id] = entry.evidence;
    }
    check.unverified = unverified_containers(check);
    std::set<Json> withdrawn;
    for (ContainerEntry& entry : file.containers) {
        if (!check.unverified.contains(entry.id)) continue;
        take_down(entry, "may have lost its address; check scrimplb-containers");
        // Without their addresses, replicas would define the same application twice.
        std::erase_if(entry.applications.get_ref<Json::array_t&>(),
                      [&withdrawn](const Json& keys) { return !withdrawn.insert(keys).second; });
    }
    return check;
}

Duration address_check_interval(std::size_t containers) {
    using std::chrono::milliseconds;
    return std::max(milliseconds{200}, milliseconds{10} * static_cast<int>(containers));
}

}  // namespace scrimp::app
