#include "text/text_format.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/assert.h"
#include "base/strings.h"
#include "base/unescape.h"

namespace scrimp {

std::string counted(std::size_t count, std::string_view noun) {
    return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string rough_text(Duration duration) {
    using namespace std::chrono;
    if (duration < seconds{2}) return milliseconds_text(duration);
    if (duration < minutes{2})
        return std::to_string(duration_cast<seconds>(duration).count()) + " s";
    if (duration < hours{2})
        return std::to_string(duration_cast<minutes>(duration).count()) + " min";
    return std::to_string(duration_cast<hours>(duration).count()) + " h";
}

std::string milliseconds_text(Duration duration) {
    return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(duration).count()) +
           " ms";
}

std::string one_line(std::string_view text, std::size_t bytes_max) {
    std::string line;
    for (const char c : trimmed(text)) {
        if (line.size() == bytes_max) break;
        const bool space = white_space.find(c) != std::string_view::npos;
        if (!space) {
            line += c;
        } else if (!line.ends_with(' ')) {
            line += ' ';
        }
    }
    return line;
}

std::size_t columns_of(std::string_view text) {
    // The first byte of a letter tells its range: those from U+1100 on have three or more bytes.
    std::size_t columns = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto byte = static_cast<unsigned char>(text[i]);
        const bool goes_on = (byte & 0xc0) == 0x80;
        const bool is_wide = byte > 0xe2 && byte < 0xef;
        columns += goes_on ? 0U : is_wide ? 2U : 1U;
    }
    return columns;
}

std::string TextTable::text(std::size_t indent) const {
    std::vector<std::size_t> widths(rows_.front().size());
    for (const Row& row : rows_) {
        SCRIMP_ASSERT(row.size() == widths.size());
        for (std::size_t i = 0; i < row.size(); ++i) {
            widths[i] = std::max(widths[i], columns_of(unescaped(row[i])));
        }
    }
    std::string text;
    for (const Row& row : rows_) {
        text.append(indent, ' ');
        for (std::size_t i = 0; i < row.size(); ++i) {
            const std::string cell = unescaped(row[i]);
            text += cell;
            if (i + 1 < row.size()) text.append(widths[i] - columns_of(cell) + 2, ' ');
        }
        text.erase(text.find_last_not_of(' ') + 1);
        text += '\n';
    }
    return text;
}

