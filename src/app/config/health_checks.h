// Reads `health-check` of an application.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "app/config/fields.h"
#include "base/time.h"
#include "service/application/application.h"
#include "service/health/check.h"
#include "text/json.h"

namespace scrimp::app {

/// By the instance, as service::instance_name() returns it; only those that have a check.
using Checks = std::map<std::string, service::Check>;

/// The check of an application that has none configured: whether its port accepts a connection.
/// None for UDP.
[[nodiscard]] std::optional<service::Check> usual_check(const service::Application& application);

/// Null if the application has no check.
[[nodiscard]] const service::Check* check_of(const Checks& checks,
                                             const service::Application& application);

/// How long a draining backend waits for the balancers.
struct DrainConfig {
    /// For all balancers that acknowledge a drain, together.
    Duration timeout = std::chrono::seconds{30};
    /// For balancers of the original, which cannot acknowledge. Gossip reaches them within a
    /// second; the rest is for the reload of an nginx with many workers.
    Duration wait = std::chrono::seconds{5};
    friend bool operator==(const DrainConfig&, const DrainConfig&) = default;
};

/// Parses the check of `application`. `file` and `key` are for messages only. Returns nullopt after
/// a mistake, which is recorded.
[[nodiscard]] std::optional<service::Check> read_health_check(
    Json& value, const std::string& file, const std::string& key,
    const service::Application& application, Mistakes& mistakes);

}  // namespace scrimp::app
