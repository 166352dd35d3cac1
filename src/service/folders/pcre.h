// Matches Apache's regular expressions with PCRE2, and rewrites them so that they can be combined.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace scrimp::service {

/// Begins a pattern that nginx runs. It bounds the time that a request can spend in the pattern.
inline constexpr std::string_view pcre_step_limit = "(*LIMIT_MATCH=200000)";

/// Returns nothing if the pattern is invalid, or if it needs too many steps.
[[nodiscard]] std::optional<bool> pcre_matches(std::string_view pattern, std::string_view subject,
                                               bool ignores_case = false);

/// Returns a pattern in printable ASCII that matches the text literally.
[[nodiscard]] std::string pcre_literal(std::string_view text);

/// Returns a pattern that searches the rest of the current line for `pattern`. The result is in
/// printable ASCII, has no capturing group, and cannot match a line break. `start` replaces `^`.
/// Returns nothing if `pattern` is invalid, or has back references, recursion or verbs.
[[nodiscard]] std::optional<std::string> pcre_within_line(std::string_view pattern,
                                                          std::string_view start);

}  // namespace scrimp::service
