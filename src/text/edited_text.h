// The text of files that people edit, whatever editor, tool or system saved it.
//
// decode_text() is the first step for every such file: configuration, keys, permits, credentials,
// templates, certificates. Bytes that are not UTF-8 stay as they are, since their meaning depends
// on a code page that no file names; a reader that meets one inside a value refuses it.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp {

/// Returns UTF-8 without a byte-order mark, with "\n" at the end of each line, and without the NUL
/// or Ctrl-Z that some editors append. `bytes` may be UTF-16; without a byte-order mark it is taken
/// for that only if it cannot be anything else. Fails for other kinds of files. The error is the
/// end of a sentence: "is compressed with gzip; …".
[[nodiscard]] Result<std::string> decode_text(std::string_view bytes);

/// Removes white space at both ends, non-breaking and invisible characters too.
[[nodiscard]] std::string_view without_outer_space(std::string_view text);

/// The number of bytes of the white space that `text` begins with, 0 if there is none. It is one
/// character.
[[nodiscard]] std::size_t space_size(std::string_view text);
/// The same for a character of Unicode that ends a line: U+0085, U+2028 or U+2029.
[[nodiscard]] std::size_t line_separator_size(std::string_view text);

/// Names the format of a text that is not the expected one: "YAML", "a web page". Empty if it is
/// unknown.
[[nodiscard]] std::string_view foreign_format(std::string_view text);

// UTF-8. Valid are bytes as in RFC 3629: no overlong forms, surrogates or numbers above
// U+10FFFF.

[[nodiscard]] bool is_utf8(std::string_view bytes);

/// Appends a character, by its number in Unicode.
void append_utf8(std::string& text, char32_t character);

}  // namespace scrimp
