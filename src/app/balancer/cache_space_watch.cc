#include "app/balancer/cache_space_watch.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "problems/node_kinds.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "service/routing/site_caches.h"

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

/// Returns whether the disk is nearly full, and creates or removes the file accordingly.
Result<bool> pause_if_full(const proxy::CacheFiles& paths) {
    if (has_full_disk(paths.directory))
        return runtime::write_file(paths.pause_file, "").map([] { return true; });
    ::unlink(paths.pause_file.c_str());
    return false;
}

}  // namespace

CacheSpaceWatch::CacheSpaceWatch(boost::asio::io_context& loop, runtime::FileThread& files,
                                 proxy::CacheFiles paths)
    : files_(files), paths_(std::move(paths)), timer_(loop, [this](Instant) { check(); }) {}

void CacheSpaceWatch::handle_table(const service::RoutingTable& table) {
    const bool is_needed = !paths_.pause_file.empty() && service::has_caches(table);
    if (std::exchange(is_needed_, is_needed) == is_needed) return;
    problem_ = {};
    timer_.arm(is_needed ? runtime::now() : never);
}

void CacheSpaceWatch::check() {
    const auto take = [this](const Result<bool>& is_full) {
        if (!is_needed_) return;
        timer_.arm(runtime::now() + space_check_interval);
        const bool was_reported = static_cast<bool>(std::exchange(problem_, {}));
        if (is_full && !*is_full) return;
        problem_ = {
            &problems::disk_failing, paths_.directory,
            fmt::format("The disk with {} is nearly full. {}", paths_.directory,
                        is_full ? "The cache stores nothing."
                                : "The cache cannot be paused: " + is_full.error().message),
            fmt::format("Free at least {} MB on that disk.", service::cache_free_megabytes_min)};
        if (!was_reported) runtime::log_warning(problem_.text());
    };
    files_.run([paths = paths_] { return pause_if_full(paths); }, take);
}

}  // namespace scrimp::app
