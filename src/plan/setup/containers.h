// Decides whether `scrimplb setup` starts the service that serves containers by their labels.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

struct SetupContainers {
    std::vector<std::string> units{};  ///< The systemd units to start.
    std::vector<SetupNote> notes{};
};

/// The question for the user on a first run that finds a container engine.
[[nodiscard]] std::optional<std::string> container_question(const SetupOptions& options,
                                                            const SetupFacts& facts);

[[nodiscard]] SetupContainers plan_containers(const SetupOptions& options, const SetupFacts& facts);

}  // namespace scrimp::plan
