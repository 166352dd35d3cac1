// Reads what a balancer needs to know for its start (service/routing/balancer_start.h).
#pragma once

#include "app/balancer/rollout_setup.h"
#include "app/state/config_history.h"
#include "service/routing/balancer_start.h"

namespace scrimp::app {

/// Returns the facts about the proxy's configuration and `history`, which must be loaded.
[[nodiscard]] service::StartFacts read_start_facts(const Config& config, const FoundConfigs& found,
                                                   const ConfigHistory& history);

}  // namespace scrimp::app
