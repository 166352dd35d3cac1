// Reads the .htaccess files of a PHP application (service/files/htaccess.h).
#pragma once

#include <string>

#include "base/result.h"
#include "service/files/htaccess.h"

namespace scrimp::app {

/// Returns the path of the .htaccess file that denies access, or an empty string. Fails if this
/// process cannot read those files, or cannot see the requested one.
[[nodiscard]] Result<std::string> find_denying_htaccess(const service::RequestedFile& requested);

}  // namespace scrimp::app
