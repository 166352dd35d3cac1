// Explains why `scrimplb release` cannot release a site that still has backends.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

/// A backend is unconfirmed if the balancer has not heard of it since its own restart.
enum class BackendPresence : std::uint8_t { Running, Unconfirmed, Offline };

/// Says what to do about the backends that still have the application or domain `subject`. Offline
/// backends are named only if none is running. Returns nullopt if there is no such backend.
/// `presence_of` takes an escaped member name.
[[nodiscard]] std::optional<std::string> release_obstacle(
    std::span<const UpstreamStatus> upstreams, const std::string& subject,
    const std::function<BackendPresence(const std::string&)>& presence_of);

}  // namespace scrimp::service
