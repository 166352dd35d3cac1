// The kinds of problems that concern the reverse proxy and the delivery of changes to it.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind proxy_not_running{
    "proxy-not-running", ProblemSeverity::Error, "The reverse proxy is not running",
    "nginx, HAProxy or Caddy on the balancer does not respond, so no site is served. Start it, for "
    "example with `systemctl restart nginx`. If it fails to start, read `journalctl -u nginx`."};

inline constexpr std::array proxy_kinds{&proxy_not_running};

}  // namespace scrimp::problems
