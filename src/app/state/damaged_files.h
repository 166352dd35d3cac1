// Keeps a file of the state directory that cannot be read whole, as NAME.damaged. It is a problem
// in `scrimplb status`, also after a restart, until an operator removes it.
#pragma once

#include <string>
#include <vector>

#include "problems/problem.h"

namespace scrimp::app {

/// Logs `fault`, which names the file, and keeps the file. The caller then replaces it. Waits for
/// the disk, so it is for the start only.
void keep_damaged_file(const std::string& path, const std::string& fault);

/// The paths of the kept files in the directory.
[[nodiscard]] std::vector<std::string> find_damaged_files(const std::string& directory);

/// Returns a problem for each of the kept files that still exists.
[[nodiscard]] std::vector<Problem> damaged_file_problems(const std::vector<std::string>& kept);

}  // namespace scrimp::app
