// Packs several texts into one file: a tar archive (POSIX.1-1988, ustar), compressed with gzip.
//
// It does not run tar(1), so no unpacked copies lie on the disk. Memory: three copies of the input
// while the archive is made.
#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace scrimp::admin {

struct ArchivedFile {
    std::string name{};  ///< With its folder; at most 100 bytes (asserted).
    std::string text{};
};

/// `at`: modification time of the files, in Unix seconds. Their mode is 0600.
[[nodiscard]] std::string tar_archive(std::span<const ArchivedFile> files, std::int64_t at);
[[nodiscard]] std::string gzipped(const std::string& bytes);

}  // namespace scrimp::admin
