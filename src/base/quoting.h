// Quotes untrusted text in a message.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/strings.h"

namespace scrimp {

/// Enough for a name or a path.
inline constexpr std::size_t quotation_chars_max = 100;

/// printable() between single quotation marks, which do not count for `chars_max`.
[[nodiscard]] inline std::string in_quotes(std::string_view text,
                                           std::size_t chars_max = quotation_chars_max) {
    return "'" + printable(text, chars_max) + "'";
}

}  // namespace scrimp
