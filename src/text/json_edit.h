// Changes one member in JSON that people write, and keeps its comments and its layout.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "text/json.h"

namespace scrimp {

/// Sets the member at `path`, whose keys are in lower case; null removes it. Missing objects on the
/// way are added. Comments within a replaced value go with it. The result is UTF-8, as
/// decode_text() returns it. Fails if `bytes` is no object.
[[nodiscard]] Result<std::string> with_member(std::string_view bytes,
                                              std::span<const std::string> path, const Json& value);

}  // namespace scrimp
