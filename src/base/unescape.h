// Turns escaped text back into letters where a person reads it: log, tables, pages and JSON.
//
// Gossip and stored files keep the ASCII form that printable() in base/strings.h makes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace scrimp {

/// Replaces the \xNN escapes of each visible UTF-8 character by the character, also if they were
/// escaped more than once. Control characters, invalid UTF-8, invisible characters and those that
/// change the direction of the text stay escaped.
[[nodiscard]] std::string unescaped(std::string_view text);

/// The length of the visible non-ASCII character that `text` starts with; 0 if there is none.
[[nodiscard]] std::size_t visible_character_bytes(std::string_view text);

}  // namespace scrimp
