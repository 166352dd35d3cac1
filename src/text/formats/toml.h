// Reads the TOML configuration of other programs, within the limits of budget.h.
#pragma once

#include <string>

#include "base/result.h"
#include "text/json.h"

namespace scrimp {

/// Keys are converted to lower case, so keys that differ only in case are an error. Dates and times
/// become text.
///
/// An error follows the name of the file in a message, and never quotes the text.
[[nodiscard]] Result<Json> parse_toml(const std::string& text);

}  // namespace scrimp
