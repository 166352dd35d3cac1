// The file in which `scrimplb containers` records the state of a move from another proxy. The
// watcher only reads it.
#pragma once

#include <set>
#include <string>

#include "base/result.h"

namespace scrimp::app {

/// Both sets contain values of plan::Container::identity().
struct MoveRecord {
    std::set<std::string> confirmed{};  ///< The operator has accepted their unknowns.
    /// A preview has reported unknowns for them. They stay closed even if the old proxy leaves no
    /// trace on the machine.
    std::set<std::string> unconfirmed{};
    friend bool operator==(const MoveRecord&, const MoveRecord&) = default;
};

/// Returns an empty record if the file does not exist.
[[nodiscard]] Result<MoveRecord> read_move_record(const std::string& path);
[[nodiscard]] Result<void> write_move_record(const std::string& path, const MoveRecord& record);

}  // namespace scrimp::app
