// Decides from the titles of nginx's workers whether nginx has our handover module, and whether
// a replaced worker can still take a request. The module adds a word to each title.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "app/engines/common/engine.h"
#include "base/time.h"

namespace scrimp::app {

enum class WorkerStage : std::uint8_t {
    Current,
    CurrentWithModule,
    Exiting,  ///< An old worker without the module. The following stages have it.
    Leaving,  ///< It has asked its clients to leave, and still takes their requests.
    Done,     ///< It only finishes running requests and streams.
    Overdue,  ///< It has been old for four hours.
};

struct NginxWorker {
    pid_t id = 0;
    pid_t master = 0;
    std::uint64_t started_at = 0;  ///< In milliseconds since the boot, rounded down to ten.
    WorkerStage stage{};

    [[nodiscard]] bool is_old() const { return stage >= WorkerStage::Exiting; }
};

/// Returns nothing for the title of another process.
[[nodiscard]] std::optional<WorkerStage> parse_worker_title(std::string_view title);

/// The module counts only if every current worker has it.
[[nodiscard]] CurrentWorker choose_current(std::span<const NginxWorker> workers);

/// See Engine::replaced_workers().
[[nodiscard]] ReplacedWorkers judge_replaced(std::span<const NginxWorker> workers,
                                             std::uint64_t started_by, Duration since_reload,
                                             std::uint32_t version);

}  // namespace scrimp::app
