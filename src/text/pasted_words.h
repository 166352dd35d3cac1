// Restores a command line that a word processor, a chat or a web page has changed.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace scrimp {

/// Turns typographic dashes before a flag into hyphens, and a no-break space before a flag into a
/// separator. Words within typographic quotes, which a shell does not know, become one word without
/// them. The words after "--" belong to another program, and are not changed.
[[nodiscard]] std::vector<std::string> plain_words(std::span<const std::string> typed);

}  // namespace scrimp
