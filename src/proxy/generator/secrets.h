// Hides passwords and values of headers in one line of a rendered text.
//
// A stored generation may have secrets that no application has any more, so they are found by the
// words before them. Each engine names its words (Generator::hide_secrets).
#pragma once

#include <string>
#include <string_view>

namespace scrimp::proxy {

/// Replaces a hidden value.
inline constexpr std::string_view hidden_value = "(left out)";

/// Hides the rest of `line` after `word`.
void hide_after(std::string& line, std::string_view word);

/// Hides the value in a line such as `WORD NAME VALUE`, unless it begins with `computed`: then the
/// proxy computes it. The values of operators are in quotes.
void hide_header_value(std::string& line, std::string_view word, std::string_view computed);

}  // namespace scrimp::proxy
