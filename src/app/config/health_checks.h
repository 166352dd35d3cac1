// The settings of a backend's health checks and drains.
#pragma once

#include "app/config/fields.h"
#include "base/time.h"
#include "service/files/health_checks.h"

namespace scrimp::app {

using service::check_of;
using service::read_health_check;
using service::usual_check;
using Checks = service::Checks;

/// How long a draining backend waits for the balancers.
struct DrainConfig {
    /// For all balancers that acknowledge a drain, together.
    Duration timeout = std::chrono::seconds{30};
    /// For balancers of the original, which cannot acknowledge. Gossip reaches them within a
    /// second; the rest is for the reload of an nginx with many workers.
    Duration wait = std::chrono::seconds{5};
    friend bool operator==(const DrainConfig&, const DrainConfig&) = default;
};

}  // namespace scrimp::app
