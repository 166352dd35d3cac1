// Explains a command, a flag or an option that does not exist. The advice is a spelling suggestion
// or a place in the manual. It never contains the user's command in another form, because a guess
// could remove a guard or data.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace scrimp::plan {

/// Returns a sentence with a leading space, or an empty string. `known` are the valid words.
[[nodiscard]] std::string spelling_advice(std::string_view word,
                                          std::span<const std::string_view> known);
/// The same for a top-level command, which may also be a word of another tool.
[[nodiscard]] std::string advice_for_command(std::string_view word,
                                             std::span<const std::string_view> known);
/// The same for a flag without its dashes, or for a key of `set`.
[[nodiscard]] std::string advice_for_option(std::string_view word,
                                            std::span<const std::string_view> known);

}  // namespace scrimp::plan
