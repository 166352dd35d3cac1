// Explains why `scrimplb release` cannot release a site that still has backends.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "service/routing/upstream_history.h"

namespace scrimp::service {

/// Says what to do about the backends that still have the application or domain `subject`. Offline
/// backends are named only if none is running. Returns nullopt if there is no such backend.
/// `is_offline` takes an escaped member name.
[[nodiscard]] std::optional<std::string> release_obstacle(
    std::span<const UpstreamStatus> upstreams, const std::string& subject,
    const std::function<bool(const std::string&)>& is_offline);

}  // namespace scrimp::service
