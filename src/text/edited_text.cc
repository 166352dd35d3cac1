#include "text/edited_text.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <utility>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"

namespace scrimp {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view utf8_mark = "\xef\xbb\xbf";

struct Signature {
    std::string_view bytes;
    const char* what;
};
/// Files that carry a text inside, or are saved in its place.
constexpr std::array signatures{
    Signature{"\x1f\x8b"sv, "is compressed with gzip; unpack it with gunzip"},
    Signature{"BZh91AY&SY"sv, "is compressed with bzip2; unpack it with bunzip2"},
    Signature{"\xfd"
              "7zXZ"sv,
              "is compressed with xz; unpack it with unxz"},
    Signature{"\x28\xb5\x2f\xfd"sv, "is compressed with zstd; unpack it with unzstd"},
    Signature{
        "PK\x03\x04"sv,
        "is a Word, Excel or OpenDocument file, or another ZIP archive; save it as plain text"},
    Signature{"\xd0\xcf\x11\xe0"sv, "is a Word or Excel file; save it as plain text"},
    Signature{"{\\rtf"sv, "is RTF, as word processors save it; save it as plain text"},
    Signature{"%PDF-"sv, "is a PDF file; save it as plain text"},
};

struct ByteOrder {
    bool big_endian = false;
    std::size_t mark_bytes = 0;
};

/// nullopt: the text is not UTF-16.
std::optional<ByteOrder> utf16_order(std::string_view bytes) {
    if (bytes.starts_with("\xff\xfe"sv)) return ByteOrder{.mark_bytes = 2};
    if (bytes.starts_with("\xfe\xff"sv)) return ByteOrder{.big_endian = true, .mark_bytes = 2};
    // Each of our files begins with an ASCII character, and no text has a NUL in UTF-8.
    if (bytes.size() < 2 || (bytes[0] == '\0') == (bytes[1] == '\0')) return std::nullopt;
    // A single character with a NUL behind it is more likely that.
    if (bytes.size() == 2) return std::nullopt;
    return ByteOrder{.big_endian = bytes[0] == '\0'};
}

/// Empty if `bytes` is not valid UTF-16.
std::string utf8_of_utf16(std::string_view bytes, ByteOrder order) {
    bytes.remove_prefix(order.mark_bytes);
    const auto unit_at = [&](std::size_t i) {
        const auto first = static_cast<unsigned char>(bytes[i]);
        const auto second = static_cast<unsigned char>(bytes[i + 1]);
        return order.big_endian ? static_cast<char32_t>(first << 8 | second)
                                : static_cast<char32_t>(second << 8 | first);
    };
    std::string text;
    // No reallocation: it would leave a copy of a secret in memory.
    text.reserve(bytes.size() / 2 * 3);
    for (std::size_t i = 0; i + 1 < bytes.size(); i += 2) {
        char32_t point = unit_at(i);
        if (point >= 0xd800 && point < 0xe000) {
            if (point >= 0xdc00 || i + 3 >= bytes.size()) return {};
            const char32_t low = unit_at(i + 2);
            if (low < 0xdc00 || low >= 0xe000) return {};
            point = 0x10000 + ((point - 0xd800) << 10) + (low - 0xdc00);
            i += 2;
        }
        append_utf8(text, point);
    }
    // A tool that knows only bytes may have appended a line end.
    const bool is_odd = bytes.size() % 2 != 0;
    if (is_odd && bytes.back() != '\n' && bytes.back() != '\0') return {};
    return text;
}

void use_plain_line_ends(std::string& text) {
    if (text.find('\r') == std::string::npos) return;
    std::size_t kept = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const bool is_return = text[i] == '\r';
        text[kept++] = is_return ? '\n' : text[i];
        if (is_return && i + 1 < text.size() && text[i + 1] == '\n') ++i;
    }
    text.resize(kept);
}

/// Removes NUL and Ctrl-Z at the end, which may have line ends around them.
void remove_end_marks(std::string& text) {
    const std::size_t last = text.find_last_not_of(" \t\r\n\0\x1a"sv);
    const std::size_t mark =
        text.find_first_of("\0\x1a"sv, last == std::string::npos ? 0 : last + 1);
    if (mark != std::string::npos) text.resize(mark);
}

