// The balancer's own files, which a served `folder` must not publish.
#pragma once

#include "app/config/config.h"

namespace scrimp::app {

/// Adds the paths of this configuration to its routing policy, each as written and with symbolic
/// links resolved.
void add_private_paths(Config& config);

/// Adds the private paths of `earlier` to `policy`. After a reload they may still be in use, or
/// still contain secrets.
void keep_private_paths(service::RoutingPolicy& policy, const service::RoutingPolicy& earlier);

}  // namespace scrimp::app
