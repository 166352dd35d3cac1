// Reads the YAML configuration of other programs.
#pragma once

#include <string>

#include "base/result.h"
#include "text/json.h"

namespace scrimp {

/// An error follows the name of the file in a message, and never quotes the text.
[[nodiscard]] Result<Json> parse_yaml(const std::string& text);

}  // namespace scrimp
