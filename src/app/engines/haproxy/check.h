// Would HAProxy accept this candidate in place of the target?
//
// The real `haproxy -c` checks the operator's main configuration with the candidate after it, in
// the order in which they will be loaded. The candidate refers to itself as a map, by the target's
// path (proxy/haproxy/haproxy.h). So the check runs on a copy beside the candidate that refers to
// its own path, and the target need not exist. Messages name the candidate, whose line numbers are
// the same.
//
// A candidate that changes only servers is accepted without HAProxy, which would load every
// certificate for it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "app/engines/common/run_check.h"

namespace scrimp::app {

/// See Engine::check.
[[nodiscard]] Result<CheckVerdict> check_haproxy(const CheckRequest& request);

/// The file of ours in which `scrimplb setup` sets hard-stop-after. HAProxy loads it before the
/// target.
[[nodiscard]] std::string process_limit_file(const CheckRequest& paths);

/// After a reload the old process stays until its last connection ends, unless the main file or
/// that one has hard-stop-after. True if the main file cannot be read.
[[nodiscard]] bool bounds_old_processes(const CheckRequest& paths);

/// Returns the `maxconn` of the global section in a configuration, or zero if there is none.
[[nodiscard]] std::uint32_t global_maxconn(std::string_view configuration);

/// Returns RenderOptions::request_capacity. `maxconn` is 0 if the configuration has none.
[[nodiscard]] std::uint32_t haproxy_capacity(std::uint32_t maxconn,
                                             std::optional<std::uint64_t> memory_bytes);

}  // namespace scrimp::app
