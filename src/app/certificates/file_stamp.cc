#include "app/certificates/file_stamp.h"

#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <functional>
#include <string>
#include <system_error>

#include <fmt/format.h>

namespace scrimp::app {
namespace {

/// CertificateFiles reports a larger directory as an error.
constexpr std::size_t stamped_files_max = 8 * certificates_max;

class FileStamp {
  public:
    /// Returns the file's mode, or 0 if it does not exist or cannot be examined.
    mode_t add_file(const std::string& path) {
        struct stat found{};
        if (::stat(path.c_str(), &found) != 0) {
            // The target of a dangling link may be hidden from this process by its sandbox.
            const bool is_missing = errno == ENOENT && ::lstat(path.c_str(), &found) != 0;
            is_complete_ = is_complete_ && is_missing;
            return 0;
        }
        // A sum does not depend on the order in which a directory lists its files.
        sum_ += std::hash<std::string>{}(fmt::format(
            "{} {} {} {}.{} {}.{}", path, found.st_ino, found.st_size, found.st_mtim.tv_sec,
            found.st_mtim.tv_nsec, found.st_ctim.tv_sec, found.st_ctim.tv_nsec));
        return found.st_mode;
    }

    /// Adds the files of a directory, and certbot's pair in each of its subdirectories. Returns
    /// whether the directory exists.
    bool add_directory(const std::string& directory) {
        if (!S_ISDIR(add_file(directory))) return false;
        std::error_code error;
        std::size_t files = 0;
        for (std::filesystem::directory_iterator at(directory, error), end;
             is_complete_ && !error && at != end; at.increment(error)) {
            if (++files > stamped_files_max) is_complete_ = false;
            const std::string& path = at->path().native();
            if (!S_ISDIR(add_file(path))) continue;
            add_file(path + "/fullchain.pem");
            add_file(path + "/privkey.pem");
        }
        is_complete_ = is_complete_ && !error;
        return true;
    }

    [[nodiscard]] std::optional<std::size_t> value() const {
        return is_complete_ ? std::optional(sum_) : std::nullopt;
    }

  private:
    std::size_t sum_ = 0;
    bool is_complete_ = true;
};

}  // namespace

std::optional<std::size_t> certificate_file_stamp(const CertificatePaths& paths) {
    FileStamp stamp;
    if (!paths.directory.empty()) {
        // If the directory seems to be missing, the sandbox of this process may hide it.
        if (!stamp.add_directory(paths.directory)) return std::nullopt;
        stamp.add_directory(paths.directory + "/live");
        stamp.add_directory(paths.directory + "/certificates");
    }
    if (stamp.add_file(paths.fallback_chain) != 0) stamp.add_file(paths.fallback_key);
    // A directory's times change when a file in it is added, replaced or removed.
    for (const std::string* const ours : {&paths.copies, &paths.obtained, &paths.encrypted}) {
        stamp.add_file(*ours);
    }
    return stamp.value();
}

}  // namespace scrimp::app
