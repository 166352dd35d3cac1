// A log file to which another program appends lines. PATH.1 has the lines before those of PATH.
//
// Symbolic links are not followed, since root may do this in a folder of another user.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp::runtime {

/// Takes a line, and returns whether it wants the one before.
using LineVisitor = std::function<bool(std::string_view)>;

/// Visits whole lines, the latest first, within `bytes_max`. Returns the position of the log's end.
/// With such a position as `after`, it visits only the lines that have come since, also across one
/// rotation. A missing file has no lines. Memory: 128 kB; a line beyond 64 kB may be cut.
[[nodiscard]] Result<std::string> read_log_backwards(const std::string& path,
                                                     std::string_view after, std::int64_t bytes_max,
                                                     const LineVisitor& visit);

/// If the log is larger than `bytes_max`, moves its last `bytes_max` to PATH.1 and empties it. The
/// writer needs no signal. A line that comes between the two steps is lost.
[[nodiscard]] Result<void> rotate_log(const std::string& path, std::int64_t bytes_max);

}  // namespace scrimp::runtime
