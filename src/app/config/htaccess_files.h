// Reads the .htaccess files of a PHP application (service/files/htaccess.h).
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "service/files/htaccess.h"

namespace scrimp::app {

/// Returns the files of the folders that contain the requested one. Fails if this process cannot
/// read them, or cannot see the requested file.
[[nodiscard]] Result<std::vector<service::Htaccess>> read_htaccess_files(
    const service::RequestedFile& requested);

/// Returns the path of the file that denies access, or an empty string.
[[nodiscard]] std::string denying_path(const std::vector<service::Htaccess>& files,
                                       const service::RequestedFile& requested);

}  // namespace scrimp::app
