#include "text/suggest.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/strings.h"

namespace scrimp {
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
