// Quotes a word for a command that a message asks the user to paste.
#pragma once

#include <string>
#include <string_view>

namespace scrimp {

/// Returns the word in a form that bash reads back unchanged. Control characters are escaped, so
/// the result is safe to print.
[[nodiscard]] std::string shell_quoted(std::string_view word);

}  // namespace scrimp
