// Gathers what `scrimplb doctor` says about nginx: its modules, and the operator's configuration.
#pragma once

#include <string>
#include <string_view>

#include "admin/doctor/checks.h"
#include "app/config/config.h"

namespace scrimp::app {

/// `main` is nginx's main file, `build` the output of `nginx -V` or empty. `facts` has the target.
void examine_nginx(const LoadBalancerConfig& given, const std::string& main, std::string_view build,
                   admin::ProxyFacts& facts);

}  // namespace scrimp::app
