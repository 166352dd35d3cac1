// Reads the text of files that people edit: configuration, keys, permits, credentials, templates
// and certificates.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp {

/// Converts UTF-8 or UTF-16 with any line endings to UTF-8 with "\n" and without a byte order mark.
/// Bytes of other encodings are kept, because they may be in a comment. The error is a sentence
/// without its subject, such as "is not valid UTF-16; …".
[[nodiscard]] Result<std::string> decode_text(std::string_view bytes);

/// Returns the size in bytes of the white space character at the start of `text`, or 0. Text that
/// is copied from a web page often contains non-breaking or zero-width spaces, so these count too.
[[nodiscard]] std::size_t space_size(std::string_view text);
/// Removes such white space from both ends.
[[nodiscard]] std::string_view without_outer_space(std::string_view text);

/// Returns true if `text` begins with a typographic quotation mark, such as “ or «.
[[nodiscard]] bool starts_with_curly_quote(std::string_view text);

[[nodiscard]] bool is_utf8(std::string_view bytes);
[[nodiscard]] std::string to_utf8(std::u32string_view code_points);

}  // namespace scrimp
