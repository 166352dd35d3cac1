// `path-options` of an application: other options for some of its paths.
//
//   "path-options": [{"path": "/admin", "allow": ["10.0.0.0/8"]}]
//
// A path has the options of its application, then those of the entries around it, then its own.
// If an application has several `paths`, an entry may also name one of those.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"
#include "service/application/application.h"
#include "service/files/file_access.h"
#include "text/json.h"
#include "text/key_spec.h"

namespace scrimp::service {

inline constexpr std::string_view path_options_key = "path-options";

/// The keys of an entry: `path`, and the options that can differ within a site.
[[nodiscard]] std::vector<KeySpec> path_option_keys();

/// Spells the entries of `object`, which `application` was read from, and sets its path_options.
/// The error begins with the key.
[[nodiscard]] Result<void> read_path_options(Json& object, Application& application,
                                             const FileAccess& access);

}  // namespace scrimp::service
