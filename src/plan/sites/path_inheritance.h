// Changes an option of a site, or of a path within the site.
//
// In a file, a path's headers replace the site's, which would silently drop its security headers.
// So these functions copy the site's headers to the path, and keep the copies up to date.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/sites/application_file.h"
#include "text/json.h"

namespace scrimp::plan {

[[nodiscard]] bool is_header_key(std::string_view key);

/// The value that the path has itself, or null. An empty path means the site.
[[nodiscard]] const Json& own_value(const ApplicationEntry& entry, std::string_view path,
                                    std::string_view key);

/// The value that applies at the path: its own, or else that of the nearest path around it, or else
/// the site's. An empty path means the site.
[[nodiscard]] const Json& effective_value(const ApplicationEntry& entry, std::string_view path,
                                          std::string_view key);

/// Sets the option at the path, or removes it if `value` is null. An empty path means the site.
/// `domain` is only used in the error and in the sentences that are added to `notes`.
[[nodiscard]] Result<void> set_option(ApplicationEntry& entry, const std::string& domain,
                                      const std::string& path, const std::string& key,
                                      const Json& value, std::vector<std::string>& notes);

/// A sentence for each path whose own headers lack some of those around it.
[[nodiscard]] std::vector<std::string> replaced_on_paths(const service::Application& application,
                                                         const std::string& domain);

}  // namespace scrimp::plan
