// Treats each of an application's several `paths` as a site of its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "plan/sites/application_file.h"
#include "service/application/application.h"

namespace scrimp::plan {

/// Whether the application has several paths, and `path` is one of them. "/" is not, because it
/// stands for the whole application.
[[nodiscard]] bool is_one_of_paths(const service::Application& application, std::string_view path);

/// Returns the application's paths without this one.
[[nodiscard]] std::vector<std::string> paths_without(const service::Application& application,
                                                     std::string_view path);

/// Removes the path options that `paths` does not cover. If only one path remains, its options
/// become the application's. An empty list stands for the whole domain.
void fit_to_paths(ApplicationEntry& entry, const std::vector<std::string>& paths);

/// If `path` is one of several paths and only inherits `key` from the application, moves that value
/// to the other paths, and returns those. A path within another one keeps inheriting from it.
[[nodiscard]] std::vector<std::string> move_to_other_paths(ApplicationEntry& entry,
                                                           const service::Application& application,
                                                           std::string_view path,
                                                           const std::string& key);

/// Returns the file after its applications have stopped serving one of their several paths.
[[nodiscard]] ApplicationFile without_path(ApplicationFile file,
                                           const service::Application& application,
                                           std::string_view path);

}  // namespace scrimp::plan
