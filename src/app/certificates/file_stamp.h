// Detects that no certificate file has changed, without reading any of them. The daemon then skips
// its periodic request to the root helper, which can exit.
//
// Cost: one stat(2) for each file. It needs permission to list the directories, but not to read
// the keys.
#pragma once

#include <cstddef>
#include <optional>

#include "app/certificates/files.h"

namespace scrimp::app {

/// Returns a hash of the names, inodes, sizes and times of all files that CertificateFiles may
/// read, and of our directories for copies. Symbolic links are followed. Returns nullopt if this
/// process cannot examine one of the files, since a change could then go unnoticed. Blocks.
[[nodiscard]] std::optional<std::size_t> certificate_file_stamp(const CertificatePaths& paths);

}  // namespace scrimp::app
