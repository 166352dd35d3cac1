// Options::folder_prefix: a path within a folder that is served with `strip-prefix` becomes an
// application of its own, but must strip the folder's prefix instead of its own path.
#pragma once

#include <string_view>

#include "service/application/options.h"

namespace scrimp::service {

/// The key in a balancer's own announcement. Configuration files do not accept it.
inline constexpr std::string_view folder_prefix_key = "folder-prefix";

/// Makes `inner` strip the same prefix as `folder` does for the first path of `inner`.
void inherit_folder_prefix(Options& inner, const Options& folder);

/// Returns the prefix that is removed from the requests for this entry of `paths`. It may be empty.
[[nodiscard]] std::string_view stripped_prefix(const Options& options, std::string_view path);

}  // namespace scrimp::service
