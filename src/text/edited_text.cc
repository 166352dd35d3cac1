#include "text/edited_text.h"

#include <algorithm>
#include <array>

#include <boost/algorithm/string/replace.hpp>
#include <boost/locale/encoding_utf.hpp>

#include "base/lines.h"

namespace scrimp {
namespace {

namespace conv = boost::locale::conv;

constexpr auto space_characters = std::to_array<std::string_view>(
    {" ",      "\t",     "\n",     "\r",     "\v",     "\f",     "\u00a0",
     "\u2002", "\u2003", "\u2009", "\u200b", "\u200c", "\u200d", "\u200e",
     "\u200f", "\u2028", "\u2029", "\u202f", "\u2060", "\u3000", "\ufeff"});

Result<std::string> from_utf16(std::string_view bytes, bool is_big_endian) {
    std::u16string units;
    for (std::size_t i = 0; i + 1 < bytes.size(); i += 2) {
        const auto first = static_cast<unsigned char>(bytes[i]);
        const auto second = static_cast<unsigned char>(bytes[i + 1]);
        units += static_cast<char16_t>(is_big_endian ? first << 8 | second : second << 8 | first);
    }
    try {
        // `echo >>FILE` appends a single byte.
        if (bytes.size() % 2 == 0 || bytes.back() == '\n')
            return conv::utf_to_utf<char>(units, conv::stop);
    } catch (const conv::conversion_error&) {  // NOLINT(bugprone-empty-catch): reported below.
    }
    return fail("is not valid UTF-16; save it as UTF-8");
}

}  // namespace

Result<std::string> decode_text(std::string_view bytes) {
    // UTF-16 begins with a byte order mark, or with an ASCII character and its zero byte.
    const bool is_big_endian = bytes.starts_with("\xfe\xff") || bytes.starts_with('\0');
    const bool is_little_endian = bytes.starts_with("\xff\xfe") || bytes.find('\0') == 1;
    Result<std::string> text =
        is_big_endian || is_little_endian ? from_utf16(bytes, is_big_endian) : std::string(bytes);
    if (!text) return text;
    std::string_view unmarked = *text;
    while (skip(unmarked, "\ufeff")) continue;
    text->erase(0, text->size() - unmarked.size());
    boost::replace_all(*text, "\r\n", "\n");
    std::ranges::replace(*text, '\r', '\n');
    const auto zero = std::ranges::find(*text, '\0');
    if (zero == text->end()) return text;
    return fail("has a zero byte in line " +
                std::to_string(1 + std::count(text->begin(), zero, '\n')) +
                ", so it is not a text file; save it as plain text in UTF-8");
}

std::size_t space_size(std::string_view text) {
    for (const std::string_view space : space_characters) {
        if (text.starts_with(space)) return space.size();
    }
    return 0;
}

std::string_view without_outer_space(std::string_view text) {
    for (std::size_t size = 0; size != text.size();) {
        size = text.size();
        for (const std::string_view space : space_characters) {
            skip(text, space);
            if (text.ends_with(space)) text.remove_suffix(space.size());
        }
    }
    return text;
}

bool starts_with_curly_quote(std::string_view text) {
    constexpr auto quotes =
        std::to_array<std::string_view>({"‘", "’", "‚", "“", "”", "„", "«", "»"});
    return std::ranges::any_of(quotes, [text](auto quote) { return text.starts_with(quote); });
}

bool is_utf8(std::string_view bytes) {
    // The conversion omits invalid bytes.
    return conv::utf_to_utf<char>(bytes.data(), bytes.data() + bytes.size()) == bytes;
}

std::string to_utf8(std::u32string_view code_points) {
    return conv::utf_to_utf<char>(code_points.data(), code_points.data() + code_points.size());
}

}  // namespace scrimp
