#include "base/strings.h"

#include <array>
#include <charconv>
#include <cstdint>
#include <utility>

#include "base/unescape.h"

namespace scrimp {
namespace {

std::string escaped(std::string_view text, std::size_t chars_max, std::string_view backslash) {
    constexpr std::string_view ellipsis = "...";
    constexpr std::string_view digits = "0123456789abcdef";
    const std::size_t cut_at = chars_max < ellipsis.size() ? 0 : chars_max - ellipsis.size();
    std::string safe;
    std::size_t cut = 0;  // The longest prefix that leaves room for the "...".
    std::size_t character_end = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char letter = text[i];
        const auto byte = static_cast<unsigned char>(letter);
        if (byte >= 0xc2) character_end = i + visible_character_bytes(text.substr(i));
        if (letter == '\\') {
            safe += backslash;
        } else if (byte >= 0x20 && byte < 0x7f) {
            safe += letter;
        } else {
            safe += "\\x";
            safe += digits[byte >> 4];
            safe += digits[byte & 0x0f];
        }
        if (safe.size() <= cut_at && i + 1 >= character_end) cut = safe.size();
        if (safe.size() > chars_max) return safe.substr(0, cut).append(ellipsis);
    }
    return safe;
}

}  // namespace

std::string printable(std::string_view text, std::size_t chars_max) {
    return escaped(text, chars_max, "\\\\");
}

std::string printable_message(std::string_view message, std::size_t chars_max) {
    return escaped(message, chars_max, "\\");
}

namespace {

/// The length of the valid UTF-8 sequence at the front, and its code point; 0 if there is none.
std::pair<std::size_t, std::uint32_t> code_point_of(std::string_view text) {
    const auto byte = [text](std::size_t i) { return static_cast<unsigned char>(text[i]); };
    const std::size_t length = byte(0) >= 0xf0 ? 4 : byte(0) >= 0xe0 ? 3 : 2;
    if (byte(0) < 0xc2 || byte(0) > 0xf4 || text.size() < length) return {0, 0};
    std::uint32_t point = byte(0) & (0x7fU >> length);
    for (std::size_t i = 1; i < length; ++i) {
        if ((byte(i) & 0xc0U) != 0x80U) return {0, 0};
        point = point << 6 | (byte(i) & 0x3fU);
    }
    constexpr std::array<std::uint32_t, 5> least = {0, 0, 0x80, 0x800, 0x10000};
    const bool surrogate = point >= 0xd800 && point <= 0xdfff;
    if (point < least[length] || surrogate || point > 0x10ffff) return {0, 0};
    return {length, point};
}

/// Characters that show nothing, or change how their neighbours are shown.
bool is_invisible(std::uint32_t point) {
    constexpr std::array<std::pair<std::uint32_t, std::uint32_t>, 12> ranges = {{
        {0x80, 0xa0},
        {0xad, 0xad},
        {0x61c, 0x61c},
        {0x115f, 0x1160},
        {0x180e, 0x180e},
        {0x2000, 0x200f},
        {0x2028, 0x202f},
        {0x205f, 0x206f},
        {0x3164, 0x3164},
        {0xe000, 0xf8ff},
        {0xfe00, 0xfe0f},
        {0xfeff, 0xfeff},
    }};
    for (const auto& [first, last] : ranges) {
        if (point >= first && point <= last) return true;
    }
    return point >= 0xfff0 && (point < 0x10000 || point >= 0xe0000);
}

/// Removes `backslashes` backslashes and xNN from the front of `text`, and appends that byte.
bool take_escape(std::string_view& text, std::size_t backslashes, std::string& bytes) {
    const std::size_t length = backslashes + 3;
    if (text.size() < length || text[backslashes] != 'x') return false;
    if (text.find_first_not_of('\\') != backslashes) return false;
    unsigned char byte = 0;
    const char* const end = text.data() + length;
    if (std::from_chars(end - 2, end, byte, 16).ptr != end) return false;
    bytes += static_cast<char>(byte);
    text.remove_prefix(length);
    return true;
}

/// Removes the escapes of one visible character from the front of `text` and returns it; empty if
/// there is none. All of its escapes have the same number of backslashes.
std::string take_escaped_character(std::string_view& text) {
    constexpr std::size_t backslashes_max = 8;  // Escaped four times.
    constexpr std::size_t character_bytes_max = 4;
    const std::size_t backslashes = text.substr(0, backslashes_max + 1).find_first_not_of('\\');
    if (backslashes == 0 || backslashes > backslashes_max) return {};
    std::string bytes;
    std::string_view rest = text;
    while (bytes.size() < character_bytes_max && take_escape(rest, backslashes, bytes)) {
        if (visible_character_bytes(bytes) == 0) continue;
        text = rest;
        return bytes;
    }
    return {};
}

}  // namespace

std::size_t visible_character_bytes(std::string_view text) {
    if (text.empty()) return 0;
    const auto [length, point] = code_point_of(text);
    return is_invisible(point) ? 0 : length;
}

std::string unescaped(std::string_view text) {
    std::string shown;
    shown.reserve(text.size());
    for (std::size_t at = 0; (at = text.find('\\')) != std::string_view::npos;) {
        shown += text.substr(0, at);
        text.remove_prefix(at);
        const std::string character = take_escaped_character(text);
        shown += character.empty() ? "\\" : character;
        if (character.empty()) text.remove_prefix(1);
    }
    return shown.append(text);
}

std::string readable(std::string_view text, std::size_t chars_max) {
    std::string shown;
    while (!text.empty() && shown.size() <= chars_max) {
        const std::size_t length = std::max<std::size_t>(1, visible_character_bytes(text));
        const std::string_view one = text.substr(0, length);
        shown += length > 1 || one == "\\" ? std::string(one) : printable(one, 4);
        text.remove_prefix(length);
    }
    if (text.empty() && shown.size() <= chars_max) return shown;
    constexpr std::string_view ellipsis = "...";
    std::size_t cut = chars_max < ellipsis.size() ? 0 : chars_max - ellipsis.size();
    // Not within a character.
    while (cut > 0 && cut < shown.size() && (static_cast<unsigned char>(shown[cut]) & 0xc0) == 0x80)
        --cut;
    return shown.substr(0, cut).append(ellipsis);
}

}  // namespace scrimp
