// The report of `scrimplb containers`: what happens to each container when the old proxy stops.
#pragma once

#include <span>
#include <string>

#include "app/containers/move_plan.h"

namespace scrimp::app {

struct MovePreview {
    std::string text{};
    /// No running container of the move would be rejected, unreachable, closed or left behind.
    bool is_ready = true;
    bool has_unapproved = false;  ///< A running container awaits approval.
};

/// `evaluations` are the balancers' responses to the plan's proposal. `config_file` is repeated in
/// printed commands, unless it is empty.
[[nodiscard]] MovePreview preview_move(const MovePlan& move,
                                       std::span<const plan::Evaluation> evaluations,
                                       const std::string& config_file = "");

}  // namespace scrimp::app
