// Examines the state directory as a whole. README.md lists its files.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "problems/problem.h"

namespace scrimp::app {

/// Returns the sorted paths of the directory's entries, or none if it cannot be read.
[[nodiscard]] std::vector<std::string> paths_in_folder(const std::string& directory);

/// Returns the files that a node replaces as a whole, whether they exist or not.
[[nodiscard]] std::vector<std::string> rewritten_state_files(const std::string& directory,
                                                             const std::string& node);

/// Call before the node writes anything. Fails if the node would have to replace a file that it may
/// not read, or that a newer version has written.
[[nodiscard]] Result<void> check_state_directory(const std::string& directory,
                                                 const std::string& node_name);
/// Logs the files that were deleted since the latest record_state_files().
void report_deleted_files(const std::string& directory, const std::string& node_name);
/// Returns true if the file at `path` existed at the latest record_state_files().
[[nodiscard]] bool was_recorded(const std::string& directory, const std::string& node_name,
                                const std::string& path);
/// Records which files exist now.
[[nodiscard]] Result<void> record_state_files(const std::string& directory,
                                              const std::string& node_name);

/// Returns the paths of the files that runtime::report_loss() has kept.
[[nodiscard]] std::vector<std::string> find_damaged_files(const std::string& directory);
/// Returns a problem for each of the kept files that still exists.
[[nodiscard]] std::vector<Problem> damaged_file_problems(const std::vector<std::string>& kept);

}  // namespace scrimp::app
