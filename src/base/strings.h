// Functions on text that every layer needs.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace scrimp {

// ASCII text functions that ignore the locale: comparison without case, and removal of white space.

[[nodiscard]] constexpr char lower(char letter) {
    return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

[[nodiscard]] inline std::string lower(std::string_view text) {
    std::string small(text);
    for (char& letter : small) letter = lower(letter);
    return small;
}

[[nodiscard]] inline bool equal_but_for_case(std::string_view a, std::string_view b) {
    return std::ranges::equal(a, b, [](char x, char y) { return lower(x) == lower(y); });
}

inline constexpr std::string_view white_space = " \t\r\n";

/// Removes white space at both ends.
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text,
                                                 std::string_view white = white_space) {
    const std::size_t first = text.find_first_not_of(white);
    if (first == std::string_view::npos) return {};
    return text.substr(first, text.find_last_not_of(white) - first + 1);
}

// Makes untrusted text safe for a log line, a terminal or a comment in a configuration file.

/// Printable ASCII stays unchanged, a backslash is doubled, any other byte becomes \xNN. So
/// different texts stay different. A result longer than `chars_max` is cut between characters and
/// ends in "...", which counts.
[[nodiscard]] std::string printable(std::string_view text,
                                    std::size_t chars_max = std::string::npos);

/// Likewise for a message whose quotations are printable already: a backslash stays single.
[[nodiscard]] std::string printable_message(std::string_view message,
                                            std::size_t chars_max = std::string::npos);

/// For a terminal whose reader typed the text, in any script. Letters beyond ASCII stay, unless
/// they are invisible or change the direction of the text, and a backslash stays single.
[[nodiscard]] std::string readable(std::string_view text, std::size_t chars_max);

}  // namespace scrimp
