// Counts, lists and spans of time as parts of a sentence.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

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
    const std::int64_t left = then - now;
    return left >= 0 ? left / day_seconds : -((day_seconds - 1 - left) / day_seconds);
}

}  // namespace scrimp
