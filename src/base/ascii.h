// Classes of ASCII characters, and integers in text. Nothing here depends on the locale.
#pragma once

#include <algorithm>
#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>

namespace scrimp::ascii {

[[nodiscard]] constexpr bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/// Whether `c` is a letter, a digit or one of `marks`.
[[nodiscard]] constexpr bool is_alphanumeric_or(std::string_view marks, char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c) ||
           marks.find(c) != std::string_view::npos;
}

/// Likewise for all characters; true of an empty text, like the next two.
[[nodiscard]] constexpr bool is_alphanumeric_or(std::string_view marks, std::string_view text) {
    return std::ranges::all_of(text, [marks](char c) { return is_alphanumeric_or(marks, c); });
}

[[nodiscard]] constexpr bool is_printable(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

/// Printable, without spaces and without the characters of `excluded`.
[[nodiscard]] constexpr bool is_visible(std::string_view text, std::string_view excluded = {}) {
    return is_printable(text) && text.find(' ') == std::string_view::npos &&
           text.find_first_of(excluded) == std::string_view::npos;
}

/// Nothing unless the whole text is a number that `Number` holds. There is no plus sign.
template <std::integral Number>
[[nodiscard]] std::optional<Number> parse_integer(std::string_view text, int base = 10) {
    Number number = 0;
    const auto [stop, error] =
        std::from_chars(text.data(), text.data() + text.size(), number, base);
    return error == std::errc{} && stop == text.data() + text.size() ? std::optional(number)
                                                                     : std::nullopt;
}

}  // namespace scrimp::ascii
