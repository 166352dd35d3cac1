// Spells a text in ASCII, with the tables of the C library.
#pragma once

#include <string>

namespace scrimp::runtime {

/// Returns "Jose" for "José". A character without an ASCII spelling becomes "?", and so does a text
/// that is not UTF-8.
[[nodiscard]] std::string transliterated(std::string text);

}  // namespace scrimp::runtime
