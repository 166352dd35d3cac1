#include "app/balancer/unused_caches.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <iomanip>
#include <sstream>
#include <system_error>

#include "base/ascii.h"
#include "proxy/generator/cache_folders.h"

namespace scrimp::app {
namespace {

constexpr std::chrono::hours empty_cache_kept_for{24};

/// Deletes the contents of a folder, and of `depth` levels of subfolders.
void empty_cache_folder(int parent, const char* name, int depth) {
    const int number = ::openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (number < 0) return;
    DIR* const folder = ::fdopendir(number);
    if (folder == nullptr) return static_cast<void>(::close(number));
    while (const dirent* const entry = ::readdir(folder)) {
        const char* const child = static_cast<const char*>(entry->d_name);
        if (*child == '.' || ::unlinkat(number, child, 0) == 0 || depth == 0) continue;
        empty_cache_folder(number, child, depth - 1);
        ::unlinkat(number, child, AT_REMOVEDIR);
    }
    ::closedir(folder);
}

bool names_cache_folder(std::string_view text, const std::string& folder) {
    std::ostringstream quoted;
    quoted << std::quoted(folder);
    return text.find(quoted.str()) != std::string_view::npos;
}

}  // namespace

void remove_unused_caches(const std::string& first_folder, std::string_view next,
                          std::string_view previous) {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::path parent = fs::absolute(first_folder, error).parent_path();
    for (fs::directory_iterator at(parent, error), end; at != end; at.increment(error)) {
        const std::string name = at->path().filename().string();
        const auto slot = ascii::parse_integer<std::uint32_t>(name.substr(name.rfind('-') + 1));
        const std::string folder = proxy::cache_folder(first_folder, slot.value_or(0));
        if (fs::path(folder).filename() != name || names_cache_folder(next, folder)) continue;
        empty_cache_folder(AT_FDCWD, folder.c_str(), 1);
        if (names_cache_folder(previous, folder)) {
            ::utimensat(AT_FDCWD, folder.c_str(), nullptr, AT_SYMLINK_NOFOLLOW);
        } else if (fs::file_time_type::clock::now() - empty_cache_kept_for >
                   fs::last_write_time(folder, error)) {
            ::rmdir(folder.c_str());
        }
    }
}

}  // namespace scrimp::app
