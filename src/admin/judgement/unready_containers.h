// Decides whether visitors are served although the engine reports a container as not ready.
//
// A running container that fails only its HEALTHCHECK still accepts connections and passes the
// node's own check. It receives requests if the site has no healthy backend.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "service/upstreams/upstream_history.h"

namespace scrimp::admin {

/// Whether the reason of a condition comes from the container engine.
[[nodiscard]] bool is_container_reason(std::string_view reason);

/// Whether a backend with this condition responds to requests, provided that it is in rotation.
[[nodiscard]] bool fails_only_container_check(service::Availability state, std::string_view reason);

/// Pairs of a backend's name and an application's name.
using StillServed = std::set<std::pair<std::string, std::string>>;

/// The containers that are not ready, but whose site is served by them or by another backend.
[[nodiscard]] StillServed find_still_served(std::span<const service::UpstreamStatus> statuses);

}  // namespace scrimp::admin
