// Carries guards over from the state that a node has written under another name. A machine has such
// state after its host name has changed, or after a backup was restored on it.
#pragma once

#include <cstdint>
#include <string>

#include "service/sites/snapshot.h"

namespace scrimp::app {

/// Adds the guards of the newest snapshot with another name to `routing`, if that snapshot was
/// written or restored after the node's own. `routing` and `written_at` are from the node's own
/// snapshot, and `written_at` is 0 if there is none.
///
/// Returns true if it has changed `routing`. The node must then write its own snapshot, so that the
/// guards are added only once. The other file is not changed.
[[nodiscard]] bool adopt_former_guards(const std::string& directory, const std::string& node_name,
                                       std::int64_t written_at, service::RoutingMemory& routing);

}  // namespace scrimp::app