namespace {

/// The magnitude of the most negative duration; the most positive is one less.
constexpr std::uint64_t magnitude_max = std::uint64_t{1} << 63;

constexpr std::array<std::pair<std::string_view, std::uint64_t>, 8> units{{
    {"ns", 1},
    {"us", 1'000},
    {"\u00b5s", 1'000},  // micro sign
    {"\u03bcs", 1'000},  // Greek letter mu
    {"ms", 1'000'000},
    {"s", 1'000'000'000},
    {"m", 60'000'000'000},
    {"h", 3'600'000'000'000},
}};

bool is_digit(char letter) {
    return letter >= '0' && letter <= '9';
}

struct Fraction {
    std::uint64_t digits = 0;
    double scale = 1;  ///< The value is digits / scale.
};

/// Removes the leading digits from `rest` and returns their value; nothing if it is out of range.
std::optional<std::uint64_t> take_whole(std::string_view& rest) {
    std::uint64_t value = 0;
    while (!rest.empty() && is_digit(rest.front())) {
        if (value > magnitude_max / 10) return std::nullopt;
        value = value * 10 + static_cast<std::uint64_t>(rest.front() - '0');
        if (value > magnitude_max) return std::nullopt;
        rest.remove_prefix(1);
    }
    return value;
}

/// Removes the digits after a point from `rest`. Digits beyond the precision are skipped.
Fraction take_fraction(std::string_view& rest) {
    Fraction fraction;
    bool full = false;
    for (; !rest.empty() && is_digit(rest.front()); rest.remove_prefix(1)) {
        if (full) continue;
        const auto digit = static_cast<std::uint64_t>(rest.front() - '0');
        if (fraction.digits > (magnitude_max - 1) / 10 ||
            fraction.digits * 10 + digit > magnitude_max) {
            full = true;
            continue;
        }
        fraction.digits = fraction.digits * 10 + digit;
        fraction.scale *= 10;
    }
    return fraction;
}

std::optional<std::uint64_t> take_unit(std::string_view& rest) {
    std::size_t length = 0;
    while (length < rest.size() && rest[length] != '.' && !is_digit(rest[length])) ++length;
    const std::string_view unit = rest.substr(0, length);
    rest.remove_prefix(length);
    for (const auto& [name, nanoseconds] : units) {
        if (name == unit) return nanoseconds;
    }
    return std::nullopt;
}

/// Removes one part such as "1.5h" from the front of `rest` and returns it in nanoseconds.
std::optional<std::uint64_t> take_part(std::string_view& rest) {
    const std::size_t before = rest.size();
    const auto whole = take_whole(rest);
    if (!whole) return std::nullopt;
    bool has_digits = rest.size() != before;
    Fraction fraction;
    if (!rest.empty() && rest.front() == '.') {
        rest.remove_prefix(1);
        const std::size_t behind_point = rest.size();
        fraction = take_fraction(rest);
        has_digits = has_digits || rest.size() != behind_point;
    }
    if (!has_digits) return std::nullopt;
    const auto unit = take_unit(rest);
    if (!unit || *whole > magnitude_max / *unit) return std::nullopt;
    // The order of operations and the use of doubles match Go, so that the last nanosecond agrees.
    const auto part = static_cast<std::uint64_t>(static_cast<double>(fraction.digits) *
                                                 (static_cast<double>(*unit) / fraction.scale));
    const std::uint64_t total = *whole * *unit + part;
    if (total > magnitude_max) return std::nullopt;
    return total;
}

std::optional<Duration> parse(std::string_view rest) {
    bool negative = false;
    if (!rest.empty() && (rest.front() == '-' || rest.front() == '+')) {
        negative = rest.front() == '-';
        rest.remove_prefix(1);
    }
    if (rest == "0") return Duration::zero();
    if (rest.empty()) return std::nullopt;
    std::uint64_t total = 0;
    while (!rest.empty()) {
        const auto part = take_part(rest);
        if (!part) return std::nullopt;
        total += *part;
        if (total > magnitude_max) return std::nullopt;
    }
    if (negative) return Duration(static_cast<std::int64_t>(~total + 1));
    if (total == magnitude_max) return std::nullopt;
    return Duration(static_cast<std::int64_t>(total));
}

}  // namespace

Result<Duration> parse_duration(std::string_view text) {
    if (const auto duration = parse(text)) return *duration;
    constexpr std::size_t quoted_chars_max = 64;
    return fail("'" + printable(text, quoted_chars_max) +
                "' is not a duration; write it like 300ms, 5s, 1m30s or 1h");
}

namespace {

/// Our keys and names have some 30 letters at most, so a longer word is not a typing mistake.
constexpr std::size_t word_bytes_max = 64;

/// Keeps one row of the matrix: row[j] is the distance between the part of `a` that has been read
/// and the first j bytes of `b`.
std::size_t distance(std::string_view a, std::string_view b) {
    std::array<std::size_t, word_bytes_max + 1> row{};
    for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
    for (std::size_t i = 1; i <= a.size(); ++i) {
        std::size_t diagonal = row[0];
        row[0] = i;
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const std::size_t changed = diagonal + (lower(a[i - 1]) == lower(b[j - 1]) ? 0 : 1);
            diagonal = row[j];
            row[j] = std::min({changed, row[j] + 1, row[j - 1] + 1});
        }
    }
    return row[b.size()];
}

}  // namespace

std::optional<std::string_view> nearest(std::string_view word,
                                        std::span<const std::string_view> candidates) {
    if (word.empty() || word.size() > word_bytes_max) return std::nullopt;
    // Two swapped letters count as two changes, so even short words may have two.
    std::size_t best = std::max<std::size_t>(2, word.size() / 3) + 1;
    std::optional<std::string_view> found;
    for (const std::string_view candidate : candidates) {
        if (candidate.size() > word_bytes_max) continue;
        const std::size_t away = distance(word, candidate);
        // If all letters differ, the words are not similar: "s3" is no mistyped "tls".
        if (away >= best || away >= std::max(word.size(), candidate.size())) continue;
        best = away;
        found = candidate;
    }
    return found;
}

}  // namespace scrimp