/// Zero-width characters and marks of direction, which web pages and chats put into texts, are
/// among them.
constexpr std::array spaces{
    "\xc2\xa0"sv,     "\xe1\x9a\x80"sv, "\xe2\x80\xaf"sv, "\xe2\x81\x9f"sv,
    "\xe2\x81\xa0"sv, "\xe3\x80\x80"sv, utf8_mark,
};

/// Whether the byte is the second or a later one of a character.
bool is_inside_character(char byte) {
    return (static_cast<unsigned char>(byte) & 0xc0) == 0x80;
}

bool is_word(std::string_view text) {
    return !text.empty() && ascii::is_alphanumeric_or("-_. ", text);
}

/// Returns the next line that is neither empty nor a comment, and moves `text` behind it.
std::string_view take_content_line(std::string_view& text) {
    while (!text.empty()) {
        const std::string_view inner = without_outer_space(take_line(text));
        if (!inner.empty() && inner.front() != '#' && inner.front() != ';') return inner;
    }
    return {};
}

/// The word before the first `mark` of the line, without quotes; empty if that is no key.
std::string_view key_before(std::string_view line, char mark) {
    const std::size_t end = line.find(mark);
    if (end == std::string_view::npos) return {};
    const std::string_view key = trimmed(line.substr(0, end), " \t'");
    return is_word(key) ? key : std::string_view();
}

std::string_view settings_format(std::string_view line) {
    const std::string_view value = trimmed(line.substr(line.find('=') + 1));
    const bool is_toml = value.starts_with('"') || value.starts_with('[') ||
                         value.starts_with('{') || value == "true" || value == "false";
    return is_toml ? "TOML" : "INI";
}

}  // namespace

Result<std::string> decode_text(std::string_view bytes) {
    for (const Signature& each : signatures) {
        if (bytes.starts_with(each.bytes)) return fail(each.what);
    }
    std::string text;
    if (const auto order = utf16_order(bytes)) {
        text = utf8_of_utf16(bytes, *order);
        if (text.empty() && bytes.size() > order->mark_bytes) {
            return fail("is damaged UTF-16; save it as UTF-8");
        }
    } else {
        text = bytes;
    }
    // Joined files may have a mark each.
    std::size_t marks = 0;
    while (std::string_view(text).substr(marks).starts_with(utf8_mark)) marks += utf8_mark.size();
    text.erase(0, marks);
    remove_end_marks(text);
    if (const std::size_t zero = text.find('\0'); zero != std::string::npos) {
        const auto line = 1 + std::count(text.begin(), text.begin() + std::ptrdiff_t(zero), '\n');
        return fail("has a zero byte in line " + std::to_string(line) +
                    ", so it is binary or mixes two encodings; save it as UTF-8");
    }
    use_plain_line_ends(text);
    return text;
}

std::size_t line_separator_size(std::string_view text) {
    for (const std::string_view each : {"\xc2\x85"sv, "\xe2\x80\xa8"sv, "\xe2\x80\xa9"sv}) {
        if (text.starts_with(each)) return each.size();
    }
    return 0;
}

std::size_t space_size(std::string_view text) {
    if (text.empty()) return 0;
    if (text[0] == ' ' || (text[0] >= '\t' && text[0] <= '\r')) return 1;
    if (static_cast<unsigned char>(text[0]) < 0x80) return 0;
    // A non-breaking space in every code page of Windows and ISO 8859. It begins no character of
    // UTF-8.
    if (text[0] == '\xa0') return 1;
    const bool is_general_space =  // U+2000 to U+200F.
        text.starts_with("\xe2\x80") && text.size() > 2 && (text[2] & 0xf0) == 0x80;
    if (is_general_space) return 3;
    for (const std::string_view each : spaces) {
        if (text.starts_with(each)) return each.size();
    }
    return line_separator_size(text);
}

