// Finds the application that an operator means by a name, a domain or a URL.
#pragma once

#include <span>
#include <string>

#include "base/result.h"
#include "service/application/application.h"

namespace scrimp::admin {

/// The name of one of `applications`, or `typed` itself if it means none. A name comes before a
/// domain. Fails if it means several.
[[nodiscard]] Result<std::string> application_meant(
    std::span<const service::Application> applications, const std::string& typed);

}  // namespace scrimp::admin
