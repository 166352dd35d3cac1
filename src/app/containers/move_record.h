// The file that records which containers with another proxy's labels the operator has accepted.
// `scrimplb containers` writes it. The watcher only adds FirstRun.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "base/result.h"

namespace scrimp::app {

// All sets contain values of plan::Container::identity().

/// What the watcher found when it first listed the containers of this machine.
struct FirstRun {
    std::set<std::string> migrated{};  ///< Their old proxy was present. Unknowns still close them.
    std::set<std::string> upgraded{};  ///< Version 0.5.0 served them.
    std::set<std::string> known{};     ///< As in MoveRecord.
    bool is_pending = false;  ///< No container had sites yet, so the migration may still come.
    friend bool operator==(const FirstRun&, const FirstRun&) = default;
};

struct MoveRecord {
    std::set<std::string> confirmed{};  ///< The operator has accepted them and their unknowns.
    /// A preview has reported unknowns for them. They stay closed even if the old proxy leaves no
    /// trace on the machine.
    std::set<std::string> unconfirmed{};
    /// Their guards and definitions apply to other containers, even if they are not approved.
    std::set<std::string> known{};
    std::optional<FirstRun> first_run{};

    [[nodiscard]] bool is_confirmed(const std::string& identity) const {
        return confirmed.contains(identity) ||
               (first_run && first_run->upgraded.contains(identity));
    }
    [[nodiscard]] bool is_approved(const std::string& identity) const {
        return is_confirmed(identity) || (first_run && first_run->migrated.contains(identity));
    }
    [[nodiscard]] bool is_known(const std::string& identity) const {
        return known.contains(identity) || (first_run && first_run->known.contains(identity));
    }
    friend bool operator==(const MoveRecord&, const MoveRecord&) = default;
};

/// Returns an empty record if the file does not exist.
[[nodiscard]] Result<MoveRecord> read_move_record(const std::string& path);
[[nodiscard]] Result<void> write_move_record(const std::string& path, const MoveRecord& record);

}  // namespace scrimp::app