std::string_view without_outer_space(std::string_view text) {
    while (const std::size_t size = space_size(text)) text.remove_prefix(size);
    while (!text.empty()) {
        std::size_t start = text.size() - 1;
        while (start > 0 && is_inside_character(text[start]) && (text[start - 1] & 0x80) != 0) {
            --start;
        }
        // Of a damaged character nothing is known.
        if (space_size(text.substr(start)) != text.size() - start) break;
        text.remove_suffix(text.size() - start);
    }
    return text;
}

std::string_view foreign_format(std::string_view text) {
    const std::string_view start = without_outer_space(text);
    const std::string head = lower(start.substr(0, 32));
    if (head.starts_with("<!doctype html") || head.starts_with("<html")) return "a web page";
    if (head.starts_with("<")) return "XML";
    if (head.starts_with("-----begin ")) return "a certificate or key in PEM";
    const std::string_view line = take_content_line(text);
    if (line.starts_with("---") || line.starts_with("%YAML") || line.starts_with("- ")) {
        return "YAML";
    }
    if (line.starts_with('[') && line.ends_with(']')) {
        const std::string_view next = take_content_line(text);
        const bool has_name = is_word(trimmed(line, "[]"));
        if (has_name && !key_before(next, '=').empty()) return settings_format(next);
        return {};
    }
    const std::size_t mark = line.find_first_of(":=");
    if (mark == std::string_view::npos || key_before(line, line[mark]).empty()) return {};
    if (line[mark] == '=') {
        // A key in base64 may end in the same sign.
        const bool has_value = mark + 1 < line.size() && line[mark + 1] != '=';
        return has_value ? settings_format(line) : std::string_view();
    }
    const bool is_pair = mark + 1 == line.size() || line[mark + 1] == ' ';
    return is_pair ? "YAML" : std::string_view();
}

namespace {

/// The first bytes of a character, the range of the second, and the number of bytes.
struct Form {
    unsigned char first_min;
    unsigned char first_max;
    unsigned char second_min;
    unsigned char second_max;
    std::size_t bytes;
};
/// RFC 3629, section 4.
constexpr std::array<Form, 9> forms = {{{0x00, 0x7f, 0x00, 0x00, 1},
                                        {0xc2, 0xdf, 0x80, 0xbf, 2},
                                        {0xe0, 0xe0, 0xa0, 0xbf, 3},
                                        {0xe1, 0xec, 0x80, 0xbf, 3},
                                        {0xed, 0xed, 0x80, 0x9f, 3},
                                        {0xee, 0xef, 0x80, 0xbf, 3},
                                        {0xf0, 0xf0, 0x90, 0xbf, 4},
                                        {0xf1, 0xf3, 0x80, 0xbf, 4},
                                        {0xf4, 0xf4, 0x80, 0x8f, 4}}};

/// The size of the character that the bytes begin with; zero if there is none.
std::size_t valid_size(std::string_view bytes) {
    const auto at = [bytes](std::size_t i) { return static_cast<unsigned char>(bytes[i]); };
    for (const Form& form : forms) {
        if (at(0) < form.first_min || at(0) > form.first_max) continue;
        if (bytes.size() < form.bytes) return 0;
        if (form.bytes > 1 && (at(1) < form.second_min || at(1) > form.second_max)) return 0;
        for (std::size_t i = 2; i < form.bytes; ++i) {
            if ((at(i) & 0xc0) != 0x80) return 0;
        }
        return form.bytes;
    }
    return 0;
}

}  // namespace

bool is_utf8(std::string_view bytes) {
    while (!bytes.empty()) {
        const std::size_t size = valid_size(bytes);
        if (size == 0) return false;
        bytes.remove_prefix(size);
    }
    return true;
}

void append_utf8(std::string& text, char32_t character) {
    const auto add = [&](char32_t byte) { text += static_cast<char>(byte); };
    const auto add_rest = [&](int shift) {
        for (; shift >= 0; shift -= 6) add(0x80 | ((character >> shift) & 0x3f));
    };
    if (character < 0x80) {
        add(character);
    } else if (character < 0x800) {
        add(0xc0 | (character >> 6));
        add_rest(0);
    } else if (character < 0x10000) {
        add(0xe0 | (character >> 12));
        add_rest(6);
    } else {
        add(0xf0 | (character >> 18));
        add_rest(12);
    }
}

}  // namespace scrimp
