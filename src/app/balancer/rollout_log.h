// Logs the outcome of each rollout, with its size and duration.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "proxy/rollout/rollout.h"
#include "runtime/host/log.h"

namespace scrimp::app {

class RolloutLog {
  public:
    /// The references must outlive the log.
    RolloutLog(runtime::LineBudget& budget, const proxy::Rollout& rollout)
        : budget_(budget), rollout_(rollout) {}

    /// Call when a table goes to the rollout.
    void handle_table(std::uint64_t revision);
    /// Ends the measurement of the duration. `table` is the latest one.
    [[nodiscard]] std::string take_figures(const proxy::RolloutEnded& end,
                                           const service::RoutingTable& table);
    void write(const proxy::RolloutEnded& end, const std::string& figures, bool is_accepted);

  private:
    struct Handed {
        std::uint64_t revision;
        Instant at;
    };

    runtime::LineBudget& budget_;
    const proxy::Rollout& rollout_;
    /// The first and the latest table whose rollout has not ended yet.
    std::optional<Handed> oldest_;
    std::optional<Handed> newest_;
};

}  // namespace scrimp::app
