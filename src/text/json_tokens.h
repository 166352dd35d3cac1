// Finds the ends of comments and strings in JSON that people edit. The reader and the editor must
// agree on them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace scrimp {

/// Returns the size of the comment at the start of `text`. The result is 0 if there is no comment,
/// or if a block comment is not closed.
[[nodiscard]] inline std::size_t json_comment_size(std::string_view text) {
    if (text.starts_with("//")) return std::min(text.find('\n'), text.size());
    const std::size_t end = text.starts_with("/*") ? text.find("*/", 2) : std::string_view::npos;
    return end == std::string_view::npos ? 0 : end + 2;
}

/// Returns the size of the string at the start of `text`, including its quotes.
[[nodiscard]] inline std::size_t json_string_size(std::string_view text) {
    std::size_t end = 1;
    while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
    return std::min(end + 1, text.size());
}

}  // namespace scrimp
