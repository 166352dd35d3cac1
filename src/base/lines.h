// Takes a text apart. Each function removes from `text` what it returns.
#pragma once

#include <algorithm>
#include <string_view>

namespace scrimp {

/// Takes the text before the next `separator`, and drops that. Takes everything if there is none.
inline std::string_view take_until(std::string_view& text, char separator) {
    const std::string_view taken = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(taken.size() + 1, text.size()));
    return taken;
}
inline std::string_view take_line(std::string_view& text) {
    return take_until(text, '\n');
}
inline std::string_view take_word(std::string_view& text) {
    return take_until(text, ' ');
}

/// Removes the prefix, if there is one.
inline bool skip(std::string_view& text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}

[[nodiscard]] inline std::string_view unindented(std::string_view line) {
    return line.substr(std::min(line.find_first_not_of(' '), line.size()));
}

}  // namespace scrimp
