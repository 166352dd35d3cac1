// What `scrimplb setup` changes in Debian's nginx. nginx.conf is left alone: an edit would hold
// back unattended upgrades of its package.
#pragma once

#include <string>
#include <vector>

#include "app/engines/common/engine.h"

namespace scrimp::app {

/// See Engine::plan_setup(). `main` is nginx's main file.
[[nodiscard]] Result<std::vector<ProxyChange>> plan_nginx_setup(const LoadBalancerConfig& given,
                                                                const std::string& main);

}  // namespace scrimp::app
