// The names of the folders in which a proxy keeps its cached copies.
#pragma once

#include <cstdint>
#include <string>

namespace scrimp::proxy {

/// Returns the folder for a RouteCache::slot. `first` is CacheFiles::directory.
///
/// These must not be subfolders. Workers could replace one with a link, and nginx's master would
/// then give them its target.
[[nodiscard]] inline std::string cache_folder(const std::string& first, std::uint32_t slot) {
    return slot == 0 ? first : first + "-" + std::to_string(slot);
}

}  // namespace scrimp::proxy
