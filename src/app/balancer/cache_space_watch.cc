#include "app/balancer/cache_space_watch.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "problems/node_kinds.h"
#include "proxy/generator/cache_folders.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "service/sites/site_caches.h"

namespace scrimp::app {
namespace {

constexpr Duration space_check_interval = std::chrono::milliseconds{500};

bool has_full_disk(const std::string& directory) {
    struct statvfs disk{};
    // The directory does not exist until the proxy has loaded a configuration with a cache.
    if (::statvfs(directory.c_str(), &disk) != 0) return false;
    return !service::leaves_room_for_copies(
        std::uint64_t{disk.f_bavail} * disk.f_frsize,
        disk.f_files > 0 ? std::optional<std::uint64_t>(disk.f_favail) : std::nullopt);
}

struct FullCacheDisk {
    std::string folder;
    Result<void> paused;
};

/// Creates the file if the disk of one of the folders is nearly full, and otherwise removes it.
Result<std::optional<FullCacheDisk>> pause_if_full(const std::set<std::string>& folders,
                                                   const std::string& pause_file) {
    if (const auto full = std::ranges::find_if(folders, has_full_disk); full != folders.end())
        return FullCacheDisk{*full, runtime::write_file(pause_file, "")};
    ::unlink(pause_file.c_str());
    return std::nullopt;
}

}  // namespace

CacheSpaceWatch::CacheSpaceWatch(boost::asio::io_context& loop, runtime::FileThread& files,
                                 proxy::CacheFiles paths)
    : files_(files), paths_(std::move(paths)), timer_(loop, [this](Instant) { check(); }) {}

void CacheSpaceWatch::handle_table(const service::RoutingTable& table) {
    if (paths_.pause_file.empty()) return;
    const bool was_idle = std::exchange(folders_, {}).empty();
    for (const auto* const routes : {&table.routes, &table.offline}) {
        for (const service::Route& route : *routes) {
            if (runs_php(*route.application.options)) folders_.insert(paths_.buffer_directory);
            if (route.cache.epoch != 0)
                folders_.insert(proxy::cache_folder(paths_.directory, route.cache.slot));
        }
    }
    if (folders_.empty() == was_idle) return;
    problem_ = {};
    timer_.arm(was_idle ? runtime::now() : never);
}

void CacheSpaceWatch::check() {
    const auto take = [this](const Result<std::optional<FullCacheDisk>>& found) {
        const std::optional<FullCacheDisk> full = found.value_or(std::nullopt);
        if (folders_.empty()) return;
        timer_.arm(runtime::now() + space_check_interval);
        const bool was_reported = static_cast<bool>(std::exchange(problem_, {}));
        if (!full) return;
        problem_ = {
            &problems::disk_failing, full->folder,
            fmt::format("The disk with {} is nearly full. {}", full->folder,
                        full->paused
                            ? "The cache stores nothing, and PHP's responses are not buffered."
                            : "The cache cannot be paused: " + full->paused.error().message),
            fmt::format("Free at least {} MB on that disk.", service::cache_free_megabytes_min)};
        if (!was_reported) runtime::log_warning(problem_.text());
    };
    files_.run(
        [folders = folders_, file = paths_.pause_file] { return pause_if_full(folders, file); },
        take);
}

}  // namespace scrimp::app
