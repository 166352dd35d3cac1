// Validates the application object that a container's labels produce, and names it.
#pragma once

#include <string>

#include "base/result.h"
#include "text/json.h"

namespace scrimp::app {

/// Rewrites the keys as an application file spells them, and adds the name and the discard port.
/// `directory` contains the files that labels may name. After a failure, `keys` is unusable.
[[nodiscard]] Result<void> check_site(Json& keys, const std::string& directory);

/// The value of `deny` that closes a site.
[[nodiscard]] Json all_clients();

}  // namespace scrimp::app
