// Generates the list of problem codes in the manual from the catalogue.
#pragma once

#include <string>

namespace scrimp::problems {

/// Returns the list as Markdown. The heading of each problem is its code, which makes the code a
/// link target.
[[nodiscard]] std::string troubleshooting_markdown();

}  // namespace scrimp::problems
