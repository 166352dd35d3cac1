// Converts the files of earlier releases to today's form when a node starts, so that the other
// readers know only one form. tests/e2e/released_state has a sample of each release's files.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp::app {

/// Call before the node reads its state. Fails if a converted file cannot be written, because the
/// node would otherwise start without the guards in that file.
[[nodiscard]] Result<void> migrate_state(const std::string& directory,
                                         const std::string& node_name);

/// Version 0.1.0 stored the sites and guards of offline backends as members of `closed`. Returns
/// the snapshot with records in their place, or nothing if it needs no change or is damaged.
[[nodiscard]] std::optional<std::string> migrated_snapshot(std::string_view text);

}  // namespace scrimp::app
