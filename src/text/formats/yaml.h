// Reads the YAML configuration of other programs, within the limits of budget.h.
#pragma once

#include <string>

#include "base/result.h"
#include "text/json.h"

namespace scrimp {

/// Returns the first document, with aliases and merge keys expanded, or null if there is no
/// document. All scalars stay text, as they are in labels. A duplicate key is an error.
///
/// An error follows the name of the file in a message, and never quotes the text.
[[nodiscard]] Result<Json> parse_yaml(const std::string& text);

}  // namespace scrimp
