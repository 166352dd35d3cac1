// Text to and from people: counts, times, tables, durations, and "did you mean".
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace scrimp {

/// "1 route", "2 routes".
[[nodiscard]] std::string counted(std::size_t count, std::string_view noun);

/// "a, b, c", or "a, b and 7 more" if there are more than `most`.
template <class Words>
[[nodiscard]] std::string shortened_list(const Words& words, std::size_t most = 20) {
    std::string text;
    for (std::size_t told = 0; const auto& word : words) {
        if (told == most) break;
        text.append(told++ == 0 ? "" : ", ").append(word);
    }
    if (words.size() > most) text += " and " + std::to_string(words.size() - most) + " more";
    return text;
}

/// In the largest unit that gives a number above one, truncated: "850 ms", "20 s", "3 min", "50 h".
[[nodiscard]] std::string rough_text(Duration duration);

/// "850 ms".
[[nodiscard]] std::string milliseconds_text(Duration duration);

/// Replaces each run of white space with one space, removes it at the ends, and cuts at
/// `bytes_max`.
[[nodiscard]] std::string one_line(std::string_view text, std::size_t bytes_max);

/// "20 s", "3 min". Both arguments are in Unix seconds. Never negative, even if a clock was set
/// back.
[[nodiscard]] inline std::string age_text(std::int64_t now, std::int64_t then) {
    // A Duration of nanoseconds cannot hold much more, and no one needs the exact age then.
    constexpr std::int64_t years_100 = 100LL * 366 * 24 * 3600;
    const std::int64_t age = std::clamp(now - then, std::int64_t{0}, years_100);
    if (age < 1) return "0 s";
    return age < 2 ? "1 s" : rough_text(std::chrono::seconds{age});
}

/// Whole days from `now` to `then`, rounded down: 0 for a certificate that expires in an hour, -1
/// for one that expired an hour ago.
[[nodiscard]] inline std::int64_t days_between(std::int64_t now, std::int64_t then) {
    constexpr std::int64_t day_seconds = 24 * 3600;
    const std::int64_t left = then - now;
    return left >= 0 ? left / day_seconds : -((day_seconds - 1 - left) / day_seconds);
}

// Aligned columns for a terminal. Each column is as wide as its widest cell, with two spaces
// between columns and no trailing spaces.

/// The columns that a text in UTF-8 takes on a terminal. Letters of Chinese, Japanese and Korean
/// take two.
[[nodiscard]] std::size_t columns_of(std::string_view text);

class TextTable {
  public:
    using Row = std::vector<std::string>;

    explicit TextTable(Row headings) { rows_.push_back(std::move(headings)); }
    /// The row must have as many cells as there are headings.
    void add(Row row) { rows_.push_back(std::move(row)); }
    [[nodiscard]] bool empty() const { return rows_.size() == 1; }
    /// One line for each row, headings first, indented by that many spaces.
    [[nodiscard]] std::string text(std::size_t indent = 0) const;

  private:
    std::vector<Row> rows_;
};

// Parses durations in Go's notation (time.ParseDuration), which the configuration files of the
// original Scrimp LB use.

/// "300ms", "1.5h", "1m30s", "-2s", "0": an optional sign, then numbers, each with an optional
/// fraction and one of the units ns, us (or µs, with either mu), ms, s, m, h. Accepts and rejects
/// exactly what Go 1.19 does, and truncates below a nanosecond as Go does. The range is 292 years.
[[nodiscard]] Result<Duration> parse_duration(std::string_view text);

// Finds the known word for a "did you mean". The distance is Levenshtein's, without regard to case.
// A word with more than a third of its letters wrong gets no suggestion, since a poor one would
// mislead.

/// The candidate nearest to `word`, or the first of several; nothing if none is near enough. Words
/// of more than 64 bytes have no match. The result refers to `candidates`.
[[nodiscard]] std::optional<std::string_view> nearest(std::string_view word,
                                                      std::span<const std::string_view> candidates);

}  // namespace scrimp
