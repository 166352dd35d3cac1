// Differences between two texts, in the format of `diff -u`.
//
// The algorithm is from Myers, "An O(ND) Difference Algorithm", 1986. Its cost grows with the
// number of changed lines, which is small between generations. The number is bounded: for texts
// that differ more, only their line counts are reported.
#pragma once

#include <string>
#include <string_view>

namespace scrimp::proxy {

/// Limit on lines added and removed together: the search takes a megabyte of memory.
inline constexpr int line_changes_max = 500;

/// Returns an empty text if both are equal. The names appear in the heading.
[[nodiscard]] std::string line_diff(std::string_view old_name, std::string_view old_text,
                                    std::string_view new_name, std::string_view new_text);

}  // namespace scrimp::proxy
