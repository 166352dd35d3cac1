// Finds the known word for a "did you mean". The distance is Levenshtein's, without regard to case.
// A word with more than a third of its letters wrong gets no suggestion, since a poor one would
// mislead.
#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace scrimp {

/// The candidate nearest to `word`, or the first of several; nothing if none is near enough. Words
/// of more than 64 bytes have no match. The result refers to `candidates`.
[[nodiscard]] std::optional<std::string_view> nearest(std::string_view word,
                                                      std::span<const std::string_view> candidates);

}  // namespace scrimp
